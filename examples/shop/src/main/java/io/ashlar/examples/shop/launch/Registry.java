package io.ashlar.examples.shop.launch;

import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.slf4j.LoggerFactory;

/**
 * The service registry: a Raft group of one member. Production would have three. While it is down,
 * its clients keep their last lists.
 */
final class Registry {
  private Registry() {}

  /** Runs the member. The arguments are its address and its directory. */
  public static void main(String[] arguments) throws InterruptedException {
    Cluster cluster =
        Cluster.of("registry", arguments[0]).withBootstrap().withDirectory(Path.of(arguments[1]));
    try (RaftNode node =
        RaftNode.builder(cluster).stateMachine(new MapStateMachine()).serveClients().build()) {
      LoggerFactory.getLogger(Registry.class).info("{} is running", node);
      new CountDownLatch(1).await();
    }
  }
}
