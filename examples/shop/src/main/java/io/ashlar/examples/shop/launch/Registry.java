package io.ashlar.examples.shop.launch;

import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;

/**
 * The service registry: a Raft group of one member. Production would have three. While it is down,
 * its clients keep the last known endpoints.
 */
final class Registry implements Node {
  private final RaftNode node;

  Registry(Settings settings) {
    Cluster cluster =
        Cluster.of("registry", settings.text("REGISTRY"))
            .withBootstrap()
            .withDirectory(settings.directory());
    node = RaftNode.builder(cluster).stateMachine(new MapStateMachine()).serveClients().build();
  }

  @Override
  public void close() {
    node.close();
  }
}
