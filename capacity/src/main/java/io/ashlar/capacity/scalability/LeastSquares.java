package io.ashlar.capacity.scalability;

import java.util.Arrays;
import java.util.List;

/**
 * Fits the scalability laws by bounded least squares.
 *
 * <p>This class uses the Levenberg-Marquardt method. A coefficient that has reached its bound stays
 * there as long as the gradient points beyond the bound. Without the bounds, noise could make beta
 * negative, and the curve would predict throughput that grows faster than the load. Alpha is a
 * fraction, so it is at most 1.
 *
 * <p>The throughput at load 1 is fitted like the other coefficients. Dividing all measurements by
 * the first one instead would spread its error over the whole curve.
 */
final class LeastSquares {
  private static final int MAX_STEPS = 200;
  private static final double FIT_TOLERANCE = 1e-15;

  /** The tolerance for refits, which only contribute to percentiles. */
  private static final double REFIT_TOLERANCE = 1e-5;

  /** Initial guesses for alpha. We fit from each and keep the best result. */
  private static final double[] INITIAL_ALPHAS = {0.001, 0.05, 0.5};

  /** The initial guess for beta, multiplied by the square of the highest load. */
  private static final double INITIAL_COHERENCY_COST = 0.1;

  private static final double INITIAL_DAMPING = 1e-3;
  private static final double MIN_DAMPING = 1e-12;
  private static final double MAX_DAMPING = 1e12;

  /** Damping shortens steps. It grows by this factor after a bad step, and otherwise shrinks. */
  private static final double DAMPING_FACTOR = 10;

  /** Above this damping, a small improvement may mean a short step rather than convergence. */
  private static final double CONVERGED_DAMPING = 1e-4;

  /** Prevents a division by zero when a coefficient has no effect on the error. */
  private static final double MIN_DIAGONAL = 1e-300;

  // The rows and columns of the normal equations.
  private static final int ALPHA = 0;
  private static final int BETA = 1;
  private static final int GAMMA = 2;
  private static final int UNKNOWNS = 3;
  private static final int GRADIENT_COLUMN = UNKNOWNS;

  /** The coefficients of a curve, as defined by {@link ScalabilityFit}. */
  record Coefficients(double alpha, double beta, double gamma) {}

  private final ScalabilityLaw law;
  private final double[] loads;
  private final double[] measured;

  /** The size of each measurement's error, relative to those of the others. */
  private final double[] scales;

  LeastSquares(ScalabilityLaw law, double[] loads, double[] measured, double[] scales) {
    this.law = law;
    this.loads = loads;
    this.measured = measured;
    this.scales = scales;
  }

  /** {@return the problem in which all measurements have errors of the same size} */
  static LeastSquares unweighted(ScalabilityLaw law, List<LoadPoint> points) {
    return new LeastSquares(
        law,
        points.stream().mapToDouble(LoadPoint::load).toArray(),
        points.stream().mapToDouble(LoadPoint::throughput).toArray(),
        points.stream().mapToDouble(point -> 1).toArray());
  }

  /** {@return the coefficients with the smallest sum of squared residuals} */
  Coefficients fit() {
    Coefficients best = withOptimalGamma(/* alpha= */ 0, /* beta= */ 0);
    if (law == ScalabilityLaw.LINEAR) {
      return best;
    }
    double maxLoad = Arrays.stream(loads).max().orElse(1);
    for (double alpha : INITIAL_ALPHAS) {
      double beta = law == ScalabilityLaw.USL ? INITIAL_COHERENCY_COST / (maxLoad * maxLoad) : 0;
      Coefficients fitted = descend(withOptimalGamma(alpha, beta), FIT_TOLERANCE);
      best = sumOfSquaredResiduals(fitted) < sumOfSquaredResiduals(best) ? fitted : best;
    }
    return best;
  }

  /** Fits again, with less precision, from coefficients that are close. */
  Coefficients refit(Coefficients near) {
    return law == ScalabilityLaw.LINEAR
        ? withOptimalGamma(/* alpha= */ 0, /* beta= */ 0)
        : descend(withOptimalGamma(near.alpha(), near.beta()), REFIT_TOLERANCE);
  }

  /** {@return the throughput at a load, relative to the throughput at load 1} */
  static double capacity(double load, double alpha, double beta) {
    return load / (1 + alpha * (load - 1) + beta * load * (load - 1));
  }

  double sumOfSquaredResiduals(Coefficients curve) {
    double sum = 0;
    for (int i = 0; i < loads.length; i++) {
      double residual =
          (measured[i] - curve.gamma() * capacity(loads[i], curve.alpha(), curve.beta()))
              / scales[i];
      sum += residual * residual;
    }
    return sum;
  }

