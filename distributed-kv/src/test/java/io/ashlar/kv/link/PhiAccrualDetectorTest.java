package io.ashlar.kv.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PhiAccrualDetectorTest {
  private static final long SECOND = 1_000_000_000;

  private final PhiAccrualDetector detector =
      new PhiAccrualDetector(Duration.ofSeconds(1), Duration.ZERO);

  @Test
  void phiIsZeroBeforeTheFirstHeartbeat() {
    assertThat(detector.phi(1_000 * SECOND)).isZero();
  }

  /** 1.28, 2.33 and 3.09 deviations late: one in ten, in a hundred, in a thousand. */
  @Test
  void phiReflectsTheProbabilityOfTheSilence() {
    long last = beat(new SplittableRandom(1), 100, 0.2);

    assertThat(detector.phi(last + SECOND)).isCloseTo(0.3, within(0.1)); // one in two
    assertThat(detector.phi(last + (long) (1.256 * SECOND))).isCloseTo(1, within(0.3));
    assertThat(detector.phi(last + (long) (1.466 * SECOND))).isCloseTo(2, within(0.6));
    assertThat(detector.phi(last + (long) (1.618 * SECOND))).isCloseTo(3, within(0.9));
  }

  /** Fails if the tail is computed before its logarithm: then it is 0, and phi infinite. */
  @Test
  void growsWithoutBoundButStaysFinite() {
    long last = beat(new SplittableRandom(1), 100, 0.1);

    double before = 0;
    for (int seconds = 2; seconds < 100_000; seconds *= 2) {
      double phi = detector.phi(last + seconds * SECOND);
      assertThat(phi).isGreaterThan(before).isFinite();
      before = phi;
    }
  }

  @Test
  void irregularHeartbeatsDelaySuspicion() {
    PhiAccrualDetector other = new PhiAccrualDetector(Duration.ofSeconds(1), Duration.ZERO);
    SplittableRandom random = new SplittableRandom(1);
    long last = beat(random, 200, 0.1);
    long now = 0;
    for (int i = 0; i < 200; i++) {
      now += (long) ((0.2 + 1.6 * random.nextDouble()) * SECOND);
      other.heartbeat(now);
    }

    assertThat(other.phi(now + 2 * SECOND)).isLessThan(detector.phi(last + 2 * SECOND) / 5);
  }

  @Test
  void gracePeriodDelaysSuspicion() {
    PhiAccrualDetector patient =
        new PhiAccrualDetector(Duration.ofSeconds(1), Duration.ofSeconds(3));
    patient.heartbeat(0);
    detector.heartbeat(0);

    assertThat(patient.phi(4 * SECOND)).isEqualTo(detector.phi(SECOND));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new PhiAccrualDetector(Duration.ZERO, Duration.ZERO));
  }

  private long beat(SplittableRandom random, int times, double deviation) {
    long now = 0;
    for (int i = 0; i < times; i++) {
      now += (long) ((1 + deviation * random.nextGaussian()) * SECOND);
      detector.heartbeat(now);
    }
    return now;
  }
}
