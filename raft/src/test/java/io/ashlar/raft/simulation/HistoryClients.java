package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.raft.KeyValueStore;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftClient;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.KeyValueModel;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Outside clients of a {@link KeyValueStore} in a simulation, which record their history. */
final class HistoryClients {
  static final List<String> KEYS = List.of("key0", "key1", "key2", "key3");

  private final Simulation simulation;
  private final HistoryRecorder<KeyValueModel.Input, Reply<String>> recorder =
      new HistoryRecorder<>();
  private final int maxPauseMillis;
  private final SimulatedCluster cluster;
  private int completed;
  private boolean isStopped;

  HistoryClients(Simulation simulation, SimulatedCluster cluster, int count, int maxPauseMillis) {
    this.cluster = cluster;
    List<String> members = cluster.names().subList(0, 3);
    this.simulation = simulation;
    this.maxPauseMillis = maxPauseMillis;
    for (int i = 0; i < count; i++) {
      simulation.addNode(
          "client" + i, node -> next(node, connect(node, members), recorder.newProcess(), ""));
    }
  }

  static KeyValueStore.Client connect(SimulatedNode node, List<String> members) {
    return new KeyValueStore.Client(
        RaftClient.builder(
                Cluster.ofClient(members.stream().map(ClusterPlan::member).toArray(String[]::new)))
            .transport(SimulatedTransport.of(node))
            .ticker(node.clock().ticker())
            .executor(node.executor())
            .random(node.random())
            .build());
  }

  private enum Call {
    DELETE,
    @Weight(2)
    PUT,
    @Weight(2)
    COMPARE_AND_SET,
    @Weight(2)
    APPEND,
    @Weight(3)
    GET
  }

  private void next(SimulatedNode node, KeyValueStore.Client map, int process, String seen) {
    String key = KEYS.get(node.random().nextInt(KEYS.size()));
    String value = process + "." + completed + ";";
    KeyValueModel.Input input =
        switch (Choices.sample(node.random(), Call.class)) {
          case DELETE -> new KeyValueModel.Delete(key);
          case PUT -> new KeyValueModel.Put(key, value);
          case COMPARE_AND_SET -> new KeyValueModel.CompareAndSet(key, seen, value);
          case APPEND -> new KeyValueModel.Append(key, value);
          case GET -> new KeyValueModel.Get(key);
        };
    var call = recorder.invoke(process, input);
    String[] read = {seen};
    send(map, input, value, read)
        .whenComplete((reply, failure) -> {
          if (failure == null) {
            completed++;
            cluster.countAcknowledged();
            call.ok(reply);
          } else if (failure.getCause() instanceof NoLeaderException) {
            call.fail();
          } else {
            call.unknown();
          }
          if (!isStopped) {
            int nextProcess = failure == null ? process : recorder.newProcess();
            Object later =
                node.executor()
                    .schedule(
                        () -> next(node, map, nextProcess, read[0]),
                        node.random().nextInt(maxPauseMillis),
                        TimeUnit.MILLISECONDS);
          }
        });
  }

  private static CompletableFuture<Reply<String>> send(
      KeyValueStore.Client map, KeyValueModel.Input input, String value, String[] read) {
    String key = input.key();
    if (input instanceof KeyValueModel.Get) {
      return map.getAsync(key).thenApply(found -> Reply.value(read[0] = found));
    } else if (input instanceof KeyValueModel.CompareAndSet swap) {
      return map.compareAndSetAsync(key, swap.expected(), value)
          .thenApply(previous -> Reply.doneIf(previous.equals(swap.expected())));
    }
    return (input instanceof KeyValueModel.Append
            ? map.appendAsync(key, value)
            : map.putAsync(key, input instanceof KeyValueModel.Delete ? "" : value))
        .thenApply(previous -> Reply.done());
  }

  /** Returns the history, to which other callers may add their operations. */
  HistoryRecorder<KeyValueModel.Input, Reply<String>> recorder() {
    return recorder;
  }

  int completed() {
    return completed;
  }

  void assertLinearizable() {
    isStopped = true;
    assertThat(completed).as("operations of seed %s", simulation.seed()).isPositive();
    LinearizabilityChecker.ofDefaults(new KeyValueModel()).assertLinearizable(recorder.history());
  }
}