  /** {@return the coefficients with the best gamma for a given shape of the curve} */
  private Coefficients withOptimalGamma(double alpha, double beta) {
    double product = 0;
    double square = 0;
    for (int i = 0; i < loads.length; i++) {
      double capacity = capacity(loads[i], alpha, beta) / scales[i];
      product += measured[i] / scales[i] * capacity;
      square += capacity * capacity;
    }
    return new Coefficients(alpha, beta, Math.max(0, product / square));
  }

  private Coefficients descend(Coefficients start, double tolerance) {
    Coefficients current = start;
    double error = sumOfSquaredResiduals(current);
    double damping = INITIAL_DAMPING;
    for (int step = 0; step < MAX_STEPS && damping < MAX_DAMPING; step++) {
      Coefficients moved = move(normalEquations(current), current, damping);
      double movedError = sumOfSquaredResiduals(moved);
      if (!(movedError <= error)) { // Also rejects NaN.
        damping *= DAMPING_FACTOR;
        continue;
      }
      boolean isDone = error - movedError <= tolerance * error && damping < CONVERGED_DAMPING;
      current = moved;
      error = movedError;
      damping = Math.max(damping / DAMPING_FACTOR, MIN_DAMPING);
      if (isDone) {
        break;
      }
    }
    return current;
  }

  /** {@return the normal equations: three rows of the matrix, and the gradient as fourth column} */
  private double[][] normalEquations(Coefficients curve) {
    double[][] equations = new double[UNKNOWNS][UNKNOWNS + 1];
    double[] slope = new double[UNKNOWNS];
    for (int point = 0; point < loads.length; point++) {
      double load = loads[point];
      double denominator = 1 + curve.alpha() * (load - 1) + curve.beta() * load * (load - 1);
      slope[GAMMA] = load / denominator / scales[point];
      double predicted = curve.gamma() * slope[GAMMA];
      slope[ALPHA] = -predicted * (load - 1) / denominator;
      slope[BETA] = slope[ALPHA] * load;
      double residual = measured[point] / scales[point] - predicted;
      for (int i = 0; i < UNKNOWNS; i++) {
        for (int j = 0; j < UNKNOWNS; j++) {
          equations[i][j] += slope[i] * slope[j];
        }
        equations[i][GRADIENT_COLUMN] += slope[i] * residual;
      }
    }
    return equations;
  }

  /** Returns the coefficients after one damped step. Overwrites the equations. */
  private Coefficients move(double[][] equations, Coefficients current, double damping) {
    // Alpha and beta may move unless the gradient pushes them past a bound. Gamma always may.
    boolean[] isFree = {
      equations[ALPHA][GRADIENT_COLUMN] > 0 ? current.alpha() < 1 : current.alpha() > 0,
      law == ScalabilityLaw.USL && (current.beta() > 0 || equations[BETA][GRADIENT_COLUMN] > 0),
      true
    };
    for (int i = 0; i < UNKNOWNS; i++) {
      double diagonal = isFree[i] ? equations[i][i] * (1 + damping) + MIN_DIAGONAL : 1;
      for (int j = 0; j <= GRADIENT_COLUMN; j++) {
        equations[i][j] = isFree[i] && (j == GRADIENT_COLUMN || isFree[j]) ? equations[i][j] : 0;
      }
      equations[i][i] = diagonal;
    }
    double[] step = solve(equations);
    // Gamma is recomputed from the new alpha and beta instead of being stepped. It is therefore
    // optimal even if a bound has shortened the step of alpha or beta.
    return withOptimalGamma(
        Math.clamp(current.alpha() + step[ALPHA], 0, 1), Math.max(0, current.beta() + step[BETA]));
  }

  /** Solves three equations by elimination; the matrix is positive definite. */
  private static double[] solve(double[][] rows) {
    for (int i = 0; i < UNKNOWNS; i++) {
      for (int k = i + 1; k < UNKNOWNS; k++) {
        double factor = rows[k][i] / rows[i][i];
        for (int j = i; j <= GRADIENT_COLUMN; j++) {
          rows[k][j] -= factor * rows[i][j];
        }
      }
    }
    double[] solution = new double[UNKNOWNS];
    for (int i = UNKNOWNS - 1; i >= 0; i--) {
      double sum = rows[i][GRADIENT_COLUMN];
      for (int j = i + 1; j < UNKNOWNS; j++) {
        sum -= rows[i][j] * solution[j];
      }
      solution[i] = sum / rows[i][i];
    }
    return solution;
  }
}
