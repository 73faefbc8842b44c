package io.ashlar.resilience.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.limiter.RateLimitedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of a circuit breaker, and the mistakes that breakers are known for. */
@Tag("jdk")
class CircuitBreakerTest {
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Duration LEASE = Duration.ofSeconds(3);

  private final VirtualTime clock = new VirtualTime();

  private CircuitBreakerBuilder builder() {
    return CircuitBreaker.builder()
        .name("stock")
        .countWindow(2)
        .probes(2)
        .probeLease(LEASE)
        .openWait(WAIT, 2, Duration.ofMinutes(1))
        .waitJitter(0)
        .ticker(clock);
  }

  private static void fail(CircuitBreaker breaker, int times) {
    for (int i = 0; i < times; i++) {
      breaker.release(breaker.tryAcquire(), breaker.startNanos(), Outcome.FAILURE);
    }
  }

  private void halfOpen(CircuitBreaker breaker) {
    breaker.transitionTo(CircuitState.OPEN);
    clock.advance(WAIT);
  }

  @Test
  void staleSuccessesDoNotCloseTheCircuit() {
    CircuitBreaker breaker = builder().build();
    long early1 = breaker.tryAcquire();
    long early2 = breaker.tryAcquire();
    fail(breaker, 2);
    clock.advance(WAIT);
    long probe = breaker.tryAcquire();

    breaker.release(early1, breaker.startNanos(), Outcome.SUCCESS);
    breaker.release(early2, breaker.startNanos(), Outcome.SUCCESS);

    assertThat(breaker.state()).isEqualTo(CircuitState.HALF_OPEN);
    assertThat(breaker.stats().stale()).isEqualTo(2);
    assertThat(breaker.stats().probes()).isEqualTo(1);
    breaker.release(probe, breaker.startNanos(), Outcome.SUCCESS);
    assertThat(breaker.state()).isEqualTo(CircuitState.HALF_OPEN);
  }

  @Test
  void isNotHalfOpenIndefinitelyWhenCallersDie() {
    CircuitBreaker breaker = builder().build();
    halfOpen(breaker);
    breaker.tryAcquire();
    breaker.tryAcquire();
    assertThat(breaker.tryAcquire()).isZero();
    assertThat(breaker.retryAfterNanos()).isEqualTo(LEASE.toNanos());

    clock.advance(LEASE);

    assertThat(breaker.tryAcquire()).isZero();
    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
    assertThat(breaker.stats().expired()).isEqualTo(2);
    clock.advance(WAIT.multipliedBy(2));
    breaker.release(breaker.tryAcquire(), breaker.startNanos(), Outcome.SUCCESS);
    breaker.release(breaker.tryAcquire(), breaker.startNanos(), Outcome.SUCCESS);
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  /** Fails if a report is accepted by its slot alone: the dead caller's success would close it. */
  @Test
  void ignoresTheOutcomeOfAnExpiredLease() {
    CircuitBreaker breaker = builder().probes(3).failureRate(0.6).build();
    halfOpen(breaker);
    long late = breaker.tryAcquire();
    clock.advance(LEASE);
    long second = breaker.tryAcquire();
    long third = breaker.tryAcquire();
    assertThat(breaker.tryAcquire()).isZero(); // ends the lease of the first

    breaker.release(late, breaker.startNanos(), Outcome.SUCCESS);

    assertThat(breaker.stats().stale()).isEqualTo(1);
    assertThat(breaker.stats().probes()).isEqualTo(2);
    assertThat(breaker.tryAcquire()).isZero();
    breaker.release(second, breaker.startNanos(), Outcome.SUCCESS);
    assertThat(breaker.state()).isEqualTo(CircuitState.HALF_OPEN);
    breaker.release(third, breaker.startNanos(), Outcome.SUCCESS);
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  @Test
  void distinguishesSuccessiveProbesInTheSameSlot() {
    CircuitBreaker breaker = builder().probes(1).build();
    halfOpen(breaker);
    long first = breaker.tryAcquire();
    breaker.release(first, breaker.startNanos(), Outcome.NONE);
    long second = breaker.tryAcquire();

    breaker.release(first, breaker.startNanos(), Outcome.FAILURE);

    assertThat(second).isNotZero().isNotEqualTo(first);
    assertThat(breaker.state()).isEqualTo(CircuitState.HALF_OPEN);
    assertThat(breaker.tryAcquire()).isZero();
    breaker.release(second, breaker.startNanos(), Outcome.SUCCESS);
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  @Test
  void keepsItsProbesWhenAnIgnoredExceptionTakesTheLastOne() {
    CircuitBreaker breaker = builder().probes(1).build();
    halfOpen(breaker);

    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() ->
              breaker.call(() -> {
                throw new RateLimitedException("inner", 1, 1);
              }))
          .isInstanceOf(RateLimitedException.class);
    }
    breaker.call(() -> "there");

    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    assertThat(breaker.stats().ignored()).isEqualTo(3);
  }

  @Test
  void keepsItsProbesAndTheCallersExceptionWhenAPredicateThrows() {
    CircuitBreaker breaker =
        builder()
            .probes(2)
            .failureRate(1)
            .failureIf(e -> {
              throw new StackOverflowError("broken");
            })
            .failureIfResult(r -> {
              throw new IllegalStateException("broken");
            })
            .build();
    halfOpen(breaker);

    assertThatThrownBy(() ->
            breaker.call(() -> {
              throw new ArithmeticException("the call's own");
            }))
        .isInstanceOf(ArithmeticException.class);
    assertThat(breaker.call(() -> "result")).isEqualTo("result");

    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    assertThat(breaker.stats().failedCallbacks()).isEqualTo(2);
  }

  @Test
  void admitsTheNumberOfProbesAndNoMore() {
    CircuitBreaker breaker = builder().probes(3).build();
    halfOpen(breaker);

    assertThat(breaker.tryAcquire()).isNotZero();
    assertThat(breaker.tryAcquire()).isNotZero();
    assertThat(breaker.tryAcquire()).isNotZero();
    assertThat(breaker.tryAcquire()).isZero();
    assertThat(breaker.stats().probes()).isEqualTo(3);
  }

  @Test
  void resetIgnoresInFlightCalls() {
    CircuitBreaker breaker = builder().build();
    long underWay = breaker.tryAcquire();
    fail(breaker, 1);

    breaker.transitionTo(CircuitState.CLOSED);
    breaker.release(underWay, breaker.startNanos(), Outcome.FAILURE);
    fail(breaker, 1);

    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    assertThat(breaker.stats().calls()).isEqualTo(1);
    assertThat(breaker.stats().stale()).isEqualTo(1);
  }

  @Test
  void rejectsMinimumCallsAboveTheWindowSize() {
    CircuitBreakerBuilder builder = builder().countWindow(10).minimumCalls(11);

    assertThatThrownBy(builder::build)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("minimumCalls=11 is above countWindow=10");
    assertThat(builder.timeWindow(Duration.ofSeconds(1), 1).build()).isNotNull();
  }

  @Test
  void opensOnOneCallInAWindowOfOne() {
    CircuitBreaker breaker = builder().countWindow(1).build();
    breaker.release(breaker.tryAcquire(), breaker.startNanos(), Outcome.SUCCESS);
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);

    fail(breaker, 1);

    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
  }

