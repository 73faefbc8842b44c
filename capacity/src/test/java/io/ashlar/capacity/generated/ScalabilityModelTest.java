package io.ashlar.capacity.generated;

import static io.ashlar.capacity.generated.Oracles.assertClose;
import static io.ashlar.capacity.generated.Oracles.magnitude;
import static io.ashlar.capacity.generated.Oracles.oneOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.scalability.Interval;
import io.ashlar.capacity.scalability.LoadPoint;
import io.ashlar.capacity.scalability.ScalabilityAnalysis;
import io.ashlar.capacity.scalability.ScalabilityFit;
import io.ashlar.capacity.scalability.ScalabilityLaw;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;

/** Compares fits with the curves that produced them, with a grid search and with Student's t. */
@Tag("generated")
class ScalabilityModelTest {
  private static final List<ScalabilityLaw> LAWS = List.of(ScalabilityLaw.values());

  @Seeds(value = 20, quick = 3)
  void figuresOfAFitFollowFromItsCurve(SeededRandom random) {
    for (int i = 0; i < 200; i++) {
      ScalabilityLaw law = oneOf(random, LAWS);
      double alpha =
          oneOf(random, List.of(0.0, 1.0, magnitude(random, 1e-4, 1), random.nextDouble()));
      double beta = random.nextInt(3) == 0 ? 0 : magnitude(random, 1e-8, 3);
      double gamma = magnitude(random, 0.01, 1e7);
      double squares = gamma * gamma * magnitude(random, 1e-9, 10);
      int n = random.nextInt(1, 12);
      ScalabilityFit fit = new ScalabilityFit(law, alpha, beta, gamma, squares, n);
      double load = magnitude(random, 1, 1e5);

      assertClose(fit.throughput(load), gamma * shape(load, alpha, beta));
      assertThat(fit.peakLoad().isPresent()).isEqualTo(beta > 0);
      double peak = fit.peakLoad().orElse(Double.POSITIVE_INFINITY);
      if (beta > 0) {
        double highest = fit.throughput(peak) * (1 + 1e-14);
        assertThat(fit.throughput(peak * 1.0001)).isLessThan(highest);
        assertThat(fit.throughput(Math.max(1, peak / 1.0001))).isLessThan(highest);
      }
      assertThat(fit.limit().isPresent()).isEqualTo(alpha > 0);
      fit.limit().ifPresent(limit -> assertClose(limit, gamma * shape(1e18, alpha, 0)));
      assertThat(fit.knee().isPresent()).isEqualTo(alpha > 0 && 1 / alpha < peak);
      fit.knee().ifPresent(knee -> assertClose(knee * gamma, fit.limit().orElseThrow()));
      int k = LAWS.indexOf(law) + 1;
      if (n > k + 1) {
        assertClose(fit.aicc(), n * Math.log(squares / n) + 2.0 * k * n / (n - k - 1), 0, 1e-9);
      } else {
        assertThat(fit.aicc()).isEqualTo(Double.POSITIVE_INFINITY);
      }
    }
  }

  @Seeds(value = 10, quick = 2)
  void recoversTheLawOfAnExactCurve(SeededRandom random) {
    for (ScalabilityLaw law : LAWS) {
      double alpha = law == ScalabilityLaw.LINEAR ? 0 : magnitude(random, 0.005, 0.8);
      double beta = law == ScalabilityLaw.USL ? magnitude(random, 1e-4, 0.01) : 0;
      double gamma = magnitude(random, 0.01, 1e8);
      List<LoadPoint> points = new ArrayList<>();
      for (int load = 1; load <= 128; load *= 2) {
        points.add(new LoadPoint(load, gamma * shape(load, alpha, beta)));
      }

      ScalabilityFit fit = ScalabilityAnalysis.of(points).best();

      assertThat(fit.law().title()).isEqualTo(law.title());
      assertClose(fit.alpha(), alpha, 1e-6, 0);
      assertClose(fit.beta(), beta, 1e-6, 0);
      assertClose(fit.gamma(), gamma, 1e-6, 0);
    }
  }

