package io.ashlar.capacity.scalability;

import io.ashlar.capacity.scalability.LeastSquares.Coefficients;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Samples the curves that are plausible for a load test.
 *
 * <p>Each sample first chooses an error variance that could have produced the residuals, from the
 * inverse chi-squared distribution. It then simulates the test with such errors and fits it. For a
 * linear law the result is Student's t interval, which widens when measurements are few. Resampling
 * the residuals themselves gives intervals that are much too narrow.
 */
final class BootstrapSampler {
  private static final int SAMPLES = 1_000;

  /** An arbitrary fixed seed, so that the same measurements always yield the same samples. */
  private static final long SEED = 20_070_701;

  private static final int REWEIGHTING_ROUNDS = 3;

  /**
   * How the size of a measurement error depends on the load. A few measurements are not enough to
   * tell which kind applies, so both kinds are sampled.
   */
  enum Errors {
    /** The same size at every load. */
    ABSOLUTE,
    /** The same share of the throughput. */
    RELATIVE
  }

  private BootstrapSampler() {}

  /** {@return the samples; there must be more measurements than the law has coefficients} */
  static List<ScalabilityFit> sample(ScalabilityFit fit, List<LoadPoint> points, Errors errors) {
    int count = points.size();
    double[] loads = points.stream().mapToDouble(LoadPoint::load).toArray();
    double[] measured = points.stream().mapToDouble(LoadPoint::throughput).toArray();
    double[] scales = new double[count];
    Arrays.fill(scales, 1);
    LeastSquares problem = new LeastSquares(fit.law(), loads, measured, scales);
    Coefficients center = new Coefficients(fit.alpha(), fit.beta(), fit.gamma());
    // The weights depend on the fit, and the fit on the weights.
    int rounds = errors == Errors.RELATIVE ? REWEIGHTING_ROUNDS : 0;
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < count; i++) {
        scales[i] = center.gamma() * LeastSquares.capacity(loads[i], center.alpha(), center.beta());
      }
      center = problem.fit();
    }
    double squares = problem.sumOfSquaredResiduals(center);
    Random random = new Random(SEED);
    List<ScalabilityFit> samples = new ArrayList<>(SAMPLES);
    for (int sample = 0; sample < SAMPLES; sample++) {
      double chiSquared = 0;
      for (int i = fit.law().parameters(); i < count; i++) {
        double normal = random.nextGaussian();
        chiSquared += normal * normal;
      }
      double deviation = Math.sqrt(squares / chiSquared);
      for (int i = 0; i < count; i++) {
        measured[i] =
            center.gamma() * LeastSquares.capacity(loads[i], center.alpha(), center.beta())
                + deviation * scales[i] * random.nextGaussian();
      }
      Coefficients curve = problem.refit(center);
      samples.add(
          new ScalabilityFit(
              fit.law(), curve.alpha(), curve.beta(), curve.gamma(), /* squaredError= */ 0, count));
    }
    return samples;
  }
}
