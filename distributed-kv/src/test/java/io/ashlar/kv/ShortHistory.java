package io.ashlar.kv;

import static io.ashlar.kv.Calls.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.SimulatedNodes.Incarnation;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.RegisterModel;
import io.ashlar.testkit.history.RegisterModel.Input;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A few calls on one key of four nodes, and at most one fault. Finds the weakest guarantee that the
 * history breaks, and tells it in words.
 */
final class ShortHistory {
  /** The guarantees, each stronger than the one before. */
  enum Guarantee {
    DURABLE("an acknowledged write is not lost, even if one node loses its data"),
    FRESH("a read returns the last acknowledged write, or a newer one"),
    LINEARIZABLE("linearizable"),
    ALL("-");

    final String text;

    Guarantee(String text) {
      this.text = text;
    }
  }

  /**
   * A combination of settings, with three replicas.
   *
   * @param siblings whether siblings are kept
   * @param read the read quorum
   * @param write the write quorum
   */
  record Combination(boolean siblings, int read, int write) {}

  /** A call on the only key. */
  private static final class Call {
    final String node;
    final @Nullable String written;
    final long start;
    long end = NEVER;
    boolean rejected;
    List<String> read = List.of();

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
      if (written != null) {
        return end == NEVER ? "is not acknowledged" : "is acknowledged";
      }
      return "returns " + (read.isEmpty() ? "nothing" : String.join(" and ", read));
    }
  }

  private static final String KEY = "k";

  /** One more than the replicas, so that some callers hold none. */
  private static final int NODES = 4;

  private final Simulation simulation;
  private final Combination combination;
  private final int size;
  private final SeededRandom random;
  private final SimulatedNodes nodes;
  private final List<Call> calls = new ArrayList<>();

  /** The calls begin within this time. */
  private final int spreadMillis;

  private final TreeMap<Long, String> faults = new TreeMap<>();

  /** The node that loses its data when it has acknowledged a write, or nothing. */
  private String doomed = "";

  private ShortHistory(Combination combination, int size, long seed) {
    this.simulation = Simulation.of(seed);
    this.combination = combination;
    this.size = size;
    this.random = simulation.random("history");
    this.spreadMillis = 20 + random.nextInt(40);
    BucketOptions options =
        BucketOptions.ofDefaults()
            .withReadQuorum(combination.read)
            .withWriteQuorum(combination.write);
    this.nodes = new SimulatedNodes(simulation, NODES, options, BucketStorage.MEMORY);
  }

  /** Runs a history and returns the weakest guarantee that it breaks, with the story. */
  static Result run(Combination combination, int size, long seed) {
    return new ShortHistory(combination, size, seed).run();
  }

  /**
   * The outcome of a history.
   *
   * @param broken the weakest guarantee that it breaks; {@link Guarantee#ALL} if it breaks none
   * @param story the events in words
   */
  record Result(Guarantee broken, String story) {}

  private Result run() {
    assertThat(simulation.runUntil(nodes::areHealthy, Duration.ofSeconds(20))).isTrue();
    simulation
        .network()
        .conditions(
            LinkConditions.ofDefaults()
                .withLatency(Latency.uniform(Duration.ofMillis(1), Duration.ofMillis(20))));
    for (String from : nodes.names) {
      String to = nodes.names.get(random.nextInt(NODES));
      if (!from.equals(to)) { // some links are always slow
        simulation
            .network()
            .conditions(
                from,
                to,
                LinkConditions.ofDefaults().withLatency(Latency.constant(Duration.ofMillis(30))));
      }
    }
    for (String name : nodes.names) {
      simulation.node(name).clock().jump(Duration.ofMillis(random.nextInt(1_000)));
    }
    int fault = random.nextInt(4);
    String struck = nodes.names.get(random.nextInt(NODES));
    doomed = fault == 3 ? struck : "";
    int faultMillis = random.nextInt(spreadMillis);
    if (fault == 1 || fault == 3) {
      at(
          faultMillis,
          () -> {
            faults.put(now(), struck + " is cut off");
            simulation.network().partition(List.of(struck), others(struck));
          });
    } else if (fault == 2) {
      at(faultMillis, () -> loseData(struck));
    }
    int written = 0;
    for (int i = 0; i < size; i++) {
      String value = random.nextBoolean() ? String.valueOf(++written) : null;
      String node = nodes.names.get(random.nextInt(NODES));
      at(random.nextInt(spreadMillis), () -> begin(node, value));
    }
    simulation.runFor(Duration.ofSeconds(5));
    simulation.network().heal();
    simulation.runFor(Duration.ofSeconds(5));
    assertThat(simulation.runUntil(nodes::haveConverged, Duration.ofSeconds(30)))
        .as("%s, %s calls, seed %s: %s; %s", combination, size, simulation.seed(), story(), nodes)
        .isTrue();
    Call last = new Call("n0", null, now());
    begin(last);
    simulation.runFor(Duration.ofSeconds(4));
    assertThat(last.end).as("end of the last read").isNotEqualTo(NEVER);
    Guarantee broken = judge(last);
    String end = broken == Guarantee.DURABLE ? "; in the end, a read " + last.outcome() : "";
    calls.remove(last);
    return new Result(broken, story() + end);
  }

  private void loseData(String name) {
    faults.put(now() + 10, name + " loses its data");
    simulation.node(name).crash(CrashKind.POWER_LOSS);
    at(5, () -> simulation.node(name).restart());
  }

  private List<String> others(String name) {
    return nodes.names.stream().filter(other -> !other.equals(name)).toList();
  }

  private void at(int millis, Runnable task) {
    simulation.executor().schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  private long now() {
    return simulation.elapsed().toNanos();
  }

  private void begin(String node, @Nullable String value) {
    if (nodes.incarnation(node) != null) {
      begin(new Call(node, value, now()));
    }
  }

  private void begin(Call call) {
    calls.add(call);
    Incarnation incarnation = nodes.incarnation(call.node);
    nodes.execute(
        call.node,
        () -> {
          if (combination.siblings) {
            callSiblings(call, incarnation);
          } else if (call.written == null) {
            incarnation
                .last()
                .getAsync(KEY)
                .whenComplete((value, failure) ->
                    end(call, value == null ? List.of() : List.of(value), failure));
          } else {
            incarnation
                .last()
                .putAsync(KEY, call.written)
                .whenComplete((nothing, failure) -> end(call, List.of(), failure));
          }
        });
  }

  private void callSiblings(Call call, Incarnation incarnation) {
    if (call.written == null) {
      incarnation
          .all()
          .getAsync(KEY)
          .whenComplete((versions, failure) ->
              end(call, failure == null ? versions.values() : List.of(), failure));
    } else {
      incarnation
          .all()
          .putAsync(KEY, call.written, incarnation.all().emptyContext(KEY))
          .whenComplete((nothing, failure) -> end(call, List.of(), failure));
    }
  }

  private void end(Call call, List<String> read, @Nullable Throwable failure) {
    if (failure == null) {
      call.read = read.stream().sorted().toList();
      call.end = now();
      if (call.node.equals(doomed) && call.written != null) {
        doomed = "";
        at(0, () -> loseData(call.node));
      }
    } else {
      call.rejected = failure.getCause() instanceof NotEnoughReplicasException;
    }
  }

  private Guarantee judge(Call last) {
    calls.removeIf(call -> call.rejected || (call.written == null && call.end == NEVER));
    if (isStale(last)) {
      return Guarantee.DURABLE;
    } else if (calls.stream().anyMatch(this::isStale)) {
      return Guarantee.FRESH;
    }
    calls.remove(last);
    return isLinearizable() ? Guarantee.ALL : Guarantee.LINEARIZABLE;
  }

  /**
   * Whether a read misses a write that was acknowledged before it, and that nothing has replaced.
   */
  private boolean isStale(Call read) {
    if (read.written != null) {
      return false;
    }
    List<Call> writes = calls.stream().filter(call -> call.written != null).toList();
    if (combination.siblings) {
      return writes.stream()
          .anyMatch(write -> write.isBefore(read) && !read.read.contains(write.written));
    }
    Call source =
        writes.stream().filter(write -> read.read.contains(write.written)).findFirst().orElse(null);
    return writes.stream()
        .anyMatch(write -> write.isBefore(read) && (source == null || source.isBefore(write)));
  }

  private boolean isLinearizable() {
    if (combination.siblings) {
      return calls.stream().allMatch(call -> call.read.size() <= 1);
    }
    long[] time = {0};
    HistoryRecorder<Input<String>, Reply<String>> recorder = HistoryRecorder.timedBy(() -> time[0]);
    TreeMap<Long, List<Runnable>> events = new TreeMap<>();
    for (Call call : calls) {
      Input<String> input =
          call.written == null
              ? new RegisterModel.Read<>()
              : new RegisterModel.Write<>(call.written);
      Reply<String> reply =
          call.written == null ? Reply.value(String.join("", call.read)) : Reply.done();
      List<HistoryRecorder.Call<Input<String>, Reply<String>>> begun = new ArrayList<>();
      events
          .computeIfAbsent(call.start, unused -> new ArrayList<>())
          .add(() -> begun.add(recorder.invoke(recorder.newProcess(), input)));
      events
          .computeIfAbsent(call.end, unused -> new ArrayList<>())
          .add(() -> {
            if (call.end == NEVER) {
              begun.get(0).unknown();
            } else {
              begun.get(0).ok(reply);
            }
          });
    }
    events.forEach((nanos, actions) -> {
      time[0] = Math.min(nanos, Long.MAX_VALUE / 2);
      actions.forEach(Runnable::run);
    });
    return LinearizabilityChecker.ofDefaults(new RegisterModel<>(""))
            .check(recorder.history())
            .kind()
        != Verdict.Kind.VIOLATION;
  }

  /** Tells the events in order. A call during which nothing else happens is one event. */
  private String story() {
    TreeMap<Long, String> events = new TreeMap<>(faults);
    for (Call call : calls) {
      put(events, call.start, call.name() + " begins");
      if (call.end != NEVER) {
        put(events, call.end, call.name() + " " + call.outcome());
      }
    }
    String text = events.values().stream().collect(Collectors.joining("; "));
    for (Call call : calls) {
      text = text.replace(call.name() + " begins; " + call.name() + " ", call.name() + " ");
    }
    return text;
  }

  private static void put(TreeMap<Long, String> events, long time, String text) {
    long free = time;
    while (events.containsKey(free)) {
      free++;
    }
    events.put(free, text);
  }
}
