package io.ashlar.kv.generated;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.NodeState;
import io.ashlar.kv.Versions;
import io.ashlar.kv.generated.SimulatedNodes.Incarnation;
import io.ashlar.kv.topology.Model;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.RegisterModel;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.history.Verdict;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a few calls on one key of three nodes, and at most one fault. Each direction of each
 * link has its own delay. Finds the weakest guarantee that the history breaks, and describes the
 * history.
 */
final class ShortHistory {
  /** The guarantees, each stronger than the one before. */
  enum Guarantee {
    DURABLE,
    FRESH,
    LINEARIZABLE,
    ALL
  }

  /** A combination of settings, with three replicas. */
  record Combination(Model model, int read, int write, boolean hasSkew) {}

  /**
   * The weakest guarantee that a history breaks, and its events. {@code ALL} means that it
   * satisfies all guarantees.
   */
  record Result(Guarantee broken, String story) {}

  private static final String KEY = "k";

  private static final class Call {
    final String node;
    final @Nullable String written;
    final long start;
    long end = Calls.NEVER;
    List<String> returned = List.of();

    Call(String node, @Nullable String written, long start) {
      this.node = node;
      this.written = written;
      this.start = start;
    }

    boolean isBefore(Call other) {
      return end < other.start;
    }

    String name() {
      return written == null ? "a read at " + node : "write " + written + " at " + node;
    }

    String outcome() {
      return written != null
          ? "is acknowledged"
          : "returns " + (returned.isEmpty() ? "nothing" : String.join(" and ", returned));
    }
  }

  private final Simulation simulation;
  private final Combination combination;
  private final SeededRandom random;
  private final SimulatedNodes nodes;
  private final List<Call> calls = new ArrayList<>();
  private final TreeMap<Long, String> events = new TreeMap<>();
  private final HistoryRecorder<RegisterModel.Input<String>, Reply<String>> history =
      HistoryRecorder.timedBy(this::now);

  /** The node that will lose its data after it acknowledges a write, or null if there is none. */
  private @Nullable String nodeToCrash;

  private ShortHistory(Combination combination, long seed) {
    this.simulation = SimulatedNodes.simulation(seed);
    this.combination = combination;
    this.random = simulation.random("history");
    this.nodes = new SimulatedNodes(simulation, 3, BucketStorage.MEMORY);
  }

  static Result run(Combination combination, int size, long seed) {
    ShortHistory history = new ShortHistory(combination, seed);
    try {
      return history.run(size);
    } finally {
      history.nodes.release();
    }
  }

  private Result run(int size) {
    nodes.form();
    nodes.call("n0", at -> read(at)).join();
    simulation.runFor(Duration.ofMillis(300));
    for (String from : nodes.founders) {
      simulation
          .node(from)
          .clock()
          .jump(Duration.ofMillis(combination.hasSkew ? random.nextInt(1_000) : 0));
      for (String to : others(from)) {
        Duration delay = Duration.ofMillis(random.nextBoolean() ? 1 : 80);
        simulation
            .network()
            .conditions(from, to, LinkConditions.ofDefaults().withLatency(Latency.constant(delay)));
      }
    }
    if (random.nextInt(4) == 0) {
      String isolated = anyNode();
      nodeToCrash = isolated;
      recordEvent(isolated + " is cut off");
      simulation.network().partition(List.of(isolated), others(isolated));
    }
    for (int i = 0, written = 0; i < size; i++) {
      Call call =
          new Call(
              anyNode(),
              i == 0 || random.nextInt(3) == 0 ? String.valueOf(++written) : null,
              now());
      begin(call);
      simulation.runFor(Duration.ofMillis(1 + random.nextInt(15)));
    }
    simulation.runFor(Duration.ofMillis(500));
    simulation.network().heal();
    simulation.runFor(Duration.ofSeconds(3));
    nodes.await("all agree", nodes::haveConverged);
    Call last = new Call("n0", null, now());
    last.returned = nodes.call("n0", this::read).join();
    if (isStale(last)) {
      return new Result(Guarantee.DURABLE, story() + "; in the end, a read " + last.outcome());
    }
    boolean isFresh =
        calls.stream()
            .noneMatch(call -> call.written == null && call.end != Calls.NEVER && isStale(call));
    return new Result(
        !isFresh ? Guarantee.FRESH : isLinearizable() ? Guarantee.ALL : Guarantee.LINEARIZABLE,
        story());
  }

