package io.ashlar.raft.engine;

import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The peers whose release describes its commands differently from this one. A description outlives
 * its connection, because a member that restarts may return with the same release.
 *
 * <p>This only spares older members a stop. Safety does not depend on it, because each member also
 * checks a command before it applies it. A peer that has described nothing therefore blocks
 * nothing.
 *
 * <p>Confined to the event loop.
 */
final class PeerSchemas {
  final CommandSchema own;

  /** By the name of the peer. Empty while all releases agree. */
  private final Map<String, byte[]> differing = new HashMap<>();

  PeerSchemas(CommandSchema own) {
    this.own = own;
  }

  /** Records a peer's description, which is empty if it has none. */
  void update(String peer, byte[] description) {
    if (description.length == 0 || Arrays.equals(description, own.description())) {
      differing.remove(peer);
    } else {
      differing.put(peer, description);
    }
  }

  /** Forgets the peers that are neither members nor connected. */
  void retain(Membership membership, Set<String> connected) {
    differing
        .keySet()
        .removeIf(peer ->
            !connected.contains(peer)
                && membership.members().stream().map(Member::name).noneMatch(peer::equals));
  }

  /** Returns why a member could not apply a command, or null if none is known to lack a part. */
  @Nullable String objectionTo(byte[] command, Membership membership) {
    if (differing.isEmpty()) {
      return null;
    }
    for (Member member : membership.members()) {
      byte[] description = differing.get(member.name());
      String part = description == null ? null : own.partUnknownTo(description, command);
      if (part != null) {
        return "the command uses %s, which the release of the member %s lacks: upgrade or remove that member first"
            .formatted(part, member.name());
      }
    }
    return null;
  }
}
