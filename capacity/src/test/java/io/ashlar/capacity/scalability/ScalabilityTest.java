package io.ashlar.capacity.scalability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ashlar.testkit.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScalabilityTest {
  /** SPEC SDM91, as in the R package usl. */
  private static final List<LoadPoint> SPEC =
      List.of(
          new LoadPoint(1, 64.9),
          new LoadPoint(18, 995.9),
          new LoadPoint(36, 1652.4),
          new LoadPoint(72, 1853.2),
          new LoadPoint(108, 1828.9),
          new LoadPoint(144, 1775.0),
          new LoadPoint(216, 1702.2));

  @Test
  void fitAgreesWithR() {
    ScalabilityAnalysis analysis = ScalabilityAnalysis.of(SPEC);
    ScalabilityFit fit = analysis.best();

    assertThat(fit.law()).isEqualTo(ScalabilityLaw.USL);
    assertThat(fit.alpha()).isCloseTo(2.773e-2, within(5e-6));
    assertThat(fit.beta()).isCloseTo(1.044e-4, within(5e-8));
    assertThat(fit.gamma()).isCloseTo(90.00, within(0.01));
    double peak = fit.peakLoad().orElseThrow();
    assertThat(peak).isCloseTo(96.5, within(0.05));
    assertThat(fit.throughput(peak)).isCloseTo(1884, within(0.5));
    assertThat(fit.limit().orElseThrow()).isCloseTo(3245.6, within(0.5));
    assertThat(fit.knee().orElseThrow()).isCloseTo(1 / 2.773e-2, within(0.05));
    assertThat(analysis.warnings()).isEmpty();
  }

  @Test
  void findsThePeakOfANoisyLoadTest() {
    Random random = new Random(31);
    List<LoadPoint> points = new ArrayList<>();
    for (int load = 1; load < 64; load += 2) {
      double exact = 900.0 * load / (1 + 0.03 * (load - 1) + 0.001 * load * (load - 1));
      points.add(new LoadPoint(load, exact * (1 + 0.02 * random.nextGaussian())));
    }

    ScalabilityAnalysis analysis = ScalabilityAnalysis.of(points);

    assertThat(analysis.best().law()).isEqualTo(ScalabilityLaw.USL);
    assertThat(analysis.interval(fit -> fit.peakLoad().orElseThrow()).high()).isBetween(25.0, 40.0);
  }

  @Test
  @Tag("long")
  void findsTheCoefficientsOfExactCurves() {
    for (double[] c : new double[][] {{0.05, 0.002, 400}, {0, 0.001, 7}, {0.3, 0, 1e6}}) {
      List<LoadPoint> points = curve(c[0], c[1], c[2], 0, new Random(1));
      ScalabilityFit fit = ScalabilityAnalysis.of(points, ScalabilityLaw.USL).best();

      assertThat(fit.alpha()).isCloseTo(c[0], within(1e-6));
      assertThat(fit.beta()).isCloseTo(c[1], within(1e-8));
      assertThat(fit.gamma()).isCloseTo(c[2], withinPercentage(1e-4));
    }
  }

  @Test
  @Tag("long")
  void choosesTheSimplestLawThatExplainsTheMeasurements() {
    int right = 0;
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      right += best(curve(0, 0, 50, 0.01, random)) == ScalabilityLaw.LINEAR ? 1 : 0;
      right += best(curve(0.1, 0, 50, 0.01, random)) == ScalabilityLaw.AMDAHL ? 1 : 0;
      right += best(curve(0.1, 0.01, 50, 0.01, random)) == ScalabilityLaw.USL ? 1 : 0;
    }

    // A criterion prefers the more general law by chance now and then.
    assertThat(right).isBetween(75, 90);
  }

  /** Fails if the bounds are removed: throughput then grows faster than load. */
  @Test
  void keepsCoefficientsAtZeroWhereNoiseWouldMakeThemNegative() {
    // Superlinear: each unit of load adds more than the one before.
    List<LoadPoint> points = new ArrayList<>();
    for (int load = 1; load <= 32; load *= 2) {
      points.add(new LoadPoint(load, 100 * Math.pow(load, 1.1)));
    }

    ScalabilityFit fit = ScalabilityAnalysis.of(points, ScalabilityLaw.USL).best();

    assertThat(fit.alpha()).isZero();
    assertThat(fit.beta()).isZero();
    assertThat(fit.peakLoad()).isEmpty();
    assertThat(fit.limit()).isEmpty();
    assertThat(fit.knee()).isEmpty();
  }

  @Test
  void hasNoKneeBeyondThePeak() {
    assertThat(new ScalabilityFit(ScalabilityLaw.USL, 0.001, 0.001, 9, 0, 9).knee()).isEmpty();
    assertThat(new ScalabilityFit(ScalabilityLaw.USL, 0.1, 0.001, 9, 0, 9).knee()).hasValue(10);
  }

  @Test
  void warnsAgainstExtrapolation() {
    List<LoadPoint> rising = SPEC.subList(0, 3);

    assertThat(ScalabilityAnalysis.of(rising, ScalabilityLaw.USL).warnings())
        .anyMatch(warning -> warning.contains("beyond the highest load measured (36)"))
        .anyMatch(warning -> warning.contains("Only 3 different loads"));
    assertThat(ScalabilityAnalysis.of(rising, ScalabilityLaw.LINEAR).warnings())
        .anyMatch(warning -> warning.contains("No peak was measured"));
  }

  @Test
  @Tag("long")
  void intervalsContainTheTrueValues() {
    int covered = 0;
    for (int seed = 0; seed < 100; seed++) {
      List<LoadPoint> points = curve(0.05, 0.002, 400, 0.03, new Random(seed));
      Interval alpha =
          ScalabilityAnalysis.of(points, ScalabilityLaw.USL).interval(ScalabilityFit::alpha);
      covered += alpha.low() <= 0.05 && 0.05 <= alpha.high() ? 1 : 0;
    }

    assertThat(covered).isBetween(86, 100);
  }

  @Test
  void rejectsTooFewLoads() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ScalabilityAnalysis.of(SPEC.subList(0, 2)))
        .withMessageContaining("loads=2");
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            ScalabilityAnalysis.of(
                List.of(new LoadPoint(1, 0), new LoadPoint(2, 0), new LoadPoint(3, 0))));
    assertThatIllegalArgumentException().isThrownBy(() -> new LoadPoint(0, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> new LoadPoint(1, -1));
  }

  @Test
  void choosesANonlinearLawForFourPointsOnACurve() {
    List<LoadPoint> points =
        List.of(
            new LoadPoint(1, 1_000),
            new LoadPoint(8, 6_300),
            new LoadPoint(32, 10_950),
            new LoadPoint(128, 6_075));

    ScalabilityAnalysis analysis = ScalabilityAnalysis.of(points);

    assertThat(analysis.best().law()).isEqualTo(ScalabilityLaw.USL);
    assertThat(analysis.typicalError().fraction()).isLessThan(0.05);
    assertThat(analysis.rSquared()).isGreaterThan(0.99);
  }

  @Test
  void saysThatThreeMeasurementsAllowNoInterval() {
    ScalabilityAnalysis analysis = ScalabilityAnalysis.of(SPEC.subList(0, 3));

    assertThat(analysis.hasIntervals()).isFalse();
    assertThat(analysis.interval(ScalabilityFit::alpha).high()).isInfinite();
    assertThat(analysis.warnings()).anyMatch(warning -> warning.contains("allow no intervals"));
  }

  @Test
  void warnsIfNoLawDescribesTheMeasurements() {
    List<LoadPoint> twoSystems = new ArrayList<>(SPEC);
    SPEC.forEach(point -> twoSystems.add(new LoadPoint(point.load(), point.throughput() / 10)));

    assertThat(ScalabilityAnalysis.of(twoSystems).warnings())
        .anyMatch(warning -> warning.contains("does not describe"));
  }

  @Test
  void keepsContentionAtMostOneForASeriesThatOnlyFalls() {
    List<LoadPoint> falling =
        List.of(
            new LoadPoint(1, 100),
            new LoadPoint(2, 60),
            new LoadPoint(4, 50),
            new LoadPoint(8, 45));

    ScalabilityFit fit = ScalabilityAnalysis.of(falling, ScalabilityLaw.USL).best();

    assertThat(fit.alpha()).isEqualTo(1);
    assertThat(fit.peakLoad()).hasValue(1);
  }

  /** Fails if the intervals come from resampled residuals: about 60% with five loads. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1 4 16 64 128            | 0.03 | 0.001   | 0.03 | 0",
        "1 8 32 128               | 0.03 | 0.001   | 0.03 | 0",
        "1 2 4 8 16 32 64 128     | 0.03 | 0.001   | 0.15 | 0",
        "1 2 4 8 16 32 64 128     | 0.03 | 0.001   | 0    | 150",
        "20 40 60 80 100          | 0.03 | 0.001   | 0.03 | 0",
        "1 2 4 8 16 32            | 0.1  | 0       | 0.03 | 0",
        "1 2 3 4 5 6              | 0.01 | 0.00005 | 0.02 | 0"
      })
  @Tag("long")
  void intervalsHoldInAtLeastNinetyPercentOfSimulatedTests(
      String loads, double alpha, double beta, double relativeNoise, double absoluteNoise) {
    ScalabilityFit truth = new ScalabilityFit(ScalabilityLaw.USL, alpha, beta, 1_000, 0, 0);
    List<ToDoubleFunction<ScalabilityFit>> figures =
        List.of(
            ScalabilityFit::alpha,
            ScalabilityFit::beta,
            ScalabilityFit::gamma,
            fit -> fit.throughput(31),
            fit -> fit.throughput(200));
    int tests = Tier.select(20, 200, 2_000);
    int[] covered = new int[figures.size()];
    Random random = new Random(1);

    for (int test = 0; test < tests; test++) {
      List<LoadPoint> points = new ArrayList<>();
      for (String load : loads.split(" ", -1)) {
        double exact = truth.throughput(Double.parseDouble(load));
        double noise = (relativeNoise * exact + absoluteNoise) * random.nextGaussian();
        points.add(new LoadPoint(Double.parseDouble(load), exact + noise));
      }
      ScalabilityAnalysis analysis = ScalabilityAnalysis.of(points);
      for (int i = 0; i < covered.length; i++) {
        Interval interval = analysis.interval(figures.get(i));
        double wanted = figures.get(i).applyAsDouble(truth);
        covered[i] += interval.low() <= wanted && wanted <= interval.high() ? 1 : 0;
      }
    }

    // Twenty tests are too few to tell 90% from 95%.
    int min = tests < 100 ? tests * 8 / 10 : tests * 9 / 10;
    assertThat(Arrays.stream(covered).min().orElseThrow())
        .as("seed 1: %s of %s", Arrays.toString(covered), tests)
        .isGreaterThanOrEqualTo(min);
  }

  @Test
  void intervalsAreNarrowForManyPreciseMeasurements() {
    Interval alpha =
        ScalabilityAnalysis.of(curve(0.05, 0.002, 400, 0.01, new Random(1)))
            .interval(ScalabilityFit::alpha);

    assertThat(alpha.low()).isBetween(0.04, 0.05);
    assertThat(alpha.high()).isBetween(0.05, 0.06);
  }

  private static ScalabilityLaw best(List<LoadPoint> points) {
    return ScalabilityAnalysis.of(points).best().law();
  }

  private static List<LoadPoint> curve(
      double alpha, double beta, double gamma, double noise, Random random) {
    List<LoadPoint> points = new ArrayList<>();
    for (int load = 1; load <= 64; load = load < 8 ? load + 1 : load * 5 / 4) {
      double exact = gamma * load / (1 + alpha * (load - 1) + beta * load * (load - 1));
      points.add(new LoadPoint(load, exact * (1 + noise * random.nextGaussian())));
    }
    return points;
  }

  /** With few points AICc prefers a simple law, although the measurements have a peak. */
  @Test
  void warnsIfThroughputFellButTheChosenLawNeverFalls() {
    List<LoadPoint> falling =
        List.of(
            new LoadPoint(10, 1_000),
            new LoadPoint(20, 1_800),
            new LoadPoint(40, 2_000),
            new LoadPoint(80, 1_500));

    assertThat(ScalabilityAnalysis.of(falling, ScalabilityLaw.LINEAR).warnings())
        .anyMatch(warning -> warning.contains("fell after load 40"))
        .noneMatch(warning -> warning.contains("No peak was measured"));
  }
}