  private String anyNode() {
    return nodes.founders.get(random.nextInt(3));
  }

  private List<String> others(String name) {
    return nodes.founders.stream().filter(other -> !other.equals(name)).toList();
  }

  private long now() {
    return simulation.elapsed().toNanos();
  }

  private void recordEvent(String event) {
    events.put(events.isEmpty() ? now() : Math.max(now(), events.lastKey() + 1), event);
  }

  private Bucket<String, String> bucket(Incarnation at) {
    return (combination.model == Model.LINEARIZABLE ? at.linear() : at.last())
        .withQuorums(combination.read, combination.write);
  }

  private CompletableFuture<List<String>> read(Incarnation at) {
    return combination.model == Model.SIBLINGS
        ? at.all()
            .withQuorums(combination.read, combination.write)
            .getAsync(KEY)
            .thenApply(Versions::values)
        : bucket(at).getAsync(KEY).thenApply(value -> Stream.ofNullable(value).toList());
  }

  private CompletableFuture<List<String>> write(Incarnation at, String value) {
    return (combination.model == Model.SIBLINGS
            ? at.all()
                .withQuorums(combination.read, combination.write)
                .putAsync(KEY, value, at.all().emptyContext(KEY))
            : bucket(at).putAsync(KEY, value))
        .thenApply(done -> List.of());
  }

  private void begin(Call call) {
    if (nodes.state(call.node) != NodeState.SERVING) {
      return;
    }
    calls.add(call);
    recordEvent(call.name() + " begins");
    var recorded =
        history.invoke(
            history.newProcess(),
            call.written == null
                ? new RegisterModel.Read<>()
                : new RegisterModel.Write<>(call.written));
    nodes
        .begin(call.node, at -> call.written == null ? read(at) : write(at, call.written))
        .thenAccept(values -> {
          call.returned = values.stream().sorted().toList();
          call.end = now();
          recorded.ok(
              call.written == null ? Reply.value(String.join("", call.returned)) : Reply.done());
          recordEvent(call.name() + " " + call.outcome());
          if (call.node.equals(nodeToCrash) && call.written != null) {
            nodeToCrash = null;
            recordEvent(call.node + " loses its data");
            simulation
                .executor()
                .execute(() -> simulation.node(call.node).crash(CrashKind.PROCESS_KILL));
            simulation
                .executor()
                .schedule(() -> simulation.node(call.node).restart(), 200, TimeUnit.MILLISECONDS);
          }
        });
  }

  /**
   * Returns whether a read misses a write that was acknowledged before it, and that nothing has
   * replaced.
   */
  private boolean isStale(Call read) {
    List<Call> writes = calls.stream().filter(call -> call.written != null).toList();
    Call source =
        writes.stream()
            .filter(write -> read.returned.contains(write.written))
            .findFirst()
            .orElse(null);
    return writes.stream()
        .filter(write -> write.isBefore(read))
        .anyMatch(write ->
            combination.model == Model.SIBLINGS
                ? !read.returned.contains(write.written)
                : source == null || source.isBefore(write));
  }

  private boolean isLinearizable() {
    return combination.model == Model.SIBLINGS
        ? calls.stream().allMatch(call -> call.returned.size() <= 1)
        : LinearizabilityChecker.ofDefaults(new RegisterModel<>("")).check(history.history()).kind()
            != Verdict.Kind.VIOLATION;
  }

  /** Describes the events in order. A call during which nothing else happens is one event. */
  private String story() {
    String text = String.join("; ", events.values());
    for (Call call : calls) {
      text = text.replace(call.name() + " begins; " + call.name() + " ", call.name() + " ");
    }
    return text;
  }
}
