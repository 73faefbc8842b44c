package io.ashlar.testkit.simulation;

import io.ashlar.testkit.clock.RunClock;
import io.ashlar.testkit.history.NotLinearizableError;
import io.ashlar.testkit.random.DeltaDebugging;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a scenario with one or more seeds. If a run fails, it reduces the schedule of faults to a
 * short one and reports the events before the failure.
 *
 * <p><b>Reduction.</b> The failing run has a list of faults. It is repeated with subsets of them,
 * from coarse to fine, until no single fault can be left out ({@link #withMaxRuns} and {@link
 * #withMaxTime} bound that). A repeated run counts as failing if it throws an exception of the same
 * class and, for an {@link InvariantViolatedError}, of the same condition. Messages and planned
 * faults use independent random streams, so removing one fault changes the rest of the run as
 * little as possible.
 *
 * <p><b>The time of a violation.</b> A condition of {@link Simulation#always} fails when it is
 * broken. A history is usually checked at the end of the run, and the first operation that no order
 * explains may have returned long before. A {@link io.ashlar.testkit.history.HistoryRecorder} that
 * is created in a scenario records virtual time, so that the report shows the events before that
 * operation returned.
 *
 * <p>Immutable.
 */
public final class SimulationCheck {
  private static final int SHOWN_EVENTS = 40;
  private static final int COMPARED_EVENTS = 1 << 18;
  private static final long UNKNOWN_TIME = Long.MAX_VALUE;

  /** Operations that begin or end at one instant are a few nanoseconds apart in a history. */
  private static final long INSTANT_NANOS = 1_000;

  private final Scenario scenario;
  private final Consumer<Simulation.Builder> options;
  private final int maxRuns;
  private final Duration maxTime;
  private final List<String> demanded;

  private SimulationCheck(
      Scenario scenario,
      Consumer<Simulation.Builder> options,
      int maxRuns,
      Duration maxTime,
      List<String> demanded) {
    this.scenario = scenario;
    this.options = options;
    this.maxRuns = maxRuns;
    this.maxTime = maxTime;
    this.demanded = demanded;
  }

  /**
   * {@return a check that takes up to 1,000 runs and 30 seconds to reduce a failing schedule}
   *
   * @param scenario the test
   */
  public static SimulationCheck of(Scenario scenario) {
    return new SimulationCheck(scenario, builder -> {}, 1_000, Duration.ofSeconds(30), List.of());
  }

  /**
   * {@return a copy of this check with the given limit on the runs used to reduce a failure}
   *
   * @param runs how many runs a reduction may take, at least 1
   */
  public SimulationCheck withMaxRuns(int runs) {
    if (runs < 1) {
      throw new IllegalArgumentException("runs=" + runs + ", must be >= 1");
    }
    return new SimulationCheck(scenario, options, runs, maxTime, demanded);
  }

  /**
   * {@return a copy of this check with the given limit on the real time used to reduce a failure}
   * It decides only how short the reported schedule is, never whether a run passes.
   *
   * @param limit above zero; a run that has begun is completed
   */
  public SimulationCheck withMaxTime(Duration limit) {
    if (limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("limit=" + limit + ", must be > 0");
    }
    return new SimulationCheck(scenario, options, maxRuns, limit, demanded);
  }

  /**
   * {@return a copy of this check that configures each simulation, for example with a disk}
   *
   * @param options called for each run with a new builder
   */
  public SimulationCheck withOptions(Consumer<Simulation.Builder> options) {
    return new SimulationCheck(scenario, options, maxRuns, maxTime, demanded);
  }

  /**
   * {@return this check with situations that a {@link #sweep} must reach} A test of a rare
   * situation that never occurs proves nothing.
   *
   * @param situations names given to {@link Simulation#reached(String)}, in addition to earlier
   *     ones
   */
  public SimulationCheck demanding(String... situations) {
    List<String> all = Stream.concat(demanded.stream(), Stream.of(situations)).toList();
    return new SimulationCheck(scenario, options, maxRuns, maxTime, all);
  }

  /**
   * Runs the scenario once. A failure is returned in the result instead of being thrown.
   *
   * @param seed the seed for all random choices
   * @return the outcome
   */
  public SimulationResult run(long seed) {
    return report(attempt(seed, null, 0, UNKNOWN_TIME));
  }

  /**
   * Runs the scenario once with only the given faults of its seed.
   *
   * @param seed the seed for all random choices
   * @param faults those that may happen; from {@link FailingSchedule#faults}
   * @return the outcome
   */
  public SimulationResult replay(long seed, Collection<Fault> faults) {
    return replay(seed, faults, UNKNOWN_TIME);
  }

  private SimulationResult replay(long seed, Collection<Fault> faults, long traceUntil) {
    return report(attempt(seed, new LinkedHashSet<>(faults), 0, traceUntil));
  }

  /**
   * Runs the scenario once; if it fails, reduces the schedule and reports it.
   *
   * @param seed the seed for all random choices
   * @return the outcome, if it passed
   * @throws SimulationFailedError if the scenario fails
   */
  public SimulationResult check(long seed) {
    SimulationResult first = run(seed);
    Throwable failure = first.failure();
    if (failure == null) {
      return first;
    }
    throw reduced(first, failure, "");
  }

  /**
   * Runs the scenario with consecutive seeds. If some of them fail, reduces and reports the one
   * with the fewest faults: the same bug often shows in a run with ten faults and in one with a
   * thousand.
   *
   * <p>The sweep also fails if it did not test what it was meant to: if a situation of {@link
   * #demanding} was never reached, if a kind of fault was planned and never happened, or if no
   * {@link RecordingClient} and no checked history ever got a response.
   *
   * @param firstSeed the first seed
   * @param count how many seeds, at least 1
   * @return the totals of all runs, if they passed
   * @throws SimulationFailedError if the scenario fails
   * @throws AssertionError if the runs pass but never exercise a required situation, fault or
   *     response
   */
  public SweepResult sweep(long firstSeed, int count) {
    return sweep(new SweepPlan(firstSeed, count, 1));
  }

  /**
   * Runs the scenario with consecutive seeds, as {@link #sweep(long, int)}, optionally in parallel.
   * The result does not depend on the number of threads.
   *
   * <p>A long sweep prints a line after every 1,000 seeds, and one at the end.
   *
   * @param plan the seeds
   * @return the totals of all runs, if they passed
   * @throws SimulationFailedError if the scenario fails
   * @throws AssertionError if the runs pass but never exercise a required situation, fault or
   *     response
   */
  public SweepResult sweep(SweepPlan plan) {
    Sweep sweep = new Sweep(plan);
    sweep.run(this::run);
    SimulationResult simplest = sweep.simplest();
    Throwable failure = simplest == null ? null : simplest.failure();
    if (simplest != null && failure != null) {
      throw reduced(simplest, failure, sweep.failures() + "\n");
    }
    return sweep.conclude(demanded);
  }

  private SimulationFailedError reduced(
      SimulationResult first, Throwable failure, String introduction) {
    long seed = first.seed();
    ScheduleReduction reduction =
        new ScheduleReduction(
            faults -> {
              Throwable thrown = replay(seed, faults).failure();
              return thrown != null && isSame(thrown, failure);
            },
            maxRuns,
            maxTime);
    DeltaDebugging.Reduced<Fault> reduced = reduction.reduce(first.faults());
    SimulationResult last = replay(seed, reduced.elements());
    long time = timeOf(last.failure());
    if (time != UNKNOWN_TIME) {
      last = replay(seed, reduced.elements(), time);
    }
    FailingSchedule schedule =
        new FailingSchedule(
            seed,
            reduced.elements(),
            first.faults().size(),
            reduced.runs(),
            reduced.minimal(),
            last.traceHash(),
            last.notes(),
            last.lastEvents());
    Throwable cause = last.failure();
    return new SimulationFailedError(introduction, schedule, cause == null ? failure : cause);
  }

  private static boolean isSame(Throwable one, Throwable other) {
    return one.getClass() == other.getClass()
        && (!(one instanceof InvariantViolatedError violated)
            || violated.invariant().equals(((InvariantViolatedError) other).invariant()));
  }

  /** Returns the virtual time of a linearizability violation, or {@link #UNKNOWN_TIME}. */
  private static long timeOf(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NotLinearizableError violation && violation.nanos() >= 0) {
        return violation.nanos() + INSTANT_NANOS;
      }
    }
    return UNKNOWN_TIME;
  }

  /**
   * Runs the scenario twice and fails if the two runs differ, in their traces or in their
   * exceptions: something depends on real time, on another thread, on unseeded randomness, or on
   * the order of a hash table. A scenario that fails the same way twice fails as in {@link #check}.
   *
   * @param seed the seed for all random choices
   * @return the outcome of both runs
   * @throws SimulationFailedError if the scenario fails in the same way both times
   * @throws AssertionError if the runs differ; the message names the first differing event
   */
  public SimulationResult checkReproducible(long seed) {
    Attempt first = attempt(seed, null, COMPARED_EVENTS, UNKNOWN_TIME);
    Attempt second = attempt(seed, null, COMPARED_EVENTS, UNKNOWN_TIME);
    Trace one = first.simulation.trace();
    Trace other = second.simulation.trace();
    if (one.hash() != other.hash()) {
      long index = one.firstDifference(other);
      throw new AssertionError(
          String.format(
                  "two runs of seed 0x%016x differ: trace %016x and %016x",
                  seed, one.hash(), other.hash())
              + (index < 0
                  ? ", in the bytes of a message or in an event that is no longer held"
                  : "\n  first:  " + one.line(index) + "\n  second: " + other.line(index)));
    }
    if (!outcome(first).equals(outcome(second))) {
      throw new AssertionError(
          String.format(
              "two runs of seed 0x%016x have the same trace and end differently"
                  + "%n  first:  %s%n  second: %s",
              seed, outcome(first), outcome(second)));
    }
    Throwable failure = first.failure;
    if (failure != null) {
      throw reduced(report(first), failure, "");
    }
    return report(first);
  }

  private static String outcome(Attempt attempt) {
    return attempt.failure == null ? "passed" : attempt.failure.toString();
  }

  private Attempt attempt(
      long seed, @Nullable Set<Fault> faults, int traceCapacity, long traceUntil) {
    Simulation.Builder builder =
        Simulation.builder(seed)
            .onlyFaults(faults)
            .traceCapacity(traceCapacity)
            .traceUntil(traceUntil);
    options.accept(builder);
    Simulation simulation = builder.build();
    Set<Boolean> responses = new LinkedHashSet<>();
    RunClock.begin(simulation.ticker(), responses::add);
    try {
      scenario.run(simulation);
      requireAllPlannedFaults(simulation);
      requireRun(simulation);
      if (responses.contains(false) && !responses.contains(true)) {
        simulation.reached(Sweep.NO_RESPONSE);
      }
      return new Attempt(simulation, null);
    } catch (Throwable thrown) {
      return new Attempt(simulation, thrown);
    } finally {
      RunClock.end();
    }
  }

  /** Fails if an explicitly planned fault never happened, because the test relies on it. */
  private static void requireAllPlannedFaults(Simulation simulation) {
    List<PlannedFault> outstanding = simulation.faults().outstanding();
    if (!outstanding.isEmpty()) {
      throw new AssertionError(
          "the run ended after " + simulation.elapsed() + " and before " + outstanding);
    }
  }

  /**
   * Fails a scenario that never runs its nodes, which would otherwise pass without testing them.
   */
  private static void requireRun(Simulation simulation) {
    if (!simulation.hasRun() && !simulation.nodes().isEmpty()) {
      throw new AssertionError("the scenario has never run its nodes: call Simulation.runFor");
    }
  }

  private static SimulationResult report(Attempt attempt) {
    Simulation simulation = attempt.simulation;
    return new SimulationResult(
        simulation.seed(),
        simulation.trace().hash(),
        simulation.trace().count(),
        simulation.elapsed(),
        simulation.faults().applied(),
        simulation.faults().counts(),
        simulation.faults().missed(),
        simulation.reached(),
        simulation.trace().notes(SHOWN_EVENTS),
        simulation.trace().messages(SHOWN_EVENTS),
        attempt.failure);
  }

  private record Attempt(Simulation simulation, @Nullable Throwable failure) {}
}
