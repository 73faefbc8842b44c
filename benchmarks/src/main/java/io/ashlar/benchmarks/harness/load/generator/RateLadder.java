package io.ashlar.benchmarks.harness.load.generator;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Determines the highest rate that a server can handle: it serves at least 99 % of the due requests
 * without an error, and its 99th percentile stays within a bound. Requests in flight at the end of
 * the window do not count as missing. By Little's law, their number is at most the rate times the
 * latency.
 *
 * <p>The ladder doubles the rate until a step fails, and then halves the gap on a logarithmic scale
 * until it is narrow enough. A failed step is repeated, because otherwise one disturbance on a
 * shared machine would determine the maximum. A step that passes by luck is less likely, and the
 * measured load stays well below the maximum anyway.
 */
final class RateLadder {
  private static final double ACHIEVED = 0.99;
  private static final double HIGHEST_RATE = 1e7;

  /** Runs a load with a given rate and returns the result. */
  @FunctionalInterface
  interface Probe {
    LoadResult at(double rate) throws IOException;
  }

  /** The precision of a search. */
  enum Care {
    /** A gap of less than a tenth and three attempts at each step. */
    FINE(1.1, 3),
    /** A gap of less than a quarter and two attempts at each step, in a third of the time. */
    COARSE(1.25, 2),
    /**
     * Only up to the first failed step, with one attempt at each: warms up a server at every rate.
     */
    CLIMB_ONLY(2, 1);

    private final double width;
    private final int attempts;

    Care(double width, int attempts) {
      this.width = width;
      this.attempts = attempts;
    }
  }

  /**
   * The result of one step.
   *
   * @param rate intended requests per second
   * @param achievedRate completed requests per second
   * @param p99Nanos 99th percentile of the latency
   * @param held whether the server passed
   * @param generatorLimited whether the generator was the bottleneck
   */
  record Rung(
      double rate, double achievedRate, long p99Nanos, boolean held, boolean generatorLimited) {}

  /**
   * The result of a search.
   *
   * @param maximumRate highest rate that passed; 0 if the first one failed
   * @param generatorLimited whether the next step failed because of the generator, so that the
   *     server may handle more
   * @param rungs all steps, in order
   */
  record Found(double maximumRate, boolean generatorLimited, List<Rung> rungs) {}

  private final Probe probe;
  private final long boundNanos;
  private final Care care;
  private final List<Rung> rungs = new ArrayList<>();

  private RateLadder(long boundNanos, Care care, Probe probe) {
    this.boundNanos = boundNanos;
    this.care = care;
    this.probe = probe;
  }

  /**
   * Searches, beginning with a rate that any server can handle.
   *
   * @param startRate rate of the first step, above 0
   * @param boundNanos highest 99th percentile with which a server passes a step
   */
  static Found search(double startRate, long boundNanos, Care care, Probe probe)
      throws IOException {
    return new RateLadder(boundNanos, care, probe).search(startRate);
  }

  private Found search(double startRate) throws IOException {
    double holds = 0;
    double breaks = startRate;
    while (breaks <= HIGHEST_RATE && climb(breaks)) {
      holds = breaks;
      breaks *= 2;
    }
    boolean generatorLimited = !last().held() && last().generatorLimited();
    if (holds > 0 && breaks <= HIGHEST_RATE) {
      while (breaks / holds > care.width) {
        double between = Math.sqrt(holds * breaks);
        if (climb(between)) {
          holds = between;
        } else {
          breaks = between;
          generatorLimited = last().generatorLimited();
        }
      }
    }
    return new Found(holds, generatorLimited, List.copyOf(rungs));
  }

  private boolean climb(double rate) throws IOException {
    for (int attempt = 0; attempt < care.attempts; attempt++) {
      if (holds(rate)) {
        return true;
      }
    }
    return false;
  }

  private boolean holds(double rate) throws IOException {
    LoadResult result = probe.at(rate);
    long p99 = result.latency().getValueAtPercentile(99);
    double underWay = result.intendedRate() * p99 / result.windowNanos();
    boolean held =
        result.achievedRate() + underWay >= ACHIEVED * result.intendedRate()
            && result.errors() + result.unanswered() == 0
            && p99 <= boundNanos;
    rungs.add(new Rung(rate, result.achievedRate(), p99, held, result.isGeneratorLimited()));
    return held;
  }

  private Rung last() {
    return rungs.get(rungs.size() - 1);
  }
}