  /** 7 of 70 is 10%, whatever 0.1 is in binary. Fails if shares are compared as floats. */
  @Test
  void comparesAtTheThresholdExactly() {
    for (int total = 1; total <= 1_000; total++) {
      for (int percent = 1; percent <= 100; percent++) {
        Thresholds thresholds =
            new Thresholds(Thresholds.millionths("rate", percent / 100.0), Thresholds.OFF);
        int least = (total * percent + 99) / 100;

        assertThat(thresholds.areReached(total, least, 0)).isTrue();
        assertThat(thresholds.areReached(total, least - 1, 0)).isFalse();
      }
    }
    Thresholds half = new Thresholds(500_000, Thresholds.OFF);
    assertThat(half.areReached(1_000_000_000, 499_999_999, 0)).isFalse();
    assertThat(half.areReached(1_000_000_000, 500_000_000, 0)).isTrue();
  }

  @Test
  void countsACallThatIsSlowAndFailedOnce() {
    CircuitBreaker breaker =
        builder().countWindow(10).slowCallRate(1, Duration.ofSeconds(1)).build();
    long permit = breaker.tryAcquire();
    long start = breaker.startNanos();
    clock.advance(Duration.ofSeconds(1));

    breaker.release(permit, start, Outcome.FAILURE);

    CircuitStats stats = breaker.stats();
    assertThat(stats.calls()).isEqualTo(1);
    assertThat(stats.failed()).isEqualTo(1);
    assertThat(stats.slow()).isEqualTo(1);
    assertThat(stats.slowCallRate()).isEqualTo(1);
    assertThat(builder().build().stats().slowCallRate()).as("without calls").isZero();
  }

  @Test
  void readsNoClockWhileItIsClosedAndMeasuresNoTime() {
    CircuitBreaker breaker = builder().countWindow(100).build();
    long before = clock.reads();

    for (int i = 0; i < 10; i++) {
      breaker.call(() -> 1);
    }

    assertThat(clock.reads()).isEqualTo(before);
  }

