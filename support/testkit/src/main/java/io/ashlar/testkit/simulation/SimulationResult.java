package io.ashlar.testkit.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one run of a scenario.
 *
 * @param seed the seed
 * @param traceHash the hash of all events
 * @param events how many events there were
 * @param elapsed how much virtual time passed
 * @param faults the faults that happened, in order
 * @param faultCounts how many of each kind
 * @param rejections how many planned faults of each kind did not happen
 * @param reached how often each situation of {@link Simulation#reached(String)} occurred
 * @param notes the last notes, faults, and starts and crashes of nodes, as text
 * @param lastEvents the last messages, as text
 * @param failure the exception of the scenario, null if it passed
 */
public record SimulationResult(
    long seed,
    long traceHash,
    long events,
    Duration elapsed,
    List<Fault> faults,
    Map<FaultKind, Integer> faultCounts,
    Map<FaultKind, Integer> rejections,
    Map<String, Integer> reached,
    List<String> notes,
    List<String> lastEvents,
    @Nullable Throwable failure) {
  /** Copies the lists. */
  public SimulationResult {
    faults = List.copyOf(faults);
    notes = List.copyOf(notes);
    lastEvents = List.copyOf(lastEvents);
  }

  /**
   * Returns whether the scenario passed.
   *
   * @return true if it threw nothing
   */
  public boolean passed() {
    return failure == null;
  }

  /** Returns one line: seed, trace hash, and the counts of events and faults. */
  @Override
  public String toString() {
    return String.format(
        "seed 0x%016x, trace %016x: %d events in %s, faults %s%s",
        seed, traceHash, events, elapsed, faultCounts, failure == null ? "" : ", " + failure);
  }
}
