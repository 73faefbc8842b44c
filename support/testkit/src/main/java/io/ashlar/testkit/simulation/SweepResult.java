package io.ashlar.testkit.simulation;

import java.time.Duration;
import java.util.Map;

/**
 * The outcome of a sweep over many seeds, all of which passed.
 *
 * @param firstSeed the first seed
 * @param runs how many seeds there were
 * @param events how many events there were in all runs
 * @param elapsed how much virtual time passed in all runs
 * @param faultCounts how many faults of each kind happened
 * @param rejections how many planned faults of each kind did not happen
 * @param reached how often each situation of {@link Simulation#reached(String)} occurred
 */
public record SweepResult(
    long firstSeed,
    int runs,
    long events,
    Duration elapsed,
    Map<FaultKind, Integer> faultCounts,
    Map<FaultKind, Integer> rejections,
    Map<String, Integer> reached) {

  /** Returns a one-line summary of the counts. */
  @Override
  public String toString() {
    return String.format(
        "%d seeds from %d: %d events in %s, faults %s, rejected %s, reached %s",
        runs, firstSeed, events, elapsed, faultCounts, rejections, reached);
  }
}
