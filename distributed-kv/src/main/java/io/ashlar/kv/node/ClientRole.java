package io.ashlar.kv.node;

import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Handshake;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The role of a process that has no replicas, and learns each topology from the nodes. */
record ClientRole(Links links, Supplier<Topology> topology) implements Role {
  @Override
  public @Nullable Server server() {
    return null;
  }

  @Override
  public void start() {
    links.open(/* servesClients= */ true);
  }

  @Override
  public Handshake handshake() {
    return new Handshake(/* clusterId= */ 0, /* hasDirectory= */ false, /* placement= */ "");
  }

  @Override
  public String explainState() {
    return topology.get().exists()
        ? "knows the cluster id %016x".formatted(topology.get().clusterId())
        : "knows no cluster yet";
  }

  @Override
  public boolean stopsAtFork() {
    return true;
  }

  @Override
  public String stopAtFork(String problem) {
    return problem + ": create a new client";
  }

  /** The peers of a client reach another cluster only if it was told to follow a replacement. */
  @Override
  public boolean followsReplacement() {
    return true;
  }

  @Override
  public void onRequest(Neighbor from, long call, Request request) {
    throw new IllegalStateException(from.name + " has sent a request to a client");
  }
}