  @Seeds(value = 5, quick = 1)
  void noisyFitsAreOptimalAndDescribedTruthfully(SeededRandom random) {
    Set<String> warned = new TreeSet<>();
    for (int i = 0; i < 40 || warned.size() < 7; i++) {
      assertThat(i).as("cases until every warning occurs; so far %s", warned).isLessThan(2_000);
      List<LoadPoint> points = loadTest(random);
      List<LoadPoint> shuffled = new ArrayList<>(points);
      Collections.shuffle(shuffled, new Random(random.nextLong()));
      boolean isChosen = random.nextBoolean();
      ScalabilityLaw law = isChosen ? oneOf(random, LAWS) : ScalabilityLaw.USL;

      ScalabilityAnalysis analysis =
          isChosen ? ScalabilityAnalysis.of(shuffled, law) : ScalabilityAnalysis.of(shuffled);

      assertThat(analysis.points()).containsExactlyInAnyOrderElementsOf(points);
      assertThat(analysis.points())
          .isSortedAccordingTo(Comparator.comparingDouble(LoadPoint::load));
      assertThat(analysis.fits().stream().map(ScalabilityFit::law).toList())
          .isEqualTo(isChosen ? List.of(law) : LAWS);
      analysis.fits().forEach(fit -> assertOptimal(fit, points));
      assertBestIsChosen(analysis);
      assertThat(analysis.hasIntervals()).isEqualTo(points.size() > LAWS.indexOf(law) + 1);
      assertIntervalHoldsTheSamples(analysis, law);
      warned.addAll(assertWarnings(analysis));
    }
  }

  @Seeds(value = 10, quick = 2)
  void intervalsOfALineAreStudents(SeededRandom random) {
    Map<Integer, Double> quantiles = Map.of(4, 3.182, 6, 2.571, 11, 2.228, 21, 2.086);
    for (int n : new TreeSet<>(quantiles.keySet())) {
      boolean isRelative = random.nextBoolean();
      List<LoadPoint> points = new ArrayList<>();
      for (int load = 1; load <= n; load++) {
        points.add(
            new LoadPoint(load, 100.0 * load + random.nextGaussian() * (isRelative ? load : 1)));
      }
      double low = Double.POSITIVE_INFINITY;
      double high = 0;
      // Errors of one size weigh each slope by its squared load, and relative ones equally.
      for (int power : List.of(2, 0)) {
        double weights = points.stream().mapToDouble(p -> Math.pow(p.load(), power)).sum();
        double slope =
            points.stream().mapToDouble(p -> Math.pow(p.load(), power - 1) * p.throughput()).sum()
                / weights;
        double squares =
            points.stream()
                .mapToDouble(
                    p -> Math.pow(p.load(), power) * Math.pow(p.throughput() / p.load() - slope, 2))
                .sum();
        double margin = quantiles.getOrDefault(n, 0.0) * Math.sqrt(squares / (n - 1) / weights);
        low = Math.min(low, slope - margin);
        high = Math.max(high, slope + margin);
      }

      Interval interval =
          ScalabilityAnalysis.of(points, ScalabilityLaw.LINEAR).interval(ScalabilityFit::gamma);

      // A percentile of 1,000 samples has an error of its own.
      assertClose(interval.high() - interval.low(), high - low, 0.12, 0);
      assertClose(interval.high() + interval.low(), high + low, 0, 0.2 * (high - low));
    }
  }

  private static List<LoadPoint> loadTest(SeededRandom random) {
    double alpha = random.nextInt(4) == 0 ? 0 : magnitude(random, 0.005, 0.9);
    double beta = random.nextBoolean() ? 0 : magnitude(random, 1e-5, 0.01);
    double gamma = magnitude(random, 0.1, 1e6);
    double noise = magnitude(random, 0.005, 0.3);
    List<LoadPoint> points = new ArrayList<>();
    double load = random.nextInt(1, 5);
    for (int count = random.nextInt(3, 9); count > 0; count--) {
      for (int repeat = random.nextInt(8) == 0 ? 2 : 1; repeat > 0; repeat--) {
        double error = Math.exp(noise * random.nextGaussian());
        points.add(new LoadPoint(load, gamma * shape(load, alpha, beta) * error));
      }
      load = Math.ceil(load * random.nextDouble(1.3, 2.5));
    }
    return points;
  }

  /** No curve on a grid, and none close to the fit, may have a smaller error. */
  private static void assertOptimal(ScalabilityFit fit, List<LoadPoint> points) {
    double scale = points.stream().mapToDouble(p -> p.throughput() * p.throughput()).sum();
    double squares = squares(points, fit.alpha(), fit.beta(), fit.gamma());
    assertClose(fit.squaredError(), squares, 1e-9, 1e-14 * scale);
    assertThat(fit.points()).isEqualTo(points.size());
    List<Double> alphas = new ArrayList<>(List.of(0.0));
    List<Double> betas = new ArrayList<>(List.of(0.0));
    if (fit.law() != ScalabilityLaw.LINEAR) {
      alphas.addAll(List.of(fit.alpha() * 0.99, fit.alpha(), Math.min(1, fit.alpha() * 1.01)));
      alphas.addAll(List.of(0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 0.6, 1.0));
    }
    if (fit.law() == ScalabilityLaw.USL) {
      betas.addAll(List.of(fit.beta() * 0.99, fit.beta(), fit.beta() * 1.01));
      betas.addAll(List.of(1e-6, 1e-5, 1e-4, 1e-3, 0.01, 0.1));
    }
    assertThat(alphas).contains(fit.alpha());
    assertThat(betas).contains(fit.beta());
    double smallest = Double.POSITIVE_INFINITY;
    for (double alpha : alphas) {
      for (double beta : betas) {
        double product = 0;
        double square = 0;
        for (LoadPoint point : points) {
          product += point.throughput() * shape(point.load(), alpha, beta);
          square += Math.pow(shape(point.load(), alpha, beta), 2);
        }
        smallest = Math.min(smallest, squares(points, alpha, beta, product / square));
      }
    }
    assertClose(squares, smallest, 1e-5, 1e-12 * scale);
  }

