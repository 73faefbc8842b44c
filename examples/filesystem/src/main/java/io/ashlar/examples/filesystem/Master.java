package io.ashlar.examples.filesystem;

import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;

/** One of the three members of the master. The leader also runs {@link Repair}. */
final class Master implements Node {
  private final RaftNode raft;
  private final ChunkServers servers;

  Master(Settings settings) {
    Cluster cluster =
        Cluster.of(settings.text("NODE"), settings.text("MASTERS"))
            .withBootstrap()
            .withDirectory(settings.directory());
    Namespace namespace = new Namespace();
    raft =
        RaftNode.builder(cluster)
            .stateMachine(namespace)
            .timeout(settings.timeout())
            .serveClients()
            .build();
    servers = new ChunkServers(settings.timeout());
    // Rejects wrong settings now, rather than after an election.
    new Repair(raft, namespace, servers, settings, 0);
    raft.leadership().lead(token -> new Repair(raft, namespace, servers, settings, token).run());
  }

  @Override
  public void close() {
    raft.close();
    servers.close();
  }
}
