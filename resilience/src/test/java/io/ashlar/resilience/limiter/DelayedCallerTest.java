package io.ashlar.resilience.limiter;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A caller reads the clock, and reaches the limiter only after later callers have been served. */
class DelayedCallerTest {
  private static final long SECOND = 1_000_000_000;

  private final SingleLimiter limiter =
      new SingleLimiter(
          "line",
          Limit.leakyBucket(Rate.perSecond(1), 2),
          new PermitWaitStrategy(() -> 0, nanos -> {}),
          null);

  @Test
  void permitsThatWereGrantedMeanwhileDoNotFillTheQueue() {
    assertThat(limiter.take(caller(1), 10 * SECOND)).isZero();
    assertThat(limiter.take(caller(2), 10 * SECOND)).isEqualTo(SECOND);
    Waiter delayed = caller(3);

    assertThat(limiter.request(1, 0)).isEqualTo(2 * SECOND);
    assertThat(limiter.take(delayed, 0)).isEqualTo(2 * SECOND);
    assertThat(delayed.sleepNanos).isNotEqualTo(PermitWaitStrategy.LINE_FULL);
  }

  private Waiter caller(long number) {
    return new Waiter(limiter, number, 1) {
      @Override
      void wake() {}
    };
  }

  /** The last waiting caller leaves after a request has seen it, but before that gets the lock. */
  @Test
  void requestIsChargedIfTheQueueEmptiesMeanwhile() {
    Limit limit = Limit.tokenBucket(Rate.perSecond(1), 1);
    AtomicReference<Runnable> onClockRead = new AtomicReference<>(() -> {});
    LongSupplier ticker =
        () -> {
          onClockRead.getAndSet(() -> {}).run();
          return 0;
        };
    SingleLimiter single =
        new SingleLimiter("line", limit, new PermitWaitStrategy(ticker, nanos -> {}), null);
    Waiter waiting = caller(1);
    assertThat(single.request(1, 0)).isZero();
    assertThat(single.take(waiting, 0)).isEqualTo(SECOND);
    FutureTask<Long> delayed = new FutureTask<>(() -> single.request(1, SECOND));
    Thread thread = new Thread(delayed);
    onClockRead.set(() -> {
      thread.start();
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> thread.getState() == Thread.State.WAITING);
      single.leave(waiting);
    });

    single.setLimits(limit); // reads the clock while it holds the lock

    assertThat(delayed).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(0L);
    assertThat(single.request(1, SECOND)).isEqualTo(SECOND);
  }
}
