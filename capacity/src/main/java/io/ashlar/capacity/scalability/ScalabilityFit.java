package io.ashlar.capacity.scalability;

import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.scalability.LeastSquares.Coefficients;
import java.util.List;
import java.util.OptionalDouble;

/**
 * A scalability law with fitted coefficients: {@code X(N) = gamma N / (1 + alpha (N - 1) + beta N
 * (N - 1))}.
 *
 * @param law the law that was fitted; a fit of Amdahl's has beta 0, and a linear one also alpha 0.
 *     The methods use only the coefficients
 * @param alpha contention: the share of work that is serial, from 0 to 1
 * @param beta coherency: the cost of keeping two workers consistent, not negative
 * @param gamma throughput at load 1
 * @param squaredError sum of the squared residuals
 * @param points number of measurements
 */
public record ScalabilityFit(
    ScalabilityLaw law, double alpha, double beta, double gamma, double squaredError, int points) {

  /**
   * Creates a fit from known coefficients.
   *
   * @param law the law
   * @param alpha contention, from 0 to 1
   * @param beta coherency, not negative
   * @param gamma throughput at load 1, not negative
   * @param squaredError sum of the squared residuals, not negative
   * @param points number of measurements, not negative
   * @throws IllegalArgumentException if a value is out of range
   */
  public ScalabilityFit {
    Checks.between("alpha", alpha, 0, 1);
    Checks.notNegative("beta", beta);
    Checks.notNegative("gamma", gamma);
    Checks.notNegative("squaredError", squaredError);
    Checks.count("points", points, 0, Integer.MAX_VALUE);
  }

  /**
   * {@return the throughput at a load}
   *
   * @param load finite and at least 1
   */
  public double throughput(double load) {
    return gamma * LeastSquares.capacity(Checks.atLeast("load", load, 1), alpha, beta);
  }

  /**
   * {@return the load with the highest throughput: {@code sqrt((1 - alpha) / beta)}; empty if
   * throughput never falls}
   */
  public OptionalDouble peakLoad() {
    return beta > 0
        ? OptionalDouble.of(Math.max(1, Math.sqrt((1 - alpha) / beta)))
        : OptionalDouble.empty();
  }

  /**
   * {@return the throughput that contention alone would allow: {@code gamma / alpha}; empty if
   * there is no contention}
   */
  public OptionalDouble limit() {
    return alpha > 0 ? OptionalDouble.of(gamma / alpha) : OptionalDouble.empty();
  }

  /**
   * {@return the load beyond which more load mostly adds waiting: {@code 1 / alpha}, where the line
   * of perfect scaling meets the limit; empty if there is no contention, or if throughput peaks
   * before}
   */
  public OptionalDouble knee() {
    double knee = Math.max(1, 1 / alpha);
    return alpha > 0 && knee < peakLoad().orElse(Double.POSITIVE_INFINITY)
        ? OptionalDouble.of(knee)
        : OptionalDouble.empty();
  }

  /**
   * {@return Akaike's information criterion, corrected for small samples: the lower, the better the
   * law explains the measurements for its number of coefficients; infinite if there are too few
   * measurements for the law}
   */
  public double aicc() {
    int count = law.parameters();
    int spare = points - count - 1;
    if (spare < 1) {
      return Double.POSITIVE_INFINITY;
    }
    // An exact fit has no error; the floor keeps the logarithm finite and the simplest law ahead.
    double error = Math.max(squaredError / points, 1e-20 * gamma * gamma);
    return points * Math.log(error) + 2.0 * count + 2.0 * count * (count + 1) / spare;
  }

  static ScalabilityFit of(ScalabilityLaw law, List<LoadPoint> points) {
    LeastSquares problem = LeastSquares.unweighted(law, points);
    Coefficients coefficients = problem.fit();
    double squares = problem.sumOfSquaredResiduals(coefficients);
    return new ScalabilityFit(
        law,
        coefficients.alpha(),
        coefficients.beta(),
        coefficients.gamma(),
        squares,
        points.size());
  }
}