  @Test
  void openWaitGrowsAndResetsAfterAStablePeriod() {
    CircuitBreaker breaker =
        builder()
            .probes(1)
            .openWait(WAIT, 3, Duration.ofSeconds(40))
            .stableAfter(Duration.ofSeconds(100))
            .build();
    List<Long> waits = new ArrayList<>();

    for (int i = 0; i < 4; i++) {
      fail(breaker, breaker.state() == CircuitState.CLOSED ? 2 : 1);
      waits.add(Duration.ofNanos(breaker.retryAfterNanos()).toSeconds());
      clock.advance(breaker.retryAfterNanos());
    }
    breaker.release(breaker.tryAcquire(), breaker.startNanos(), Outcome.SUCCESS);
    clock.advance(Duration.ofSeconds(99));
    fail(breaker, 2);
    waits.add(Duration.ofNanos(breaker.retryAfterNanos()).toSeconds());
    clock.advance(breaker.retryAfterNanos());
    breaker.release(breaker.tryAcquire(), breaker.startNanos(), Outcome.SUCCESS);
    clock.advance(Duration.ofSeconds(100));
    fail(breaker, 2);
    waits.add(Duration.ofNanos(breaker.retryAfterNanos()).toSeconds());

    assertThat(waits).containsExactly(5L, 15L, 40L, 40L, 40L, 5L);
  }

  @Test
  void appliesJitterToTheOpenWait() {
    long most = WAIT.toNanos();
    for (double luck : new double[] {0, 0.25, 0.999}) {
      long bits = (long) (luck * (1L << 53)) << 11;
      CircuitBreaker breaker = builder().waitJitter(0.4).random(() -> bits).build();

      fail(breaker, 2);

      assertThat(breaker.retryAfterNanos()).isEqualTo(most - (long) (most * 0.4 * luck));
    }
  }

  @Test
  void staysInManuallySetStates() {
    CircuitBreaker breaker = builder().build();

    breaker.transitionTo(CircuitState.DISABLED);
    fail(breaker, 5);
    assertThat(breaker.stats().calls()).isZero();
    breaker.transitionTo(CircuitState.METRICS_ONLY);
    fail(breaker, 5);
    assertThat(breaker.stats().failed()).isEqualTo(2);
    assertThat(breaker.state()).isEqualTo(CircuitState.METRICS_ONLY);
    breaker.transitionTo(CircuitState.FORCED_OPEN);
    clock.advance(Duration.ofDays(300));
    assertThat(breaker.tryAcquire()).isZero();
    assertThatThrownBy(breaker::acquire)
        .hasMessage("circuit stock rejected the call, state=FORCED_OPEN, retryAfter=never");
    breaker.transitionTo(CircuitState.CLOSED);
    assertThat(breaker.tryAcquire()).isNotZero();
    assertThat(breaker.retryAfterNanos()).isZero();
  }

  @Test
  void reportsEachTransitionOnceEvenIfAListenerThrows() {
    List<CircuitTransition> seen = new ArrayList<>();
    CircuitBreaker breaker =
        builder()
            .onTransition(t -> {
              throw new IllegalStateException("broken");
            })
            .onTransition(seen::add)
            .build();

    fail(breaker, 2);
    breaker.transitionTo(CircuitState.OPEN); // the same state again is none

    assertThat(seen)
        .containsExactly(new CircuitTransition("stock", CircuitState.CLOSED, CircuitState.OPEN, 1));
    assertThat(breaker.stats().failedCallbacks()).isEqualTo(1);
  }

  @Test
  void isReentrant() {
    CircuitBreaker breaker = builder().countWindow(10).build();

    int result = breaker.call(() -> 1 + breaker.call(() -> 1));

    assertThat(result).isEqualTo(2);
    assertThat(breaker.stats().calls()).isEqualTo(2);
  }

  @Test
  void interruptDoesNotCountAsAFailure() {
    CircuitBreaker breaker = builder().build();

    for (int i = 0; i < 5; i++) {
      assertThatThrownBy(() ->
              breaker.call(() -> {
                throw new InterruptedException();
              }))
          .isInstanceOf(CallAbandonedException.class);
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    assertThat(breaker.stats().ignored()).isEqualTo(5);
  }

  @Test
  void ignoresInvalidPermits() {
    CircuitBreaker breaker = builder().build();
    halfOpen(breaker);
    long probe = breaker.tryAcquire();

    for (long nonsense : new long[] {0, -1, 1, probe ^ (1L << 12), probe + (1L << 13)}) {
      breaker.release(nonsense, breaker.startNanos(), Outcome.SUCCESS);
      breaker.release(nonsense, breaker.startNanos(), Outcome.FAILURE);
      breaker.release(nonsense, breaker.startNanos(), Outcome.NONE);
    }

    assertThat(breaker.state()).isEqualTo(CircuitState.HALF_OPEN);
    assertThat(breaker.stats().probes()).isEqualTo(1);
    assertThat(breaker.stats().stale()).isEqualTo(15);
  }
}
