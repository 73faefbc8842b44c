package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.ClusterChange;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.topology.Model;
import io.ashlar.network.simulation.Regions;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.SimulationCheck;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops and restarts the processes of a cluster in the documented way, on a local network or across
 * {@link Regions}. Meanwhile all processes make three kinds of calls:
 *
 * <ul>
 *   <li>writes and reads of every model, which the {@link Ledger} checks;
 *   <li>puts of a few hot conditional keys, which expose a second proposer;
 *   <li>overlapping increments of a counter for each process, which share their writes.
 * </ul>
 *
 * <p>No call may fail, unless a node is killed during its stop. While the client cannot find a node
 * that serves, it stays away from the hot keys, because it would choose a rival proposer. Over very
 * long links, it makes no conditional call at all. {@code docs/deployments.md} names both
 * limitations.
 */
final class PlannedStops {
  private enum Operation {
    ROLLING_RESTART,
    /** Each node's name leads to its old address for a while, which another node may have taken. */
    ROLLING_RESTART_WITH_NEW_ADDRESSES,
    CLIENT_RESTART,
    JOIN_AND_LEAVE,
    KILL_DURING_A_STOP
  }

  private static final String LOCAL = "a local network";
  private static final int CALL_INTERVAL_MILLIS = 25;
  private static final int HOT_KEYS = 4;
  private static final int INITIAL_KEYS = 40;

  /** An update can take a timeout each for its wait, its read and its write. */
  private static final int MAX_CALL_MILLIS = 9_000;

  /** The client has this long to find a node, once that node's name is right again. */
  private static final int REDIAL_MILLIS = 5_000;

  /**
   * A conditional call waits two of its three seconds for a proposer that it cannot find. It may
   * also need four round trips, which leaves no margin if they are longer than this.
   */
  private static final Duration MAX_ROUND_TRIP_WHILE_A_NODE_IS_MISSING = Duration.ofMillis(200);

  /** What the increments of one process have added up to. */
  private static final class Counter {
    int acknowledged;

    /** The increments that are in flight, or have an unknown outcome. */
    int uncertain;
  }

  private final Stage stage;

  /** Null on a local network. */
  private final @Nullable Regions regions;

  /** The processes that make calls. */
  private final List<String> callers = new ArrayList<>();

  /** The keys without a call in flight, because the ledger allows one writer for each key. */
  private final Queue<Key> idleKeys = new ArrayDeque<>();

  private final Map<String, Counter> counters = new TreeMap<>();
  private final List<String> failures = new ArrayList<>();

  private boolean mayClientMissANode;

  private PlannedStops(Stage stage) {
    this.stage = stage;
    boolean isLocal = Math.floorMod(stage.simulation.seed(), 3) == 0;
    regions = isLocal ? null : new Regions(stage.simulation);
  }

  static SimulationCheck check() {
    return Episode.check(stage -> new PlannedStops(stage).performAll());
  }

  /** Returns what three consecutive seeds must have reached. */
  static List<String> situations() {
    return Stream.concat(
            Stream.of(Operation.values()).map(Operation::name),
            Stream.concat(Stream.of(Regions.Layout.values()).map(Enum::name), Stream.of(LOCAL)))
        .toList();
  }

  private void performAll() {
    stage.isClosable = true;
    stage.form();
    stage.ledger.valueBytes = 5;
    idleKeys.addAll(stage.fill(INITIAL_KEYS));
    callers.addAll(stage.processes());
    stage.simulation.reached(regions == null ? LOCAL : regions.layout().name());
    Future<?> calls =
        stage
            .simulation
            .executor()
            .scheduleAtFixedRate(this::call, 0, CALL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    for (Operation operation : stage.shuffled(List.of(Operation.values()))) {
      try {
        perform(operation);
        assertThat(failures).as("failed calls").isEmpty();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            operation + " with " + (regions == null ? LOCAL : regions) + ": " + e, e);
      }
      stage.simulation.reached(operation.name());
    }
    calls.cancel(false);
    stage.run(MAX_CALL_MILLIS);
    assertThat(failures).as("failed calls").isEmpty();
    counters.forEach(this::requireExact);
    stage.finish();
  }

  private void requireExact(String key, Counter counter) {
    String value = stage.blocking(CLIENT, at -> at.conditional().getOrDefault(key, "0"));
    assertThat(Integer.parseInt(value))
        .as(key)
        .isBetween(counter.acknowledged, counter.acknowledged + counter.uncertain);
  }

  // Operations

  private void perform(Operation operation) {
    String member = stage.any(stage.nodes.members());
    arrangeLinks(member);
    stage.run(1_000);
    switch (operation) {
      case ROLLING_RESTART -> stage.shuffled(stage.nodes.members()).forEach(this::restart);
      case ROLLING_RESTART_WITH_NEW_ADDRESSES ->
          stage.shuffled(stage.nodes.members()).forEach(this::restartWithNewAddress);
      case CLIENT_RESTART -> restart(CLIENT);
      case JOIN_AND_LEAVE -> joinAndLeave(member);
      case KILL_DURING_A_STOP -> killDuringItsStop(member);
    }
    stage.run(3_500);
  }

  private void arrangeLinks(String distant) {
    if (regions == null) {
      stage.drawDelays(List.of(1, 1, 2, 5));
    } else {
      regions.arrange(distant);
    }
  }

