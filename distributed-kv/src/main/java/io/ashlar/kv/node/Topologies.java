package io.ashlar.kv.node;

import io.ashlar.kv.coordinator.Coordinator;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.topology.Topology;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the current topology of a process, and decides which other one replaces it. Confined to the
 * event loop.
 */
final class Topologies {
  private final String name;
  private final Links links;
  private final Coordinator coordinator;

  /** Fails all calls with a message. */
  private final Consumer<String> onFork;

  private volatile Topology current = Topology.NONE;

  /**
   * The error message once this process has found a fork, otherwise null. The metadata has
   * <i>forked</i> if two topologies of one cluster exist, and neither descends from the other.
   */
  private @Nullable String forkMessage;

  /**
   * The connected nodes that are not members of this topology, and whose own topology is a fork of
   * it. Their messages are ignored.
   */
  private final Set<String> forkedNonMembers = new HashSet<>();

  Topologies(String name, Links links, Coordinator coordinator, Consumer<String> onFork) {
    this.name = name;
    this.links = links;
    this.coordinator = coordinator;
    this.onFork = onFork;
  }

  /** Called by any thread. */
  Topology current() {
    return current;
  }

  /** Returns why this process has stopped, if it has found a fork. */
  Optional<String> fork() {
    return Optional.ofNullable(forkMessage);
  }

  /** Adopts a topology if it is newer. */
  void adopt(Topology next, Role role) {
    Topology last = current;
    if (next.isForkOf(last) && role.stopsAtFork()) {
      stopAtFork(role);
    }
    boolean isSameCluster = !last.exists() || last.clusterId() == next.clusterId();
    if (forkMessage == null
        && (isSameCluster ? next.isNewerThan(last) : role.followsReplacement() && next.exists())
        && role.tryAdmit(next)) {
      current = next;
      role.adopt(
          last,
          next,
          () -> {
            links.setEpoch(next.epoch());
            coordinator.adopt(next);
          });
    }
  }

  /**
   * Fails all calls and stops exchanging data, because the other side of the fork may use the same
   * bucket ids for different buckets.
   */
  private void stopAtFork(Role role) {
    String problem =
        "has found that the cluster's metadata was rolled back, by a restored directory or a recovery";
    forkMessage = name + " " + role.stopAtFork(problem);
    onFork.accept(forkMessage);
  }

  /** A removed node that returns must not stop the cluster. It fails when it sees our topology. */
  void onTopology(Neighbor from, Topology theirs, Role role) {
    if (current.hasDirectories() && current.member(from.name) == null && theirs.isForkOf(current)) {
      forkedNonMembers.add(from.name);
    } else {
      adopt(theirs, role);
    }
  }

  /** Returns whether a fork forbids handling a message. */
  boolean ignores(Neighbor from, Lane lane) {
    return (forkMessage != null && lane != Lane.CONTROL) || forkedNonMembers.contains(from.name);
  }

  void onDisconnected(Neighbor neighbor) {
    forkedNonMembers.remove(neighbor.name);
  }
}
