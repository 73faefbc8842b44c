package io.ashlar.benchmarks.suites.shop;

import io.ashlar.benchmarks.harness.MeasurementException;
import java.io.IOException;
import java.time.Duration;

/** Finds the highest rate at which 99 % of the requests succeed within a time. Not thread-safe. */
public final class Ladder {
  private static final double FACTOR = 1.15;
  private static final int MAX_STEPS = 30;

  /** Runs a load at one rate. */
  public interface Step {
    Lines.Result run(double perSecond) throws IOException, InterruptedException;
  }

  private final double maxMillis;
  private final Step step;
  private double rate;

  public Ladder(double firstRate, double maxMillis, Step step) {
    this.rate = firstRate;
    this.maxMillis = maxMillis;
    this.step = step;
  }

  /** Keeps the load near the limit, which rises while the JIT compiler works. */
  public void warmUp(Duration time) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    while (System.nanoTime() - begin < time.toNanos()) {
      Lines.Result result = step.run(rate);
      rate = holds(result) ? rate * FACTOR * FACTOR : Math.max(rate / 2, result.perSecond());
    }
  }

  /** Moves from the previous result until the outcome changes, and returns the achieved rate. */
  public double climb() throws IOException, InterruptedException {
    double best = 0;
    boolean hasFailed = false;
    for (int steps = 0; steps < MAX_STEPS; steps++) {
      Lines.Result result = step.run(rate);
      if (holds(result)) {
        best = result.perSecond();
      } else {
        hasFailed = true;
        rate /= FACTOR;
      }
      if (hasFailed && best > 0) {
        return best;
      }
      rate *= hasFailed ? 1 : FACTOR;
    }
    throw new MeasurementException(
        "no limit for a p99 of " + maxMillis + " ms near " + rate + "/s");
  }

  private boolean holds(Lines.Result result) {
    return result.millis(99) <= maxMillis;
  }
}
