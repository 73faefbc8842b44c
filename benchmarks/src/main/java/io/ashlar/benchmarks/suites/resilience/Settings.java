package io.ashlar.benchmarks.suites.resilience;

import java.time.Duration;

/** The common settings of all systems, so that they do the same work. */
final class Settings {
  /**
   * Length of a window of calls, and the minimum number of calls in any window before the circuit
   * can open.
   */
  static final int WINDOW_CALLS = 100;

  /** Length of a window of time. */
  static final Duration WINDOW = Duration.ofSeconds(10);

  /** Percentage of failed or slow calls that opens a circuit. */
  static final int OPENING_PERCENT = 50;

  /** Calls that take longer are slow. No timed call is, unless the machine pauses. */
  static final Duration SLOW = Duration.ofMillis(1);

  /** How long a circuit stays open, longer than any measurement. */
  static final Duration OPEN = Duration.ofHours(1);

  /** Number of permits of a bulkhead, more than there are threads. */
  static final int PLACES = 16;

  static final int ATTEMPTS = 3;

  /** Wait between attempts. */
  static final Duration PAUSE = Duration.ofMillis(1);

  /** More permits than a measurement can use. */
  static final int PERMITS_PER_SECOND = 1_000_000_000;

  private Settings() {}
}