  private void restart(String process) {
    close(process);
    stage.crash(process, CrashKind.PROCESS_KILL);
    stage.run(stage.any(List.of(0, 300, 3_000)));
    start(process);
  }

  private void restartWithNewAddress(String member) {
    String neighbor = stage.any(Stage.without(stage.nodes.members(), List.of(member)));
    stage.nodes.misleadingNames.put(member, stage.any(List.of(neighbor, neighbor, "nowhere")));
    mayClientMissANode = true;
    restart(member);
    stage.run(stage.random.nextInt(2_000));
    stage.nodes.misleadingNames.remove(member);
    stage.run(REDIAL_MILLIS);
    mayClientMissANode = false;
  }

  private void close(String process) {
    callers.remove(process);
    Duration start = stage.simulation.elapsed();
    stage.nodes.close(process);
    assertThat(stage.simulation.elapsed().minus(start))
        .as("the duration of closing %s", process)
        .isLessThan(Duration.ofMillis(regions == null ? 500 : 5_100));
  }

  /** Starts a process, and waits only as long as the operations page says. */
  private void start(String process) {
    stage.start(process);
    if (process.equals(CLIENT)) {
      stage.reconnect();
    } else {
      stage.runUntil(process + " is readable", () -> stage.nodes.isReadable(process));
    }
    callers.add(process);
  }

  private void joinAndLeave(String leaver) {
    Host joiner = stage.hostOf(stage.nextNode());
    stage.startNextNode();
    if (regions != null) {
      regions.arrange(leaver);
    }
    ClusterChange join =
        ClusterChange.join(SimulatedNodes.member(joiner.name()))
            .withPlacement(joiner.zone(), joiner.weight());
    stage.administer(CLIENT, store -> store.change(join));
    callers.add(joiner.name());
    stage.administer(CLIENT, store -> store.leave(leaver));
    close(leaver);
    stage.crash(leaver, CrashKind.PROCESS_KILL);
  }

  /** Only the ledger's guarantees hold here, and the counters must stay within their bounds. */
  private void killDuringItsStop(String member) {
    assertThat(failures).as("failed calls").isEmpty();
    callers.remove(member);
    stage.nodes.beginClose(member);
    stage.run(stage.random.nextInt(regions == null ? 40 : 2_000));
    stage.restart(member, stage.any(List.of(CrashKind.values())));
    stage.run(MAX_CALL_MILLIS);
    stage.nodes.awaitHealthy();
    stage.reconnect();
    callers.add(member);
    failures.clear();
  }

  // Calls

  private void call() {
    callLedger(stage.any(callers));
    putHotKey(stage.any(mayClientMissANode ? Stage.without(callers, List.of(CLIENT)) : callers));
    increment(stage.any(callers));
  }

  private void callLedger(String process) {
    Key key =
        idleKeys.isEmpty()
            ? stage.ledger.newKey(stage.any(List.of(Model.values())))
            : idleKeys.remove();
    if (key.model() == Model.CONDITIONAL && mayWaitTooLongForAProposer(process)) {
      idleKeys.add(key);
      return;
    }
    CompletableFuture<@Nullable Throwable> call =
        stage.random.nextInt(5) == 0
            ? stage.ledger.beginRead(process, key)
            : stage.beginAnyWrite(process, key);
    call.thenAccept(failure -> {
      // The ledger reads siblings first, so its write may begin after the store has begun to close.
      boolean isLate = key.model() == Model.SIBLINGS && failure instanceof IllegalStateException;
      if (failure == null || isLate) {
        idleKeys.add(key);
      } else {
        recordFailure(process, failure);
      }
    });
  }

  private boolean mayWaitTooLongForAProposer(String process) {
    return process.equals(CLIENT)
        && mayClientMissANode
        && regions != null
        && regions.maxRoundTrip().compareTo(MAX_ROUND_TRIP_WHILE_A_NODE_IS_MISSING) > 0;
  }

  private void putHotKey(String process) {
    String key = "hot " + stage.random.nextInt(HOT_KEYS);
    String value = "v" + stage.random.nextInt();
    stage
        .nodes
        .begin(process, at -> at.conditional().putAsync(key, value))
        .whenComplete((done, failure) -> recordFailure(process, failure));
  }

  private void increment(String process) {
    if (mayWaitTooLongForAProposer(process)) {
      return;
    }
    String key = "counter of " + process;
    Counter counter = counters.computeIfAbsent(key, unused -> new Counter());
    counter.uncertain++;
    stage
        .nodes
        .begin(process, at -> increment(at.conditional(), key))
        .whenComplete((value, failure) -> {
          counter.acknowledged += failure == null ? 1 : 0;
          counter.uncertain -= causeOf(failure) instanceof UnknownOutcomeException ? 0 : 1;
          recordFailure(process, failure);
        });
  }

  private static CompletableFuture<String> increment(
      ConditionalBucket<String, String> bucket, String key) {
    return bucket.updateAsync(
        key, old -> Integer.toString(old == null ? 1 : Integer.parseInt(old) + 1));
  }

  private void recordFailure(String process, @Nullable Throwable failure) {
    if (failure != null) {
      failures.add(process + " at " + stage.simulation.elapsed() + ": " + causeOf(failure));
    }
  }

  private static @Nullable Throwable causeOf(@Nullable Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }
}
