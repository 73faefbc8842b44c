package io.ashlar.capacity.scalability;

import io.ashlar.capacity.Percent;
import io.ashlar.capacity.internal.NumberFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Fits three laws to a load test and chooses between them by the corrected Akaike information
 * criterion (AICc), which prefers the simpler law unless the measurements clearly favor the other.
 * With few measurements AICc penalizes additional coefficients too heavily, so a law is excluded if
 * it fits much worse than another one.
 *
 * <p>Intervals come from simulated repetitions of the test with a fixed seed, so the same
 * measurements give the same intervals. Unless the caller chooses a law, the intervals are based on
 * the Universal Scalability Law, which includes the other two: the choice of a simpler law is
 * itself uncertain. The intervals account for independent measurement noise, but are not valid for
 * a system that follows none of the laws. Immutable.
 */
public final class ScalabilityAnalysis {
  private static final int MIN_LOADS = 3;

  /** A smaller throughput counts as none, because its squares would lose all digits. */
  private static final double MIN_THROUGHPUT = 1e-15;

  /** A law is eligible if its typical error is at most twice the smallest one, plus this. */
  private static final double TOLERANCE = 0.03;

  /** A typical error above this is more than the noise of a load test. */
  private static final double MAX_ERROR = 0.15;

  private final List<LoadPoint> points;
  private final List<ScalabilityFit> fits;
  private final ScalabilityFit best;

  /** The plausible curves for each kind of errors; empty if the data allow no interval. */
  private final List<List<ScalabilityFit>> samples = new ArrayList<>();

  private ScalabilityAnalysis(
      List<LoadPoint> points,
      List<ScalabilityFit> fits,
      ScalabilityFit best,
      ScalabilityFit general) {
    this.points = points;
    this.fits = fits;
    this.best = best;
    if (points.size() > general.law().parameters()) {
      for (BootstrapSampler.Errors errors : BootstrapSampler.Errors.values()) {
        samples.add(BootstrapSampler.sample(general, points, errors));
      }
    }
  }

  /**
   * Fits all laws and chooses the best.
   *
   * @param measurements at least three different loads
   * @return the analysis
   * @throws IllegalArgumentException if there are fewer loads, or no throughput at all
   */
  public static ScalabilityAnalysis of(List<LoadPoint> measurements) {
    List<LoadPoint> points = checked(measurements);
    List<ScalabilityFit> fits = new ArrayList<>();
    for (ScalabilityLaw law : ScalabilityLaw.values()) {
      fits.add(ScalabilityFit.of(law, points));
    }
    double smallest =
        fits.stream().mapToDouble(fit -> typicalError(fit, points)).min().orElseThrow();
    ScalabilityFit best =
        fits.stream()
            .filter(fit -> !(typicalError(fit, points) > 2 * smallest + TOLERANCE))
            .min(Comparator.comparingDouble(ScalabilityFit::aicc))
            .orElseThrow();
    return new ScalabilityAnalysis(points, List.copyOf(fits), best, fits.getLast());
  }

  /**
   * Fits the given law, even if another one fits better.
   *
   * @param measurements at least three different loads
   * @param law the law
   * @return the analysis, with that law as {@link #best}
   * @throws IllegalArgumentException if there are fewer loads, or no throughput at all
   */
  public static ScalabilityAnalysis of(List<LoadPoint> measurements, ScalabilityLaw law) {
    List<LoadPoint> points = checked(measurements);
    ScalabilityFit fit = ScalabilityFit.of(law, points);
    return new ScalabilityAnalysis(points, List.of(fit), fit, fit);
  }

  /** {@return the measurements, sorted by load} */
  public List<LoadPoint> points() {
    return points;
  }

  /** {@return the fit of each law, the simplest first} */
  public List<ScalabilityFit> fits() {
    return fits;
  }

  /** {@return the fit with the lowest AICc among those that describe the measurements} */
  public ScalabilityFit best() {
    return best;
  }

  /** {@return the share of the measurements' variance that the best fit explains, at most 1} */
  public double rSquared() {
    double mean = points.stream().mapToDouble(LoadPoint::throughput).average().orElseThrow();
    double variance =
        points.stream().mapToDouble(point -> Math.pow(point.throughput() - mean, 2)).sum();
    return variance == 0 ? 0 : 1 - best.squaredError() / variance;
  }

