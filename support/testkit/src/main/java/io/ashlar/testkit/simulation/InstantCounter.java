package io.ashlar.testkit.simulation;

/**
 * A count of the events at the current instant; it restarts with the next instant.
 *
 * <p>The instant and the count together identify an event across runs. A global counter would not,
 * because it changes whenever an earlier event is added or removed.
 */
final class InstantCounter {
  private long instant = -1;
  private int count;

  /** Counts an event, and returns its number within this instant, starting at 1. */
  int next(long now) {
    count = now == instant ? count + 1 : 1;
    instant = now;
    return count;
  }

  /** Returns the time of the last event. */
  long instant() {
    return instant;
  }

  /** Returns the number of the last event within its instant. */
  int count() {
    return count;
  }
}
