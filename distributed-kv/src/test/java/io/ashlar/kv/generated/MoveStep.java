package io.ashlar.kv.generated;

import io.ashlar.kv.node.Server;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Topology;
import org.jspecify.annotations.Nullable;

/** The steps of a partition move, as an observer of all nodes sees them. */
enum MoveStep {
  /** The move is committed, and no new replica has begun to copy. */
  ANNOUNCE,
  /** The new replicas pull from the old ones. */
  COPY,
  /** A new replica has verified its copy, and waits for the switch. */
  SWITCH,
  /** The switch is committed, and some node has yet to learn that and to delete its old shards. */
  CLEAN_UP;

  /** Returns the current step, or null if no move is in progress. */
  static @Nullable MoveStep of(SimulatedNodes nodes) {
    Topology newest = nodes.topology();
    if (!hasChangingMembers(newest)) {
      return nodes.servers().values().stream()
              .anyMatch(server -> hasChangingMembers(server.topology()))
          ? CLEAN_UP
          : null;
    }
    MoveStep step = ANNOUNCE;
    for (Member member : newest.members()) {
      Server server = nodes.servers().get(member.name());
      Progress progress = server == null ? Progress.NONE : server.progress();
      if (progress.incarnation() != 0 && progress.layout() == newest.layout()) {
        if (progress.toCopy() > 0) {
          step = COPY;
        } else if (nodes.receivers().contains(member.name())) {
          return SWITCH;
        }
      }
    }
    return step;
  }

  private static boolean hasChangingMembers(Topology topology) {
    return topology.members().stream().anyMatch(member -> member.role() != Member.Role.ACTIVE);
  }
}
