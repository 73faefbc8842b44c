package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeedRange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Accumulates the totals of a sweep, and keeps the failing run with the fewest faults. */
final class Sweep {
  /** The situation of a run that has checked histories, none of which has a response. */
  static final String NO_RESPONSE = "no history has a response";

  private static final int SHOWN_SEEDS = 10;
  private static final int RUNS_PER_PROGRESS_LINE = 1_000;

  /** How many runs may finish for each thread while an earlier run is still in progress. */
  private static final int RUNS_AHEAD = 16;

  private final SweepPlan plan;
  private final long startNanos = System.nanoTime();
  private final Map<FaultKind, Integer> faultCounts = new EnumMap<>(FaultKind.class);
  private final Map<FaultKind, Integer> rejections = new EnumMap<>(FaultKind.class);
  private final Map<String, Integer> reached = new TreeMap<>();
  private final List<Long> failing = new ArrayList<>();
  private @Nullable SimulationResult simplest;
  private int runs;
  private long events;
  private Duration elapsed = Duration.ZERO;

  Sweep(SweepPlan plan) {
    this.plan = plan;
  }

  /** Runs all seeds, and adds their results in the order of the seeds. */
  void run(LongFunction<SimulationResult> scenario) {
    long end = plan.firstSeed() + plan.seeds();
    if (plan.threads() == 1) {
      for (long seed = plan.firstSeed(); seed != end; seed++) {
        add(scenario.apply(seed));
      }
      return;
    }
    ExecutorService threads = Executors.newFixedThreadPool(plan.threads());
    try {
      Deque<CompletableFuture<SimulationResult>> begun = new ArrayDeque<>();
      for (long next = plan.firstSeed(); next != end; next++) {
        long seed = next;
        begun.add(CompletableFuture.supplyAsync(() -> scenario.apply(seed), threads));
        if (begun.size() > RUNS_AHEAD * plan.threads()) {
          add(begun.remove().join());
        }
      }
      begun.forEach(run -> add(run.join()));
    } finally {
      threads.shutdownNow();
    }
  }

  private void add(SimulationResult run) {
    runs++;
    events += run.events();
    elapsed = elapsed.plus(run.elapsed());
    run.faultCounts().forEach((kind, count) -> faultCounts.merge(kind, count, Integer::sum));
    run.rejections().forEach((kind, count) -> rejections.merge(kind, count, Integer::sum));
    run.reached().forEach((situation, count) -> reached.merge(situation, count, Integer::sum));
    if (!run.passed()) {
      failing.add(run.seed());
      if (simplest == null || run.faults().size() < simplest.faults().size()) {
        simplest = run;
      }
    }
    if (runs % RUNS_PER_PROGRESS_LINE == 0
        || (runs > RUNS_PER_PROGRESS_LINE && runs == plan.seeds())) {
      System.out.println(progress());
    }
  }

  /** Returns a line with what was done until now, from which an interrupted run can continue. */
  String progress() {
    return String.format(
        "%d of %d seeds from %d: %d simulated hours, %d violations, %d s%s",
        runs,
        plan.seeds(),
        plan.firstSeed(),
        elapsed.toHours(),
        failing.size(),
        (System.nanoTime() - startNanos) / 1_000_000_000,
        failing.isEmpty() ? "" : "; " + failures());
  }

  /** Returns the failing run with the fewest faults, null if all runs passed. */
  @Nullable SimulationResult simplest() {
    return simplest;
  }

  /** Returns a line with the number of failing seeds and some of them. */
  String failures() {
    return String.format(
        "%d of %d seeds fail: %s%s",
        failing.size(),
        runs,
        failing.subList(0, Math.min(SHOWN_SEEDS, failing.size())),
        failing.size() > SHOWN_SEEDS ? " and more" : "");
  }

  /** Returns the totals, or fails if the sweep missed a required response, situation or fault. */
  SweepResult conclude(List<String> demanded) {
    SweepResult result =
        new SweepResult(plan.firstSeed(), runs, events, elapsed, faultCounts, rejections, reached);
    boolean unanswered =
        reached.containsKey(RecordingClient.ASKED)
            && !reached.containsKey(RecordingClient.COMPLETED);
    if (unanswered || reached.getOrDefault(NO_RESPONSE, 0) == runs) {
      throw new AssertionError("no client ever got a response in " + result);
    }
    if (runs == 1 && SeedRange.isReplay()) {
      return result; // One seed cannot be expected to reach every situation.
    }
    for (String situation : demanded) {
      if (!reached.containsKey(situation)) {
        throw new AssertionError("never reached \"" + situation + "\" in " + result);
      }
    }
    for (FaultKind kind : rejections.keySet()) {
      if (!faultCounts.containsKey(kind)) {
        throw new AssertionError(
            kind
                + " was planned "
                + rejections.get(kind)
                + " times and never happened: widen the budget or leave the kind out; "
                + result);
      }
    }
    return result;
  }
}
