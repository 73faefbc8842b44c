package io.ashlar.raft;

import io.ashlar.network.Cluster;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.testkit.simulation.SimulatedNode;
import java.util.List;
import java.util.stream.Stream;

/**
 * Whole members in virtual time: the code of production, from its event loop to its log, on the
 * disk and the network of a simulated node.
 */
public final class VirtualNodes {
  /** The names of the simulated nodes, which are also those of the members. */
  public static final List<String> NAMES = List.of("alpha", "beta", "gamma");

  private static final int PORT = 7100;

  private VirtualNodes() {}

  /** Returns the options of the member that a simulated node starts in its present incarnation. */
  public static RaftNodeBuilder member(SimulatedNode node) {
    return member(node, node.name());
  }

  /** Returns the options of a member that runs on a node of another name. */
  public static RaftNodeBuilder member(SimulatedNode node, String self) {
    return RaftNode.builder(
            Cluster.of(
                    self,
                    Stream.concat(NAMES.stream(), Stream.of(self))
                        .distinct()
                        .map(name -> name + "=" + name + ":" + PORT)
                        .toArray(String[]::new))
                .withDirectory(node.fileSystem().getPath("/")))
        .transport(SimulatedTransport.of(node))
        .executors(node::executor)
        .ticker(node.clock().ticker())
        .random(node.random());
  }
}
