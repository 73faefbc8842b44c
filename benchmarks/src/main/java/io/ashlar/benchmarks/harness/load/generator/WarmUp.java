package io.ashlar.benchmarks.harness.load.generator;

import java.io.IOException;

/**
 * The warm-up before a measured stage: a load with the measured rate, at least for a given time and
 * until the server keeps up.
 *
 * <p>A JVM that has just started can only handle a fraction of its later rate. So at the measured
 * rate it falls behind, and its backlog remains when the warm-up ends. If the measuring time were
 * part of the same stage, these requests would be ahead of every measured one, and the results
 * would be the length of that queue. Therefore, the warm-up consists of separate stages. Each one
 * ends when its last request has been completed or given up. While a stage ends with a backlog,
 * another, shorter one follows. A backlog is harmless here, because it warms up the server at its
 * highest possible rate.
 *
 * <p>The number of stages is limited. A server that never keeps up is measured anyway, and its
 * results show it, so no server can avoid the measurement.
 */
final class WarmUp {
  /** Each further stage takes the warm-up's time divided by this number. */
  private static final int FURTHER_PART = 4;

  /** Maximum number of further stages, which together take twice the warm-up's time. */
  static final int MAX_FURTHER = 8;

  /**
   * A measured stage first settles for its time divided by this number, so that its first bursts do
   * not count.
   */
  private static final int SETTLING_PART = 4;

  /** Runs one stage and waits for its last response. */
  @FunctionalInterface
  interface Probe {

    /**
     * Returns the results of the stage.
     *
     * @throws IOException if the server cannot be reached or gives no response
     */
    LoadResult run(LoadStage stage) throws IOException;
  }

  private WarmUp() {}

  /**
   * Warms up, and returns the results of the stage's measuring time.
   *
   * @throws IOException if the server cannot be reached or gives no response
   */
  static LoadResult measure(LoadStage stage, Probe probe) throws IOException {
    if (stage.warmUpNanos() > 0) {
      LoadResult warm = probe.run(warming(stage, stage.warmUpNanos()));
      long further = Math.max(1, stage.warmUpNanos() / FURTHER_PART);
      for (int count = 0; count < MAX_FURTHER && warm.backlog() > stage.lines(); count++) {
        warm = probe.run(warming(stage, further));
      }
    }
    return probe.run(settled(stage, stage.rate()));
  }

  /** Returns the longest total time of all stages, without the time until their last responses. */
  static long longestNanos(LoadStage stage) {
    long further = stage.warmUpNanos() / FURTHER_PART * MAX_FURTHER;
    return stage.warmUpNanos() + further + settled(stage, stage.rate()).endNanos();
  }

  /** Returns the measured part of a stage with another rate and a short time to settle. */
  static LoadStage settled(LoadStage stage, double rate) {
    long measuring = stage.measuringNanos();
    return new LoadStage(
        rate, stage.arrivals(), stage.seed(), stage.lines(), measuring / SETTLING_PART, measuring);
  }

  /**
   * Returns a warm-up stage. All of it counts, so that its result contains the backlog at its end.
   */
  private static LoadStage warming(LoadStage stage, long nanos) {
    return new LoadStage(stage.rate(), stage.arrivals(), stage.seed() + 1, stage.lines(), 0, nanos);
  }
}
