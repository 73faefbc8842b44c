package io.ashlar.raft.engine;

import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.wire.Handshake;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether this member bootstraps a new group.
 *
 * <p>A member with an empty directory cannot tell whether it is new or has lost its data. A group
 * is therefore bootstrapped only while <i>all</i> founders (the configured initial members) are
 * connected and new, and only by the first founder. Even if two of three members lose their
 * directories, they never start a second group. A member that was restored from a backup takes the
 * place of the first founder.
 *
 * <p>Confined to the event loop.
 */
final class GroupBootstrap {
  private final RaftSettings settings;
  private final RaftCore core;
  private final Network network;
  private final long clusterId;
  private Membership proposed = Membership.NONE;

  GroupBootstrap(RaftSettings settings, RaftCore core, Network network) {
    this.settings = settings;
    this.core = core;
    this.network = network;
    this.clusterId = settings.random().nextLong() | 1; // never NO_CLUSTER_ID
  }

  /** Starts or stops the first election. */
  void update() {
    if (core.membership().members().isEmpty()) {
      Membership next =
          isBootstrapCandidate() && missingFounders().isEmpty() ? founders() : Membership.NONE;
      if (!next.equals(proposed)) {
        proposed = next;
        core.bootstrap(next);
      }
    }
  }

  private boolean isBootstrapCandidate() {
    int position = settings.founders().indexOf(settings.cluster().self());
    return isRestored() ? position >= 0 : position == 0 && network.isNew();
  }

  private boolean isRestored() {
    return core.membership().clusterId() != Membership.NO_CLUSTER_ID;
  }

  /** Returns the other founders that are not connected, not new, or configured differently. */
  private List<String> missingFounders() {
    return settings.founders().stream()
        .filter(name -> {
          Handshake peer = network.connected().get(name);
          return !name.equals(settings.cluster().self())
              && (peer == null || !peer.founders().equals(settings.founders()));
        })
        .toList();
  }

  private Membership founders() {
    List<Member> members = new ArrayList<>();
    int version = Integer.MAX_VALUE;
    for (String name : settings.founders()) {
      Handshake founder = network.connected().getOrDefault(name, network.handshakeFor(name));
      members.add(new Member(founder.id(), name, founder.address(), Member.Status.VOTER, ""));
      version = Math.min(version, founder.version());
    }
    Membership restored = core.membership();
    return new Membership(
        isRestored() ? restored.clusterId() : clusterId,
        Math.max(version, restored.version()),
        members);
  }

  /** Explains why this member belongs to no group, as the rest of a sentence. */
  String describe() {
    if (!isRestored()
        && !(network.isNew() && settings.founders().contains(settings.cluster().self()))) {
      return "has no log and cannot bootstrap a group: it waits until a leader adds or heals it";
    }
    return "is %s and has not joined yet: all of %s must be connected at the same time, with the same members and%s empty directories and state machines; it waits for %s"
        .formatted(
            isRestored() ? "restored" : "new",
            settings.founders(),
            isRestored() ? " otherwise" : "",
            missingFounders());
  }
}
