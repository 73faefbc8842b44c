package io.ashlar.resilience.limiter;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.VirtualTime;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers join and leave the queue of two limits, and a list of all grants judges the result. */
@Tag("jdk")
class CompositeLimiterTest {
  private static final long PERIOD = 1_000;
  private static final long NEVER = Long.MAX_VALUE / 2;

  private final VirtualTime time = new VirtualTime();
  private final CompositeLimiter limiter =
      RateLimiter.builder()
          .limit(Limit.slidingLog(Rate.of(10, Duration.ofNanos(PERIOD))))
          .limit(Limit.slidingLog(Rate.of(3, Duration.ofNanos(PERIOD / 5))))
          .ticker(time)
          .buildComposite();
  private final List<Long> grants = new ArrayList<>();
  private final List<Caller> waiting = new ArrayList<>();
  private long numbers;

  /** A controller adjusts the rate more often than the bucket gains a whole permit. */
  @Test
  void frequentRateChangesDoNotStopTheRefill() {
    Limit window = Limit.fixedWindow(Rate.perSecond(1_000));
    RateLimiter adjusted =
        RateLimiter.builder()
            .limit(Limit.tokenBucket(Rate.perMinute(30), 5))
            .limit(window)
            .ticker(time)
            .build();
    assertThat(adjusted.tryAcquire(5)).isTrue();

    for (int second = 0; second < 6; second++) {
      time.advance(Duration.ofSeconds(1));
      adjusted.setLimits(Limit.tokenBucket(Rate.perMinute(31 + second), 5), window);
    }

    assertThat(adjusted.availablePermits()).isEqualTo(3);
  }

  @Seeds(200)
  void servesEveryCallerAsSoonAsItsPermitsAreFree(SeededRandom random) {
    for (int i = 0; i < 400; i++) {
      time.advance((long) (random.nextExponential() * 80));
      settle();
      if (random.nextInt(8) == 0 && !waiting.isEmpty()) {
        limiter.leave(waiting.remove(random.nextInt(waiting.size())));
      } else if (limiter.request(1, time.now()) == 0) {
        grant();
      } else {
        Caller caller = new Caller();
        waiting.add(caller);
        caller.tryAgain();
      }
      settle();
    }
    while (!waiting.isEmpty()) {
      long next = waiting.stream().mapToLong(caller -> caller.alarm).min().getAsLong();
      assertThat(next - time.now()).as("the next alarm").isBetween(1L, PERIOD);
      time.set(next);
      settle();
    }

    assertThat(limiter.tryAcquire()).isEqualTo(hasFreePermit());
  }

  private boolean hasFreePermit() {
    return allows(10, PERIOD) && allows(3, PERIOD / 5);
  }

  private boolean allows(int permits, long period) {
    return grants.size() < permits || time.now() - grants.get(grants.size() - permits) >= period;
  }

  private void grant() {
    assertThat(hasFreePermit()).as("a granted permit was free").isTrue();
    grants.add(time.now());
  }

  /** Runs all callers whose alarms are due. */
  private void settle() {
    for (int i = 0; i < waiting.size(); ) {
      Caller caller = waiting.get(i);
      if (caller.alarm - time.now() <= 0) {
        caller.tryAgain();
        i = 0;
      } else {
        i++;
      }
    }
    assertThat(!waiting.isEmpty() && hasFreePermit()).as("a caller waits needlessly").isFalse();
  }

  private final class Caller extends Waiter {
    private long alarm;

    Caller() {
      super(CompositeLimiterTest.this.limiter, numbers++, 1);
    }

    @Override
    void wake() {
      alarm = time.now();
    }

    void tryAgain() {
      if (limiter.take(this, time.now()) == 0) {
        waiting.remove(this);
        grant();
      } else {
        alarm = time.now() + Math.min(sleepNanos, NEVER);
      }
    }
  }
}
