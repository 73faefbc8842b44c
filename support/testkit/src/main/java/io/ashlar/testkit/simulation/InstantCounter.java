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

  /** Counts one more; returns its number at this instant, from 1. */
  int next(long now) {
    count = now == instant ? count + 1 : 1;
    instant = now;
    return count;
  }

  /** When the last one was counted. */
  long instant() {
    return instant;
  }

  /** The number of the last one at its instant. */
  int count() {
    return count;
  }
}
