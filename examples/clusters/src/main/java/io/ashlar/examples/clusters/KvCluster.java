package io.ashlar.examples.clusters;

import io.ashlar.examples.launcher.Waits;
import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.KvClient;
import io.ashlar.kv.NodeState;
import io.ashlar.kv.tool.KvTool;
import io.ashlar.network.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Servers in processes of this machine, with directories in a temporary folder. Not thread-safe.
 */
final class KvCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  final KvClient client;

  private final LocalServers servers = new LocalServers();
  private int added;

  KvCluster(int size) throws IOException {
    for (int i = 0; i < size; i++) {
      allocate();
    }
    for (String name : servers.names()) {
      start(name);
    }
    client =
        KvClient.builder(Cluster.ofClient(servers.members()))
            .startupWait(TIMEOUT)
            .timeout(TIMEOUT)
            .build();
  }

  private String allocate() {
    String name = "n" + ++added;
    servers.add(name);
    return name;
  }

  List<String> names() {
    return servers.names();
  }

  /** Returns a node as {@code name=host:port}. */
  String member(String name) {
    return servers.member(name);
  }

  /** Starts a node that is not a member yet, and returns its name. */
  String startNew() throws IOException {
    String name = allocate();
    start(name);
    return name;
  }

  void start(String name) throws IOException {
    Path config = Path.of(servers.directory(name) + ".properties");
    Files.writeString(
        config,
        "self=%s\nmembers=%s\ndirectory=%s\n"
            .formatted(
                name, servers.members(), servers.directory(name).toString().replace('\\', '/')));
    servers.start(name, KvTool.class, "server", "--config=" + config);
  }

  /** Ends a process as {@code kill -9} does. */
  void kill(String name) {
    servers.kill(name);
    await(status ->
        status.nodes().stream()
            .noneMatch(node -> node.name().equals(name) && node.state() != NodeState.UNREACHABLE));
  }

  /** Deletes the directory of a node that does not run. */
  void wipe(String name) throws IOException {
    servers.wipe(name);
  }

  /** Stops and forgets a node that has left. */
  void retire(String name) throws IOException {
    kill(name);
    servers.remove(name);
  }

  /** Waits until the cluster's status meets a condition. */
  void await(Predicate<ClusterStatus> condition) {
    Waits.until(
        "the cluster has reached the expected state", () -> condition.test(client.status()));
  }

  @Override
  public void close() throws IOException {
    client.close();
    servers.close();
  }
}
