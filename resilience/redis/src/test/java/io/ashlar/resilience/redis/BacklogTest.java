package io.ashlar.resilience.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Outcome;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which timeouts count against Redis. */
class BacklogTest {
  private static final Throwable TIMEOUT = new RedisCommandTimeoutException();

  private final AtomicLong nanos = new AtomicLong();
  private final Backlog backlog = new Backlog(nanos::get);

  private int[] burst() {
    return IntStream.range(0, 1_000).map(_ -> backlog.enter()).toArray();
  }

  @Test
  void timeoutOfALoneRequestIsAFailure() {
    assertThat(backlog.leave(backlog.enter(), TIMEOUT)).isEqualTo(Outcome.FAILURE);
  }

  @Test
  void timeoutsOfABurstAreNoFailures() {
    for (int ahead : burst()) {
      assertThat(backlog.leave(ahead, TIMEOUT)).isEqualTo(Outcome.NONE);
    }
  }

  @Test
  void errorOrASilentServerIsAFailureEvenInABurst() {
    int[] ahead = burst();
    assertThat(backlog.leave(ahead[0], new RedisException("OOM"))).isEqualTo(Outcome.FAILURE);

    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertThat(backlog.leave(ahead[1], TIMEOUT)).isEqualTo(Outcome.FAILURE);

    assertThat(backlog.leave(ahead[2], null)).isEqualTo(Outcome.SUCCESS);
    assertThat(backlog.leave(ahead[3], TIMEOUT)).isEqualTo(Outcome.NONE);
  }

  @Test
  void wavesOfTimeoutsAreOneSilence() {
    for (int ahead : burst()) {
      backlog.leave(ahead, TIMEOUT);
    }
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));

    assertThat(backlog.leave(burst()[500], TIMEOUT)).isEqualTo(Outcome.FAILURE);
  }

  @Test
  void limitersOfOneConnectionShareItsBacklog() {
    Object connection = new Object();

    assertThat(Backlog.of(connection))
        .isSameAs(Backlog.of(connection))
        .isNotSameAs(Backlog.of(new Object()));
  }
}
