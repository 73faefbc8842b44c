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
 * at most half of it, and each at most a tenth of the timeout.
 *
 * <p>The streams first run without deadlines. This control measures how long an update waits for
 * the functions and the turns of the others, and a multiple of that is <i>ample</i> time. Then the
 * deadlines begin, and one {@link Pause} causes a backlog.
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

  /**
   * A situation that ordinary seeds rarely reach. If a change of the schedule lets its mutant
   * survive, try other delays, of which about one in ten reaches it again.
   */
  enum Rarity {
    /** A slow write gets its turn only through a reservation. */
    SLOW_WRITE(47, 0),
    /** The backlog drains only if a steady stream loses once for each write. */
    REPEATED_LOSSES(6_439, 0),
    /** The backlog drains only if no timeout passes while the functions run. */
    PASSING_TIMEOUTS(1_927, 2),
    /** The streams recover from slow functions only if updates fail before they time out. */
    SLOW_FUNCTIONS(361, 0),
    /** The backlog drains only if hasty updates do not waste the turns of a batch. */
    WASTED_TURNS(211_104_513_774_228L, 20),
    /** The backlog drains only if its oldest updates do not keep the batches small. */
    SMALL_BATCHES(77_000_000_002_959L, 0);

    final long seed;
    private final int delayMillis;

    Rarity(long seed, int delayMillis) {
      this.seed = seed;
      this.delayMillis = delayMillis;
    }

    SimulationCheck check() {
      return UpdateStreams.check(delayMillis);
    }
  }

  private static final String KEY = "counter";
  private static final String BUSY_RIVALS = "an ample deadline beside busy rivals";
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final int RECOVERY_TIMEOUTS = 3;
  private static final int CHECKED_TIMEOUTS = 2;
  private static final int CONTROL_TIMEOUTS = 2;
  private static final int TIGHT_ROUND_TRIPS = 20;

  /** Ample time is this multiple of the longest latency without deadlines. */
  private static final int AMPLE_LATENCIES = 3;

  /** Without a deadline, an update may wait for one timeout, and then keep losing for another. */
  private static final int UNLIMITED_MILLIS = 2 * TIMEOUT_MILLIS;

  /** What the simulated disks and threads add to a round trip. */
  private static final int DISK_MILLIS = 5;

  /** A write that has a faster rival runs its functions this often, and may wait for one run. */
  private static final int TIGHT_FUNCTION_RUNS = 4;

  /** The deadlines of one process. */
  private enum Deadlines {
    NO_DEADLINES,
    TIGHT_DEADLINES,
    /** Each update has any {@link Patience}. */
    MIXED_DEADLINES
  }

  /** The deadline of one update. */
  private enum Patience {
    UNLIMITED,
    AMPLE,
    /** At least twenty round trips. */
    TIGHT,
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
    OVERLONG_FUNCTION,
    /** The functions of each process need twice as much time as there is. */
    SLOW_FUNCTIONS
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
    final int tightMillis;
    final List<Call> calls = new ArrayList<>();

    /** The time that the functions were entitled to so far, and have not used. */
    private double unusedMillis = slowMillis; // The control begins with all slow functions at once.

    /** Creates a stream whose functions take up to the fraction {@code load} of the time. */
    Source(String process, double load) {
      this.process = process;
      costs = load == 0 ? Costs.FREE_FUNCTIONS : Choices.sample(stage.random, Costs.class);
      meanCostMillis = costs == Costs.FREE_FUNCTIONS ? 0 : load * intervalMillis;
      int minTightMillis =
          TIGHT_ROUND_TRIPS * (roundTripMillis + DISK_MILLIS)
              + (int) (TIGHT_FUNCTION_RUNS * meanCostMillis);
      tightMillis = Math.max(minTightMillis, stage.any(List.of(0, 0, 1_000, 5_000)));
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
              () -> begin(isControl ? Patience.UNLIMITED : nextPatience(), nextCost()),
              0,
              intervalMillis,
              TimeUnit.MILLISECONDS);
    }

    private Patience nextPatience() {
      return switch (deadlines) {
        case NO_DEADLINES -> Patience.UNLIMITED;
        case TIGHT_DEADLINES -> Patience.TIGHT;
        case MIXED_DEADLINES -> Choices.sample(stage.random, Patience.class);
      };
    }

    private Duration nextCost() {
      if (areFunctionsSlow) {
        return Duration.ofMillis(2L * intervalMillis);
      }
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
      if (isControl) {
        result.whenComplete((value, failure) -> {
          long latencyMillis = failure == null ? nowMillis() - call.startMillis : TIMEOUT_MILLIS;
          ampleMillis = Math.max(ampleMillis, AMPLE_LATENCIES * latencyMillis);
        });
      }
      return call;
    }

    private Deadline deadlineOf(Patience patience) {
      LongSupplier ticker = stage.simulation.node(process).clock().ticker();
      long millis =
          switch (patience) {
            case UNLIMITED -> throw new IllegalArgumentException("it has no deadline");
            case AMPLE -> Math.max(tightMillis, ampleMillis);
            case TIGHT -> tightMillis;
            case HASTY -> stage.random.nextInt(1, 6 * roundTripMillis);
          };
      return Deadline.after(Duration.ofMillis(millis), ticker);
    }

    @Override
    public String toString() {
      return "%s every %d ms with %s (tight: %d ms) and %s (mean: %s ms, slow: %d ms)"
          .formatted(
              process, intervalMillis, deadlines, tightMillis, costs, meanCostMillis, slowMillis);
    }
  }

  private final Stage stage;
  private final int roundTripMillis;
  private final List<Source> sources = new ArrayList<>();
  private boolean isControl = true;
  private boolean areFunctionsSlow;
  private long ampleMillis;

  private UpdateStreams(Stage stage) {
    this.stage = stage;
    roundTripMillis = stage.any(List.of(2, 10, 50, 100));
  }

  static SimulationCheck check() {
    return check(/* delayMillis= */ 0);
  }

  /**
   * Returns a check whose streams begin later. A seed keeps its streams and its pause, but gets
   * another schedule for each delay, so a rare situation need not depend on one exact schedule.
   */
  static SimulationCheck check(int delayMillis) {
    return Episode.check(stage -> new UpdateStreams(stage).run(delayMillis));
  }

  /** Returns what {@link #CI_SEEDS} seeds must have reached. */
  static List<String> situations() {
    Stream<String> choices =
        Stream.of(Deadlines.values(), Costs.values(), Pause.values())
            .flatMap(Stream::of)
            .map(Enum::name);
    return Stream.concat(choices, Stream.of("1 streams", "2 streams", "3 streams", BUSY_RIVALS))
        .toList();
  }

  private void run(int delayMillis) {
    stage.hasSlowFunctions = true;
    stage.form();
    int oneWayMillis = roundTripMillis / 2;
    stage.drawDelays(stage.any(List.of(List.of(oneWayMillis), List.of(1, oneWayMillis))));
    stage.run(TIMEOUT_MILLIS + delayMillis);
    drawSources();

    List<Future<?>> schedules = sources.stream().map(Source::start).toList();
    stage.run(CONTROL_TIMEOUTS * TIMEOUT_MILLIS);
    isControl = false;
    calls().toList().forEach(this::awaitEnd);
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
      case SLOW_FUNCTIONS -> {
        areFunctionsSlow = true;
        stage.run(millis);
        areFunctionsSlow = false;
      }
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
    String situation =
        "%s, with round trips of %d ms and an ample time of %d ms"
            .formatted(sources, roundTripMillis, ampleMillis);
    assertThat(calls.stream().filter(call -> call.failure() == null).count())
        .as("the successes of %s, among %s", source.process, situation)
        .isPositive();
    for (Call call : calls) {
      if (hasEnoughTime(source, call.patience)) {
        if (call.patience != Patience.UNLIMITED && sources.size() > 1 && load() >= 1.0 / 4) {
          stage.simulation.reached(BUSY_RIVALS);
        }
        assertThat(call.failure())
            .as(
                "an update of %s with enough time (%s), among %s",
                source.process, call.patience, situation)
            .isNull();
      }
    }
  }

  /** Returns whether only the deadline of another update could explain the failure of this one. */
  private boolean hasEnoughTime(Source source, Patience patience) {
    boolean hasHastyUpdates =
        sources.stream().anyMatch(each -> each.deadlines == Deadlines.MIXED_DEADLINES);
    // Rivals make each other run their functions three times, which can overload the key even in
    // the control. Below a third of the time, that is no excuse.
    boolean isSustainable =
        ampleMillis <= UNLIMITED_MILLIS || sources.size() == 1 || load() < 1.0 / 3;
    return switch (patience) {
      case UNLIMITED, AMPLE -> isSustainable;
      case TIGHT ->
          (isSustainable && source.tightMillis >= ampleMillis) || (load() == 0 && !hasHastyUpdates);
      case HASTY -> false;
    };
  }

  private double load() {
    return sources.stream().mapToDouble(Source::load).sum();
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
