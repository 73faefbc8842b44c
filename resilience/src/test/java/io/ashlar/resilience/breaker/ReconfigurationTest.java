package io.ashlar.resilience.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that changing the options at run time loses no recorded outcomes. */
@Tag("jdk")
class ReconfigurationTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final VirtualTime clock = new VirtualTime();
  private final List<CircuitTransition> transitions = new ArrayList<>();

  private CircuitBreakerBuilder builder() {
    return CircuitBreaker.builder()
        .name("stock")
        .countWindow(10)
        .minimumCalls(4)
        .probes(2)
        .openWait(SECOND, 1, SECOND)
        .waitJitter(0)
        .onTransition(transitions::add)
        .ticker(clock);
  }

  private static void report(CircuitBreaker breaker, boolean good) {
    long permit = breaker.tryAcquire();
    if (good) {
      breaker.release(permit, breaker.startNanos(), Outcome.SUCCESS);
    } else {
      breaker.release(permit, breaker.startNanos(), Outcome.FAILURE);
    }
  }

  /** Red when a change begins an empty window, or with another generation of permits. */
  @Test
  void keepsTheWindowAndThePermitsOfCallsInProgress() {
    CircuitBreaker breaker = builder().build();
    report(breaker, true);
    report(breaker, false);
    long underWay = breaker.tryAcquire();

    breaker.reconfigure(b -> b.failureRate(0.6));

    assertThat(breaker.stats().calls()).isEqualTo(2);
    breaker.release(underWay, breaker.startNanos(), Outcome.FAILURE);
    assertThat(breaker.stats().stale()).isZero();
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    report(breaker, true);
    assertThat(breaker.stats().calls()).isEqualTo(4);
    report(breaker, false);
    assertThat(breaker.state()).as("3 of 5").isEqualTo(CircuitState.OPEN);
    assertThat(transitions).hasSize(1);
  }

  @Test
  void appliesTheNewThresholdAtTheNextFailure() {
    CircuitBreaker breaker = builder().build();
    report(breaker, true);
    report(breaker, true);
    report(breaker, true);
    report(breaker, false);
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);

    breaker.reconfigure(b -> b.failureRate(0.25));
    report(breaker, false);

    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
  }

  /** Red when an open circuit closes, or waits again, because its options change. */
  @Test
  void keepsTheCurrentOpenWait() {
    CircuitBreaker breaker = builder().build();
    breaker.transitionTo(CircuitState.OPEN);
    clock.advance(Duration.ofMillis(400));

    breaker.reconfigure(b -> b.openWait(SECOND.multipliedBy(9), 1, SECOND.multipliedBy(9)));

    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
    assertThat(breaker.retryAfterNanos()).isEqualTo(600_000_000);
    breaker.transitionTo(CircuitState.OPEN);
    assertThat(breaker.retryAfterNanos()).isEqualTo(9_000_000_000L);
  }

  /** Red when the slots are made again: more probes than allowed, and their outcomes lost. */
  @Test
  void keepsTheProbesThatAreInProgress() {
    CircuitBreaker breaker = builder().build();
    breaker.transitionTo(CircuitState.HALF_OPEN);
    long first = breaker.tryAcquire();

    breaker.reconfigure(b -> b.probes(5).failureRate(0.4));

    assertThat(breaker.stats().probes()).isEqualTo(1);
    long second = breaker.tryAcquire();
    assertThat(breaker.tryAcquire()).as("a third of two").isZero();
    breaker.release(first, breaker.startNanos(), Outcome.SUCCESS);
    breaker.release(second, breaker.startNanos(), Outcome.SUCCESS);
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
    assertThat(breaker.stats().stale()).isZero();
    breaker.transitionTo(CircuitState.HALF_OPEN);
    for (int i = 0; i < 5; i++) {
      assertThat(breaker.tryAcquire()).isNotZero();
    }
    assertThat(breaker.tryAcquire()).isZero();
  }

  /** Red when no thread looks at the probes again by the new thresholds. */
  @Test
  void newThresholdsCanEndTheHalfOpenState() {
    CircuitBreaker breaker = builder().probes(4).failureRate(1).build();
    breaker.transitionTo(CircuitState.HALF_OPEN);
    report(breaker, false);
    report(breaker, false);
    assertThat(breaker.state()).isEqualTo(CircuitState.HALF_OPEN);

    breaker.reconfigure(b -> b.failureRate(0.5));

    assertThat(breaker.state()).isEqualTo(CircuitState.OPEN);
  }

  @Test
  void keepsTheRampAndTheOtherStates() {
    CircuitBreaker breaker = builder().ramp(0.1, SECOND).build();
    breaker.transitionTo(CircuitState.HALF_OPEN);
    report(breaker, true);
    report(breaker, true);
    assertThat(breaker.retryAfterNanos()).as("ramp").isPositive();

    breaker.reconfigure(b -> b.ramp(0.1, SECOND.multipliedBy(2)));

    assertThat(breaker.retryAfterNanos()).isEqualTo(2_000_000_000L);
    for (CircuitState state : CircuitState.values()) {
      breaker.transitionTo(state);
      breaker.reconfigure(b -> b.failureRate(0.3));
      assertThat(breaker.state()).isEqualTo(state);
    }
  }

  /**
   * A caller that began before there was a rule for slow calls has no beginning. Red without the
   * check.
   */
  @Test
  void callStartedBeforeTimingWasEnabledIsNotSlow() {
    clock.set(-SECOND.toNanos()); // where any other number would be long ago
    CircuitBreaker breaker = builder().build();
    long permit = breaker.tryAcquire();
    long untimed = breaker.startNanos();

    breaker.reconfigure(b -> b.slowCallRate(0.1, Duration.ofMillis(1)));
    breaker.release(permit, untimed, Outcome.SUCCESS);

    assertThat(breaker.stats().slow()).isZero();
    permit = breaker.tryAcquire();
    long timed = breaker.startNanos();
    clock.advance(SECOND);
    breaker.release(permit, timed, Outcome.SUCCESS);
    assertThat(breaker.stats().slow()).isEqualTo(1);
  }

  @Test
  void changingTheWindowTypeClearsTheWindow() {
    CircuitBreaker breaker = builder().build();
    report(breaker, false);

    breaker.reconfigure(b -> b.timeWindow(SECOND, 10));
    assertThat(breaker.stats().calls()).isZero();
    report(breaker, false);
    breaker.reconfigure(b -> b.failureRate(0.2));
    assertThat(breaker.stats().calls()).as("the same window").isEqualTo(1);
    breaker.reconfigure(b -> b.timeWindow(SECOND, 20));

    assertThat(breaker.stats().calls()).isZero();
  }

  /** The model is a list. Red when the oldest outcomes are kept, or one is counted twice. */
  @Seeds(50)
  void keepsTheLatestOutcomesInAWindowOfAnotherSize(SeededRandom random) {
    CircuitBreaker breaker = builder().failureRate(1).minimumCalls(1).build();
    Deque<Boolean> model = new ArrayDeque<>();
    int size = 10;
    report(breaker, true);
    model.add(true);

    for (int i = 0; i < 200; i++) {
      if (random.nextInt(10) == 0) {
        size = random.nextInt(1, 20);
        int calls = size;
        breaker.reconfigure(b -> b.countWindow(calls));
      }
      boolean good = random.nextBoolean();
      if (breaker.state() != CircuitState.CLOSED) {
        breaker.transitionTo(CircuitState.CLOSED);
        model.clear();
      }
      report(breaker, good);
      model.add(good);
      while (model.size() > size) {
        model.remove();
      }
      if (breaker.state() == CircuitState.CLOSED) {
        assertThat(breaker.stats().calls()).isEqualTo(model.size());
        assertThat(breaker.stats().failed())
            .isEqualTo(model.stream().filter(outcome -> !outcome).count());
      }
    }
  }

  /** Red when the name or the clock of the new options is taken over. */
  @Test
  void keepsNameClockAndCounts() {
    CircuitBreaker breaker = builder().build();
    breaker.transitionTo(CircuitState.OPEN);
    breaker.tryAcquire();

    breaker.reconfigure(b -> b.name("other").ticker(() -> 0));

    assertThat(breaker.name()).isEqualTo("stock");
    assertThat(breaker.describe()).contains("circuit breaker stock");
    assertThat(breaker.retryAfterNanos()).isEqualTo(SECOND.toNanos());
    assertThat(breaker.stats().rejected()).isEqualTo(1);
    assertThat(breaker.stats().opened()).isEqualTo(1);
  }

  /** Red when defaults that follow from other options are frozen by the first ones. */
  @Test
  void recomputesDerivedDefaults() {
    CircuitBreaker breaker = CircuitBreaker.builder().countWindow(200).ticker(clock).build();
    assertThat(breaker.describe()).contains("of at least 20 calls");

    breaker.reconfigure(b -> b.countWindow(10).slowCallRate(0.5, Duration.ofSeconds(8)));

    assertThat(breaker.describe())
        .contains("of at least 5 calls")
        .contains("each reported within 16s");
  }

  @Test
  void changesNothingWhenTheNewOptionsAreRejected() {
    CircuitBreaker breaker = builder().build();
    String before = breaker.describe();

    assertThatThrownBy(() -> breaker.reconfigure(b -> b.failureRate(0)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> breaker.reconfigure(b -> b.countWindow(3)))
        .hasMessage("minimumCalls=4 is above countWindow=3");
    assertThatThrownBy(() -> breaker.reconfigure(null)).hasMessage("change");

    assertThat(breaker.describe()).isEqualTo(before);
  }

  /** Concurrent calls and changes: no outcome is lost, for the window fits. */
  @Test
  void losesNoOutcomesOfConcurrentCalls() throws Exception {
    CircuitBreaker breaker =
        CircuitBreaker.builder().countWindow(1_000_000).failureRate(1).ticker(clock).build();
    List<Thread> callers = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      callers.add(
          new Thread(() -> {
            for (int j = 0; j < 50_000; j++) {
              report(breaker, j % 2 == 0);
            }
          }));
    }

    callers.forEach(Thread::start);
    for (int i = 0; i < 2_000; i++) {
      double share = (60 + i % 40) / 100.0;
      breaker.reconfigure(b -> b.failureRate(share));
    }
    for (Thread caller : callers) {
      caller.join();
    }

    assertThat(breaker.stats().calls()).isEqualTo(100_000);
    assertThat(breaker.stats().failed()).isEqualTo(50_000);
    assertThat(breaker.stats().stale()).isZero();
  }
}
