package io.ashlar.raft.engine;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.network.Addresses;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.wire.Handshake;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Connects to new members and disconnects from removed ones. A member that was away may not know
 * its new leader, so it also connects to the members that its peers list in newer memberships. A
 * configured address takes precedence over the address in a membership. Confined to the event loop.
 */
final class AddressBook {
  /**
   * A removed member stays connected for this many checks (five seconds), so that it learns of its
   * removal.
   */
  private static final int GRACE_CHECKS = 10;

  private final Peers peers;
  private final boolean ownsPeers;
  private final RaftCore core;
  private final Network network;
  private final RollbackDetector rollbacks;
  private final Map<String, String> known = new TreeMap<>();
  private final Map<String, Integer> absentChecks = new HashMap<>();

  AddressBook(
      Peers peers, boolean ownsPeers, RaftCore core, Network network, RollbackDetector rollbacks) {
    this.peers = peers;
    this.ownsPeers = ownsPeers;
    this.core = core;
    this.network = network;
    this.rollbacks = rollbacks;
  }

  /** Returns the addresses of the members that should be connected, by name. */
  private Map<String, String> wanted() {
    Map<String, String> wanted = new TreeMap<>();
    core.membership().members().forEach(member -> wanted.put(member.name(), member.address()));
    for (Handshake peer : network.connected().values()) {
      if (peer.membershipIndex() > Math.min(core.membershipIndex(), core.commitIndex())) {
        peer.membership()
            .members()
            .forEach(member -> wanted.putIfAbsent(member.name(), member.address()));
      }
    }
    wanted.remove(peers.cluster().self());
    return wanted;
  }

  /** Connects to new members. */
  void update() {
    wanted()
        .forEach((name, address) -> {
          if (!address.equals(known.put(name, address))) {
            peers.add(name, peers.cluster().members().getOrDefault(name, Addresses.parse(address)));
          }
        });
  }

  /** Disconnects removed members after their grace period. Called at regular intervals. */
  void disconnectFormerMembers() {
    if (!ownsPeers || core.membershipIndex() > core.commitIndex() || core.leader() == NO_MEMBER) {
      return;
    }
    Set<String> wanted = wanted().keySet();
    for (String name : List.copyOf(known.keySet())) {
      if (wanted.contains(name) || name.equals(network.nameOf(core.leader()))) {
        absentChecks.remove(name);
      } else if (absentChecks.merge(name, 1, Integer::sum) >= GRACE_CHECKS) {
        absentChecks.remove(name);
        known.remove(name);
        rollbacks.forget(name);
        peers.remove(name);
      }
    }
  }
}
