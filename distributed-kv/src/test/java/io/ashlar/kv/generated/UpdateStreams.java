package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.generated.Stage.Outage;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.simulation.Disturbance;
import io.ashlar.testkit.simulation.SimulationCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Steady streams of increments on one key, from one to three processes. The increments arrive on a
 * schedule, whether or not earlier ones have ended, and their functions take virtual time: together
 * at most half of it, and each at most a tenth of the timeout. One {@link Pause} causes a backlog.
 *
 * <p>Three timeouts after the pause, the key must have recovered:
 *
 * <ul>
 *   <li>Every process succeeds in each timeout.
 *   <li>No update with {@linkplain #hasEnoughTime enough time} fails, whatever the deadlines of the
 *       others are.
 * </ul>
 *
 * <p>The increments that have failed without an unknown outcome must not have counted.
 */
final class UpdateStreams {
  static final int CI_SEEDS = 30;

  private static final String KEY = "counter";
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final int RECOVERY_TIMEOUTS = 3;
  private static final int CHECKED_TIMEOUTS = 2;
  private static final int AMPLE_ROUND_TRIPS = 20;

  /** What the simulated disks and threads add to a round trip. */
  private static final int DISK_MILLIS = 5;

  /** A write that has a faster rival runs its functions this often, and may wait for one run. */
  private static final int AMPLE_FUNCTION_RUNS = 4;

  /** The deadlines of one process. */
  private enum Deadlines {
    NO_DEADLINES,
    AMPLE_DEADLINES,
    /** Each update has any {@link Patience}. */
    MIXED_DEADLINES
  }

  /** The deadline of one update. */
  private enum Patience {
    UNLIMITED,
    AMPLE,
    /** Up to a few round trips, which is often too little. */
    HASTY
  }

  /** The functions of one process. */
  private enum Costs {
    FREE_FUNCTIONS,
    EQUAL_FUNCTIONS,
    /** A slow function now and then, among free ones. */
    UNEQUAL_FUNCTIONS
  }

  private enum Pause {
    STALLED_NETWORK,
    SUSPENDED_PROCESS,
    /** One function takes more than a tenth of the timeout, and may lose until it fails. */
    OVERLONG_FUNCTION
  }

  private record Call(long startMillis, Patience patience, CompletableFuture<String> result) {
    @Nullable Throwable failure() {
      return result.handle((value, wrapped) -> wrapped == null ? null : wrapped.getCause()).join();
    }
  }

  /** The stream of one process. */
  private final class Source {
    final String process;
    final int intervalMillis = stage.any(List.of(5, 10, 20, 100));
    final Deadlines deadlines = Choices.sample(stage.random, Deadlines.class);
    final int slowMillis = stage.any(List.of(20, 100, 200, TIMEOUT_MILLIS / 10));
    final Costs costs;
    final double meanCostMillis;
    final int ampleMillis;
    final List<Call> calls = new ArrayList<>();

    /** The time that the functions were entitled to so far, and have not used. */
    private double unusedMillis;

    /** Creates a stream whose functions take up to the fraction {@code load} of the time. */
    Source(String process, double load) {
      this.process = process;
      costs = load == 0 ? Costs.FREE_FUNCTIONS : Choices.sample(stage.random, Costs.class);
      meanCostMillis = costs == Costs.FREE_FUNCTIONS ? 0 : load * intervalMillis;
      int minAmpleMillis =
          AMPLE_ROUND_TRIPS * (roundTripMillis + DISK_MILLIS)
              + (int) (AMPLE_FUNCTION_RUNS * meanCostMillis);
      ampleMillis = Math.max(minAmpleMillis, stage.any(List.of(0, 0, 1_000, 5_000)));
      stage.simulation.reached(deadlines.name());
      stage.simulation.reached(costs.name());
    }

    double load() {
      return meanCostMillis / intervalMillis;
    }

    Future<?> start() {
      return stage
          .simulation
          .executor()
          .scheduleAtFixedRate(
              () -> begin(nextPatience(), nextCost()), 0, intervalMillis, TimeUnit.MILLISECONDS);
    }

    private Patience nextPatience() {
      return switch (deadlines) {
        case NO_DEADLINES -> Patience.UNLIMITED;
        case AMPLE_DEADLINES -> Patience.AMPLE;
        case MIXED_DEADLINES -> Choices.sample(stage.random, Patience.class);
      };
    }

    private Duration nextCost() {
      unusedMillis += meanCostMillis;
      double millis = meanCostMillis;
      if (costs == Costs.UNEQUAL_FUNCTIONS) {
        millis = unusedMillis >= slowMillis ? slowMillis : 0;
      }
      unusedMillis -= millis;
      return Duration.ofNanos((long) (millis * 1e6));
    }

    Call begin(Patience patience, Duration cost) {
      CompletableFuture<String> result =
          stage.nodes.begin(
              process,
              at ->
                  patience == Patience.UNLIMITED
                      ? increment(at.conditional(), cost)
                      : deadlineOf(patience).call(() -> increment(at.conditional(), cost)));
      Call call = new Call(nowMillis(), patience, result);
      calls.add(call);
      return call;
    }

    private Deadline deadlineOf(Patience patience) {
      int millis =
          patience == Patience.AMPLE ? ampleMillis : stage.random.nextInt(1, 6 * roundTripMillis);
      LongSupplier ticker = stage.simulation.node(process).clock().ticker();
      return Deadline.after(Duration.ofMillis(millis), ticker);
    }

    @Override
    public String toString() {
      return "%s every %d ms with %s (ample: %d ms) and %s (mean: %s ms, slow: %d ms)"
          .formatted(
              process, intervalMillis, deadlines, ampleMillis, costs, meanCostMillis, slowMillis);
    }
  }

  private final Stage stage;
  private final int roundTripMillis;
  private final List<Source> sources = new ArrayList<>();

  private UpdateStreams(Stage stage) {
    this.stage = stage;
    roundTripMillis = stage.any(List.of(2, 10, 50, 100));
  }

  static SimulationCheck check() {
    return Episode.check(stage -> new UpdateStreams(stage).run());
  }

  /** Returns what {@link #CI_SEEDS} seeds must have reached. */
  static List<String> situations() {
    Stream<String> choices =
        Stream.of(Deadlines.values(), Costs.values(), Pause.values())
            .flatMap(Stream::of)
            .map(Enum::name);
    return Stream.concat(choices, Stream.of("1 streams", "2 streams", "3 streams")).toList();
  }

  private void run() {
    stage.hasSlowFunctions = true;
    stage.form();
    int oneWayMillis = roundTripMillis / 2;
    stage.drawDelays(stage.any(List.of(List.of(oneWayMillis), List.of(1, oneWayMillis))));
    stage.run(TIMEOUT_MILLIS);
    drawSources();

    List<Future<?>> schedules = sources.stream().map(Source::start).toList();
    stage.run(1_000);
    pause(Choices.sample(stage.random, Pause.class), stage.any(List.of(400, 1_200, 2_500, 5_000)));
    stage.run(RECOVERY_TIMEOUTS * TIMEOUT_MILLIS);
    long recoveredMillis = nowMillis();
    // The streams go on for another timeout, because any backlog drains once they have ended.
    stage.run((CHECKED_TIMEOUTS + 1) * TIMEOUT_MILLIS);
    schedules.forEach(schedule -> schedule.cancel(false));
    calls().forEach(this::awaitEnd);

    for (int i = 0; i < CHECKED_TIMEOUTS; i++) {
      long fromMillis = recoveredMillis + (long) i * TIMEOUT_MILLIS;
      sources.forEach(source -> requireProgress(source, fromMillis));
    }
    requireExactCount();
    stage.finish();
  }

  private void drawSources() {
    int count = stage.random.nextInt(1, 4);
    double load = stage.any(List.of(0.0, 0.1, 0.25, 0.5));
    for (String process : stage.shuffled(stage.processes()).subList(0, count)) {
      sources.add(new Source(process, load / count));
    }
    stage.simulation.reached(count + " streams");
  }

  private void pause(Pause pause, int millis) {
    stage.simulation.reached(pause.name());
    switch (pause) {
      case STALLED_NETWORK -> {
        List<Disturbance> stalls = new ArrayList<>();
        for (String from : stage.processes()) {
          for (String to : Stage.without(stage.processes(), List.of(from))) {
            stalls.add(stage.simulation.network().pause(from, to));
          }
        }
        stage.run(millis);
        stalls.forEach(Disturbance::end);
      }
      case SUSPENDED_PROCESS -> {
        Runnable resume = stage.begin(Outage.SUSPENDED, stage.any(stage.processes()));
        stage.run(millis);
        resume.run();
      }
      case OVERLONG_FUNCTION ->
          awaitEnd(stage.any(sources).begin(Patience.UNLIMITED, Duration.ofMillis(millis)));
    }
  }

  private CompletableFuture<String> increment(
      ConditionalBucket<String, String> bucket, Duration cost) {
    return bucket.updateAsync(
        KEY,
        old -> {
          stage.nodes.spend(cost);
          return Integer.toString(old == null ? 1 : Integer.parseInt(old) + 1);
        });
  }

  /** Checks the updates that a process has begun in one timeout. */
  private void requireProgress(Source source, long fromMillis) {
    List<Call> calls =
        source.calls.stream()
            .filter(call -> call.startMillis >= fromMillis)
            .filter(call -> call.startMillis < fromMillis + TIMEOUT_MILLIS)
            .toList();
    String situation = "round trips of %d ms, and %s".formatted(roundTripMillis, sources);
    assertThat(calls.stream().filter(call -> call.failure() == null).count())
        .as("the successes of %s, among %s", source.process, situation)
        .isPositive();
    for (Call call : calls) {
      if (hasEnoughTime(call.patience)) {
        assertThat(call.failure())
            .as("an update of %s with enough time, among %s", source.process, situation)
            .isNull();
      }
    }
  }

  /** Returns whether an update has time for the functions and the turns of all the others. */
  private boolean hasEnoughTime(Patience patience) {
    double load = sources.stream().mapToDouble(Source::load).sum();
    boolean hasHastyUpdates =
        sources.stream().anyMatch(source -> source.deadlines == Deadlines.MIXED_DEADLINES);
    return switch (patience) {
      // Rivals make each other run their functions three times, which can overload the key.
      case UNLIMITED -> sources.size() == 1 || load < 1.0 / 3;
      case AMPLE ->
          switch (sources.size()) {
            // Twenty round trips do not cover a slow function, or the functions of a rival.
            case 1 -> sources.get(0).costs != Costs.UNEQUAL_FUNCTIONS && load < 1.0 / 3;
            case 2 -> load == 0;
            // The turns of three rivals use most of that time, so one overdue write is too many.
            default -> load == 0 && !hasHastyUpdates;
          };
      case HASTY -> false;
    };
  }

  private void requireExactCount() {
    List<String> results =
        calls().filter(call -> call.failure() == null).map(call -> call.result.join()).toList();
    long unknown =
        calls().filter(call -> call.failure() instanceof UnknownOutcomeException).count();
    String count = stage.blocking(CLIENT, at -> at.conditional().get(KEY));
    assertThat(results).doesNotHaveDuplicates();
    assertThat(Long.parseLong(count)).isBetween((long) results.size(), results.size() + unknown);
  }

  private Stream<Call> calls() {
    return sources.stream().flatMap(source -> source.calls.stream());
  }

  private void awaitEnd(Call call) {
    stage.runUntil("the update has ended", call.result::isDone);
  }

  private long nowMillis() {
    return stage.simulation.elapsed().toMillis();
  }
}
