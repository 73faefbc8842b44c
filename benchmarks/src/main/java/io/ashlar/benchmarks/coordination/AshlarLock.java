package io.ashlar.benchmarks.coordination;

import io.ashlar.benchmarks.remote.ServerProcesses;
import io.ashlar.benchmarks.storage.TemporaryFolder;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.DistributedLock;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Ashlar's lock on a Raft group of three processes, each of which fsyncs its log. */
public final class AshlarLock implements MeasuredLock {
  private static final List<String> NAMES = List.of("alpha", "beta", "gamma");

  private final TemporaryFolder folder = new TemporaryFolder();
  private final ServerProcesses servers;
  private final RaftClient client;
  private final Coordinator coordinator;
  private final DistributedLock lock;

  AshlarLock() throws IOException {
    String members =
        NAMES.stream()
            .map(name -> name + "=127.0.0.1:" + FreePorts.next())
            .collect(Collectors.joining(","));
    servers =
        ServerProcesses.start(
            AshlarLock.class,
            NAMES.stream()
                .map(name -> List.of(name, members, folder.path().resolve(name).toString()))
                .toList());
    client = RaftClient.builder(Cluster.ofClient(members)).timeout(Duration.ofMinutes(2)).build();
    ReplicatedMap map = ReplicatedMap.of(client);
    map.put("ready", new byte[1]); // Waits for the first election.
    coordinator = RaftCoordinator.of(map);
    lock = coordinator.lock("report");
  }

  /** Runs the member with a name, a list of all members and a directory. */
  public static void main(String[] arguments) throws Exception {
    Cluster cluster =
        Cluster.of(arguments[0], arguments[1]).withDirectory(Path.of(arguments[2])).withBootstrap();
    ServerProcesses.serve(() -> {
      RaftNode node =
          RaftNode.builder(cluster).stateMachine(new MapStateMachine()).serveClients().build();
      return node::close;
    });
  }

  @Override
  public void runLocked(Runnable task) {
    try (DistributedLock.Hold _ = lock.acquire()) {
      task.run();
    }
  }

  @Override
  public void close() throws IOException {
    coordinator.close();
    client.close();
    servers.close();
    folder.close();
  }
}
