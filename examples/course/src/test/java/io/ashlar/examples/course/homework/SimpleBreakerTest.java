package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class SimpleBreakerTest {
  private final SimpleBreaker breaker = new SimpleBreaker();

  private void calls(long nowMillis, boolean... outcomes) {
    for (boolean isSuccess : outcomes) {
      assertThat(breaker.tryAcquire(nowMillis))
          .as(
              "At %d ms, calls with the outcomes %s are all admitted",
              nowMillis, Arrays.toString(outcomes))
          .isTrue();
      breaker.onOutcome(isSuccess, nowMillis);
    }
  }

  @Test
  void opensOnlyAfterThreeConsecutiveFailures() {
    calls(0, false, false, true, false, false, false);

    assertThat(breaker.tryAcquire(999)).as("An open circuit rejects calls").isFalse();
  }

  @Test
  void closesAfterOneSuccessfulProbe() {
    calls(0, false, false, false);

    assertThat(breaker.tryAcquire(1_000)).as("The pause has ended").isTrue();
    assertThat(breaker.tryAcquire(1_001)).as("Only one probe may be in flight").isFalse();
    breaker.onOutcome(true, 1_002);
    calls(1_003, false, false, true);
  }

  @Test
  void failedProbeStartsANewPause() {
    calls(0, false, false, false);
    calls(1_500, false);

    assertThat(breaker.tryAcquire(2_499)).as("The probe failed at 1,500 ms").isFalse();
    calls(2_500, true);
  }

  @Test
  void ignoresALateSuccess() {
    breaker.tryAcquire(0);
    calls(1, false, false, false);
    breaker.onOutcome(true, 2);

    assertThat(breaker.tryAcquire(3)).as("A call from before the pause is not a probe").isFalse();
  }

  @Test
  void ignoresLateFailures() {
    for (int call = 0; call < 3; call++) {
      breaker.tryAcquire(0);
    }
    calls(1, false, false, false);
    for (int call = 0; call < 3; call++) {
      breaker.onOutcome(false, 900);
    }

    assertThat(breaker.tryAcquire(1_001))
        .as("The pause began at 1 ms, and failures during it must not restart it")
        .isTrue();
    breaker.onOutcome(true, 1_002);
    calls(1_003, false, false, true);
  }

  @Test
  void pauseBeginsWithTheOutcomeThatOpensTheCircuit() {
    calls(5_000, false, false);
    breaker.tryAcquire(5_100);
    breaker.onOutcome(false, 5_400);
    assertThat(breaker.tryAcquire(6_399)).as("The third failure arrived at 5,400 ms").isFalse();

    assertThat(breaker.tryAcquire(6_400)).as("Rejected calls do not extend the pause").isTrue();
    breaker.onOutcome(false, 6_900);
    assertThat(breaker.tryAcquire(7_899)).as("The probe failed at 6,900 ms").isFalse();
  }

  @Test
  void admitsOverlappingCallsAndOpensAgainAfterItHasClosed() {
    for (long start = 0; start < 30_000; start += 10_000) {
      for (int call = 0; call < 3; call++) {
        assertThat(breaker.tryAcquire(start)).as("A closed circuit admits every call").isTrue();
      }
      for (int call = 0; call < 3; call++) {
        breaker.onOutcome(false, start);
      }

      assertThat(breaker.tryAcquire(start + 1)).as("Three failures open it each time").isFalse();
      calls(start + 1_000, false);
      assertThat(breaker.tryAcquire(start + 2_000)).as("Each pause ends with a probe").isTrue();
      assertThat(breaker.tryAcquire(start + 2_999)).as("The probe is still in flight").isFalse();
      breaker.onOutcome(true, start + 2_999);
    }
  }
}
