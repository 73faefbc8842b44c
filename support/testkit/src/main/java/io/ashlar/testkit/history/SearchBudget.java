package io.ashlar.testkit.history;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The steps and the time that a check has left. Not thread-safe: one for each check. */
final class SearchBudget {
  /** Reading the clock costs more than a step, so it is done rarely. Must be a power of two. */
  private static final int STEPS_PER_CLOCK_CHECK = 1024;

  private final long maximumSteps;
  private final Duration timeLimit;
  private final long timeLimitNanos;
  private final LongSupplier nanoTicker;
  private final long startNanos;

  private long steps;
  private boolean outOfTime;

  SearchBudget(long maximumSteps, Duration timeLimit, LongSupplier nanoTicker) {
    this.maximumSteps = maximumSteps;
    this.timeLimit = timeLimit;
    this.timeLimitNanos = TimeUnit.NANOSECONDS.convert(timeLimit);
    this.nanoTicker = nanoTicker;
    this.startNanos = nanoTicker.getAsLong();
  }

  void spendStep() {
    steps++;
    if ((steps & (STEPS_PER_CLOCK_CHECK - 1)) == 0 && !outOfTime) {
      outOfTime = nanoTicker.getAsLong() - startNanos >= timeLimitNanos;
    }
  }

  boolean isExhausted() {
    return outOfTime || steps > maximumSteps;
  }

  long steps() {
    return steps;
  }

  String reason() {
    return outOfTime
        ? "time limit " + timeLimit + " reached after " + steps + " steps"
        : "step budget " + maximumSteps + " spent";
  }
}