  /** {@return the root mean square of the best fit's errors, relative to the fitted throughput} */
  public Percent typicalError() {
    return new Percent(typicalError(best, points));
  }

  /** {@return whether there are more measurements than coefficients, as intervals require} */
  public boolean hasIntervals() {
    return !samples.isEmpty();
  }

  /**
   * Returns the 95% confidence interval of a quantity that is derived from the fit.
   *
   * @param figure for example {@code ScalabilityFit::alpha}, or {@code fit -> fit.throughput(200)}
   *     for a prediction. It also receives fits without a peak or a limit, for which it should
   *     return infinity. It must not return NaN.
   * @return the interval; infinite at both ends unless {@link #hasIntervals}
   */
  public Interval interval(ToDoubleFunction<ScalabilityFit> figure) {
    if (!hasIntervals()) {
      return new Interval(Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
    }
    double low = figure.applyAsDouble(best);
    double high = low;
    for (List<ScalabilityFit> curves : samples) {
      double[] values = curves.stream().mapToDouble(figure).sorted().toArray();
      // A 95% interval leaves out 2.5%, or 1/40, of the samples at each end.
      int tail = values.length / 40 - 1;
      low = Math.min(low, values[tail]);
      high = Math.max(high, values[values.length - 1 - tail]);
    }
    return new Interval(low, high);
  }

  /** {@return warnings about the reliability of the fit; empty if there are none} */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (typicalError(best, points) > MAX_ERROR) {
      warnings.add(
          ("The law does not describe the measurements: it typically misses them by %s %%. Check that"
                  + " they are of one system in a steady state.")
              .formatted(NumberFormatter.rounded(100 * typicalError(best, points), 2)));
    }
    if (!hasIntervals()) {
      warnings.add(
          "The data allow no intervals: three coefficients need at least four measurements.");
    }
    if (points.get(0).load() > 2) {
      warnings.add(
          "The lowest load is %s, so the throughput at load 1 and the contention are extrapolated."
              .formatted(NumberFormatter.number(points.get(0).load())));
    }
    double measured = points.getLast().load();
    best.peakLoad()
        .ifPresent(peak -> {
          if (peak > measured) {
            warnings.add(
                "The peak at "
                    + NumberFormatter.number(peak)
                    + " lies beyond the highest load"
                    + " measured ("
                    + NumberFormatter.number(measured)
                    + "): it is extrapolated. Measure there before you rely on it.");
          }
        });
    if (best.peakLoad().isEmpty()) {
      LoadPoint highest =
          points.stream().max(Comparator.comparingDouble(LoadPoint::throughput)).orElseThrow();
      warnings.add(
          highest.load() < measured
              ? "Measured throughput fell after load "
                  + NumberFormatter.number(highest.load())
                  + ", but the chosen law never falls. Do not use it beyond that load."
              : "No peak was measured. Throughput beyond load "
                  + NumberFormatter.number(measured)
                  + " is extrapolated.");
    }
    long loads = points.stream().mapToDouble(LoadPoint::load).distinct().count();
    if (loads < 6) {
      warnings.add(
          "Only " + loads + " different loads were measured; six or more tell the laws apart.");
    }
    return warnings;
  }

  private static List<LoadPoint> checked(List<LoadPoint> measurements) {
    List<LoadPoint> points =
        measurements.stream().sorted(Comparator.comparingDouble(LoadPoint::load)).toList();
    long loads = points.stream().mapToDouble(LoadPoint::load).distinct().count();
    if (loads < MIN_LOADS) {
      throw new IllegalArgumentException(
          "loads=" + loads + ", at least " + MIN_LOADS + " different ones are needed");
    }
    if (points.stream().allMatch(point -> point.throughput() < MIN_THROUGHPUT)) {
      throw new IllegalArgumentException("throughput=0 at every load, nothing to fit");
    }
    return points;
  }

  private static double typicalError(ScalabilityFit fit, List<LoadPoint> points) {
    double sum = 0;
    for (LoadPoint point : points) {
      sum += Math.pow(point.throughput() / fit.throughput(point.load()) - 1, 2);
    }
    return Math.sqrt(sum / points.size());
  }
}
