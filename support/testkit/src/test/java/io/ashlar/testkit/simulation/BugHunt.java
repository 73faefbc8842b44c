package io.ashlar.testkit.simulation;

import io.ashlar.testkit.simulation.ReplicatedRegister.Bug;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Searches for each planted bug of {@link ReplicatedRegister} in the first 100 seeds. Prints the
 * first seed that fails, the CPU time until then, how many seeds fail, and the reduced schedule of
 * the one with the fewest faults. Run by hand; an argument limits it to one bug.
 */
public final class BugHunt {
  /** Virtual time of a run; a bug that needs three leaders in a row takes some minutes. */
  static final Duration TIME = Duration.ofMinutes(3);

  private static final int SEEDS = 100;

  private BugHunt() {}

  /** Hunts for all bugs, or for those that are named. */
  public static void main(String[] arguments) {
    Arrays.stream(Bug.values())
        .filter(bug -> bug != Bug.NONE)
        .filter(bug -> arguments.length == 0 || List.of(arguments).contains(bug.name()))
        .forEach(BugHunt::hunt);
  }

  private static void hunt(Bug bug) {
    SimulationCheck check = ReplicatedRegisterTest.check(bug, TIME);
    long start = cpuNanos();
    List<SimulationResult> failing = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulationResult run = check.run(seed);
      if (!run.passed()) {
        failing.add(run);
        if (failing.size() == 1) {
          System.out.printf("%s: seed %d, after %.1f s of CPU time%n", bug, seed, seconds(start));
        }
      }
    }
    System.out.printf(
        "%s: %d of %d seeds fail, %.1f s of CPU time for all%n",
        bug, failing.size(), SEEDS, seconds(start));
    failing.stream()
        .min(Comparator.comparingInt(run -> run.faults().size()))
        .ifPresent(simplest -> report(check, simplest.seed()));
  }

  private static void report(SimulationCheck check, long seed) {
    try {
      check.check(seed);
    } catch (SimulationFailedError found) {
      System.out.println(found.getMessage());
    }
  }

  private static double seconds(long startNanos) {
    return (cpuNanos() - startNanos) / 1e9;
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
