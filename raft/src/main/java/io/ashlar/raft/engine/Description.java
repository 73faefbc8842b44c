package io.ashlar.raft.engine;

import io.ashlar.network.peer.PeerStatus;
import io.ashlar.raft.core.CoreStatus;
import io.ashlar.raft.core.MemberStatus;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.core.VoteDecision;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Explains the state of a member in a few lines: who leads or why there is no leader, then one line
 * for each other member.
 *
 * @param self the member
 * @param members all members
 * @param links the connections to the others
 */
record Description(Member self, Members members, List<PeerStatus> links) {
  /**
   * Returns the text.
   *
   * @param status the state of the algorithm, or null if this member has not joined yet
   * @param needed how many other members must accept a new one
   */
  String of(@Nullable CoreStatus status, int needed) {
    StringBuilder text = new StringBuilder(self.name()).append(' ');
    if (status == null) {
      text.append("is new and has not joined yet: ")
          .append(needed)
          .append(" other members must accept it once");
    } else if (status.role() == Role.LEADER) {
      text.append("leads in term ").append(status.term());
    } else if (status.leader() != 0) {
      text.append("follows ")
          .append(members.name(status.leader()))
          .append(" in term ")
          .append(status.term());
    } else {
      text.append("knows no leader in term ")
          .append(status.term())
          .append(": it reaches ")
          .append(1 + links.stream().filter(PeerStatus::connected).count())
          .append(" of ")
          .append(members.size())
          .append(" members including itself, and a leader needs ")
          .append(members.majority());
    }
    for (PeerStatus link : links) {
      text.append("\n  ").append(link);
      VoteDecision decision = status == null ? null : decision(status, link.name());
      if (decision != null) {
        text.append(", ").append(decision);
      }
    }
    return text.toString();
  }

  /** Returns how a member has answered the last candidacy, if that matters now. */
  private @Nullable VoteDecision decision(CoreStatus status, String peer) {
    if (status.leader() == 0) {
      for (MemberStatus other : status.peers()) {
        if (peer.equals(members.name(other.member()))) {
          return other.lastDecision();
        }
      }
    }
    return null;
  }
}
