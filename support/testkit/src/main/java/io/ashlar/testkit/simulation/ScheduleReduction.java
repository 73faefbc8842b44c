package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.DeltaDebugging;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Shrinks a failing schedule from coarse to fine: kinds of faults, then time windows, then single
 * faults.
 *
 * <p>A fault that is left out changes the run after it: other messages are sent, at other times,
 * and message faults that were sampled for the old ones no longer apply. Removing one fault at a
 * time therefore works poorly, and the reduction starts with larger steps:
 *
 * <ol>
 *   <li>Keep only some <b>kinds</b> of faults, the subsets with the fewest faults first. Most bugs
 *       need one kind or two.
 *   <li>Keep only the faults in a <b>time window</b> before the failure, the shortest first.
 *   <li>Apply delta debugging to the rest ({@link DeltaDebugging}), until no single fault can be
 *       left out.
 * </ol>
 *
 * <p>The reduction stops early at its run limit or time limit. Each instance is used once.
 */
final class ScheduleReduction {
  /** All subsets of the fault kinds are tried if there are at most this many (six kinds). */
  private static final int MAX_SUBSETS = 64;

  /** The shortest window holds the last 1/64 of the faults. */
  private static final int MAX_WINDOW_DIVISOR = 64;

  private final Predicate<List<Fault>> fails;
  private final int maxRuns;
  private final long startNanos = System.nanoTime();
  private final long maxNanos;
  private int runs;
  private boolean exhausted;

  /**
   * Creates a reduction.
   *
   * @param fails runs the scenario with some faults; true if it fails in the same way
   * @param maxRuns how many runs it may take
   * @param maxTime how much real time it may take; a run that has begun is completed
   */
  ScheduleReduction(Predicate<List<Fault>> fails, int maxRuns, Duration maxTime) {
    this.fails = fails;
    this.maxRuns = maxRuns;
    this.maxNanos = maxTime.toNanos();
  }

  /** Returns the shortest failing schedule found. */
  DeltaDebugging.Reduced<Fault> reduce(List<Fault> failing) {
    if (failing.isEmpty() || stillFails(List.of())) {
      return new DeltaDebugging.Reduced<>(List.of(), runs, true);
    }
    List<Fault> shorter = shortestFailingSuffix(fewestKinds(failing));
    DeltaDebugging.Reduced<Fault> reduced =
        DeltaDebugging.reduce(shorter, this::stillFails, Integer.MAX_VALUE);
    return new DeltaDebugging.Reduced<>(reduced.elements(), runs, reduced.minimal() && !exhausted);
  }

  private boolean stillFails(List<Fault> faults) {
    if (runs >= maxRuns || System.nanoTime() - startNanos > maxNanos) {
      exhausted = true;
      return false;
    }
    runs++;
    return fails.test(faults);
  }

  private List<Fault> fewestKinds(List<Fault> failing) {
    Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    failing.forEach(fault -> kinds.add(fault.kind()));
    List<FaultKind> all = List.copyOf(kinds);
    List<List<Fault>> candidates = new ArrayList<>();
    for (long subset = 1; subset < (1L << all.size()) - 1; subset++) {
      // With many kinds, only single ones and pairs: the rest is left to the finer steps.
      if (1L << all.size() <= MAX_SUBSETS || Long.bitCount(subset) <= 2) {
        long chosen = subset;
        candidates.add(
            failing.stream()
                .filter(fault -> (chosen & (1L << all.indexOf(fault.kind()))) != 0)
                .toList());
      }
    }
    candidates.sort(Comparator.comparingInt(List::size));
    return firstFailing(candidates, failing);
  }

  private List<Fault> shortestFailingSuffix(List<Fault> failing) {
    List<List<Fault>> candidates = new ArrayList<>();
    for (int divisor = MAX_WINDOW_DIVISOR; divisor > 1; divisor /= 2) {
      int length = failing.size() / divisor;
      if (length > 0) {
        candidates.add(failing.subList(failing.size() - length, failing.size()));
      }
    }
    return firstFailing(candidates, failing);
  }

  private List<Fault> firstFailing(List<List<Fault>> candidates, List<Fault> otherwise) {
    for (List<Fault> candidate : candidates) {
      if (stillFails(candidate)) {
        return candidate;
      }
    }
    return otherwise;
  }
}
