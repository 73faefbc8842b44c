package io.ashlar.capacity.scalability;

import java.util.Arrays;
import java.util.List;

/**
 * Fits the scalability laws by bounded least squares.
 *
 * <p>The Levenberg-Marquardt method, in which a coefficient at its bound stays there as long as the
 * error pushes it outward. The bounds matter: without them noise makes beta negative, and the curve
 * promises throughput that grows faster than load. Alpha is a share, so it is at most 1.
 *
 * <p>The throughput at load 1 is fitted like the other coefficients. Dividing all measurements by
 * the first one instead would spread its error over the whole curve.
 */
final class LeastSquares {
  private static final int MAX_STEPS = 200;
  private static final double PRECISE = 1e-15;

  /** Enough for a sample of which only percentiles are used. */
  private static final double ROUGH = 1e-5;

  /** Starts of alpha; the best of the fits counts. */
  private static final double[] ALPHAS = {0.001, 0.05, 0.5};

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

  /** {@return alpha, beta and gamma} */
  double[] fit() {
    double[] best = start(0, 0);
    if (law == ScalabilityLaw.LINEAR) {
      return best;
    }
    double maxLoad = Arrays.stream(loads).max().orElse(1);
    for (double alpha : ALPHAS) {
      double beta = law == ScalabilityLaw.USL ? 0.1 / (maxLoad * maxLoad) : 0;
      double[] fitted = descend(start(alpha, beta), PRECISE);
      best = squares(fitted) < squares(best) ? fitted : best;
    }
    return best;
  }

  /** Fits again, with less precision, from coefficients that are close. */
  double[] refit(double[] near) {
    return law == ScalabilityLaw.LINEAR ? start(0, 0) : descend(start(near[0], near[1]), ROUGH);
  }

  static double capacity(double load, double alpha, double beta) {
    return load / (1 + alpha * (load - 1) + beta * load * (load - 1));
  }

  double squares(double[] c) {
    double sum = 0;
    for (int i = 0; i < loads.length; i++) {
      double residual = (measured[i] - c[2] * capacity(loads[i], c[0], c[1])) / scales[i];
      sum += residual * residual;
    }
    return sum;
  }

  /** {@return the coefficients with the best gamma for a given shape of the curve} */
  private double[] start(double alpha, double beta) {
    double product = 0;
    double square = 0;
    for (int i = 0; i < loads.length; i++) {
      double capacity = capacity(loads[i], alpha, beta) / scales[i];
      product += measured[i] / scales[i] * capacity;
      square += capacity * capacity;
    }
    return new double[] {alpha, beta, Math.max(0, product / square)};
  }

  private double[] descend(double[] start, double tolerance) {
    double[] current = start;
    double error = squares(current);
    double damping = 1e-3;
    for (int step = 0; step < MAX_STEPS && damping < 1e12; step++) {
      double[] moved = move(system(current), current, damping);
      double next = squares(moved);
      if (!(next <= error)) {
        damping *= 10;
        continue;
      }
      boolean isDone = error - next <= tolerance * error && damping < 1e-4;
      current = moved;
      error = next;
      damping = Math.max(damping / 10, 1e-12);
      if (isDone) {
        break;
      }
    }
    return current;
  }

  /** {@return the normal equations: three rows of the matrix, and the gradient as fourth column} */
  private double[][] system(double[] c) {
    double[][] system = new double[3][4];
    double[] slope = new double[3];
    for (int point = 0; point < loads.length; point++) {
      double load = loads[point];
      double below = 1 + c[0] * (load - 1) + c[1] * load * (load - 1);
      slope[2] = load / below / scales[point];
      double predicted = c[2] * slope[2];
      slope[0] = -predicted * (load - 1) / below;
      slope[1] = slope[0] * load;
      double residual = measured[point] / scales[point] - predicted;
      for (int i = 0; i < 3; i++) {
        for (int j = 0; j < 3; j++) {
          system[i][j] += slope[i] * slope[j];
        }
        system[i][3] += slope[i] * residual;
      }
    }
    return system;
  }

  private double[] move(double[][] system, double[] current, double damping) {
    boolean[] isFree = {
      system[0][3] > 0 ? current[0] < 1 : current[0] > 0,
      law == ScalabilityLaw.USL && (current[1] > 0 || system[1][3] > 0),
      true
    };
    for (int i = 0; i < 3; i++) {
      double diagonal = isFree[i] ? system[i][i] * (1 + damping) + 1e-300 : 1;
      for (int j = 0; j < 4; j++) {
        system[i][j] = isFree[i] && (j == 3 || isFree[j]) ? system[i][j] : 0;
      }
      system[i][i] = diagonal;
    }
    double[] step = solve(system);
    // Gamma follows from the shape, which also corrects a step that a bound has cut short.
    return start(Math.max(0, Math.min(1, current[0] + step[0])), Math.max(0, current[1] + step[1]));
  }

  /** Solves three equations by elimination; the matrix is positive definite. */
  private static double[] solve(double[][] rows) {
    for (int i = 0; i < 3; i++) {
      for (int k = i + 1; k < 3; k++) {
        double factor = rows[k][i] / rows[i][i];
        for (int j = i; j < 4; j++) {
          rows[k][j] -= factor * rows[i][j];
        }
      }
    }
    double[] solution = new double[3];
    for (int i = 2; i >= 0; i--) {
      double sum = rows[i][3];
      for (int j = i + 1; j < 3; j++) {
        sum -= rows[i][j] * solution[j];
      }
      solution[i] = sum / rows[i][i];
    }
    return solution;
  }
}