  private static void assertBestIsChosen(ScalabilityAnalysis analysis) {
    List<LoadPoint> points = analysis.points();
    double smallest =
        analysis.fits().stream().mapToDouble(fit -> error(fit, points)).min().orElseThrow();
    ScalabilityFit expected =
        analysis.fits().stream()
            .filter(fit -> error(fit, points) <= 2 * smallest + 0.03)
            .sorted(Comparator.comparingDouble(ScalabilityFit::aicc))
            .findFirst()
            .orElseThrow();
    assertThat(analysis.best()).isEqualTo(expected);
    assertClose(analysis.typicalError().fraction(), error(expected, points), 1e-9, 1e-12);
    double mean = points.stream().mapToDouble(LoadPoint::throughput).sum() / points.size();
    double variance = points.stream().mapToDouble(p -> Math.pow(p.throughput() - mean, 2)).sum();
    assertClose(analysis.rSquared(), 1 - expected.squaredError() / variance, 1e-9, 1e-9);
  }

  private static void assertIntervalHoldsTheSamples(
      ScalabilityAnalysis analysis, ScalabilityLaw law) {
    List<ScalabilityFit> curves = new ArrayList<>();
    Interval interval =
        analysis.interval(fit -> {
          curves.add(fit);
          return fit.throughput(7);
        });
    if (!analysis.hasIntervals()) {
      assertThat(interval)
          .isEqualTo(new Interval(Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY));
      return;
    }
    assertThat(analysis.best().throughput(7)).isBetween(interval.low(), interval.high());
    assertThat(curves.stream().filter(fit -> fit.law() != law).count()).isLessThanOrEqualTo(1);
    long below = curves.stream().filter(fit -> fit.throughput(7) < interval.low()).count();
    long above = curves.stream().filter(fit -> fit.throughput(7) > interval.high()).count();
    assertThat(Math.max(below, above)).isLessThanOrEqualTo(curves.size() / 40);
  }

  private static List<String> assertWarnings(ScalabilityAnalysis analysis) {
    List<LoadPoint> points = analysis.points();
    double last = points.get(points.size() - 1).load();
    boolean hasPeak = analysis.best().beta() > 0;
    boolean fell =
        Collections.max(points, Comparator.comparingDouble(LoadPoint::throughput)).load() < last;
    Map<String, Boolean> conditions =
        Map.of(
            "The law does not describe",
            analysis.typicalError().fraction() > 0.15,
            "The data allow no intervals",
            !analysis.hasIntervals(),
            "The lowest load",
            points.get(0).load() > 2,
            "The peak at",
            analysis.best().peakLoad().orElse(0) > last,
            "Measured throughput fell",
            !hasPeak && fell,
            "No peak was measured",
            !hasPeak && !fell,
            "Only",
            points.stream().map(LoadPoint::load).distinct().count() < 6);
    List<String> expected =
        conditions.entrySet().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey).toList();
    assertThat(analysis.warnings()).hasSameSizeAs(expected);
    for (String start : expected) {
      assertThat(analysis.warnings()).anyMatch(warning -> warning.startsWith(start));
    }
    return expected;
  }

  private static double shape(double load, double alpha, double beta) {
    return 1 / ((1 - alpha) / load + alpha + beta * (load - 1));
  }

  private static double squares(List<LoadPoint> points, double alpha, double beta, double gamma) {
    return points.stream()
        .mapToDouble(p -> Math.pow(p.throughput() - gamma * shape(p.load(), alpha, beta), 2))
        .sum();
  }

  private static double error(ScalabilityFit fit, List<LoadPoint> points) {
    return Math.sqrt(
        points.stream()
            .mapToDouble(p -> Math.pow(1 - p.throughput() / fit.throughput(p.load()), 2))
            .average()
            .orElseThrow());
  }
}
