package io.ashlar.raft.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.KeyValueModel;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Outside clients of the map in a simulation, which record their history. */
final class MapClients {
  private final Simulation simulation;
  private final HistoryRecorder<KeyValueModel.Input, Reply<String>> recorder =
      new HistoryRecorder<>();
  private final int maxPauseMillis;
  private final SimulatedCluster cluster;
  private int completed;
  private boolean isStopped;

  MapClients(Simulation simulation, SimulatedCluster cluster, int count, int maxPauseMillis) {
    this.cluster = cluster;
    List<String> members = cluster.names().subList(0, 3);
    this.simulation = simulation;
    this.maxPauseMillis = maxPauseMillis;
    for (int i = 0; i < count; i++) {
      simulation.addNode(
          "client" + i, node -> next(node, connect(node, members), recorder.newProcess(), ""));
    }
  }

  static ReplicatedMap connect(SimulatedNode node, List<String> members) {
    return ReplicatedMap.of(
        RaftClient.builder(
                Cluster.ofClient(members.stream().map(ClusterPlan::member).toArray(String[]::new)))
            .transport(SimulatedTransport.of(node))
            .ticker(node.clock().ticker())
            .executor(node.executor())
            .random(node.random())
            .build());
  }

  private void next(SimulatedNode node, ReplicatedMap map, int process, String seen) {
    String key = "key" + node.random().nextInt(4);
    String value = process + "." + completed + ";";
    KeyValueModel.Input input =
        switch (node.random().nextInt(10)) {
          case 0 -> new KeyValueModel.Delete(key);
          case 1, 2 -> new KeyValueModel.Put(key, value);
          case 3, 4 -> new KeyValueModel.CompareAndSet(key, seen, value);
          case 5, 6 -> new KeyValueModel.Append(key, value);
          default -> new KeyValueModel.Get(key);
        };
    var call = recorder.invoke(process, input);
    String[] read = {seen};
    Object unused =
        send(map, input, value.getBytes(UTF_8), read)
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
      ReplicatedMap map, KeyValueModel.Input input, byte[] value, String[] read) {
    String key = input.key();
    if (input instanceof KeyValueModel.Get) {
      return map.getAsync(key)
          .thenApply(found -> Reply.value(read[0] = found == null ? "" : new String(found, UTF_8)));
    } else if (input instanceof KeyValueModel.CompareAndSet swap) {
      return map.compareAndSetAsync(
              key, swap.expected().isEmpty() ? null : swap.expected().getBytes(UTF_8), value)
          .thenApply(Reply::doneIf);
    } else if (input instanceof KeyValueModel.Delete) {
      return map.deleteAsync(key).thenApply(existed -> Reply.done());
    }
    return (input instanceof KeyValueModel.Put
            ? map.putAsync(key, value)
            : map.appendAsync(key, value))
        .thenApply(existed -> Reply.done());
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
