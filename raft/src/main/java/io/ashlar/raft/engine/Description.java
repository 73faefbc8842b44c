package io.ashlar.raft.engine;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.network.peer.PeerStatus;
import io.ashlar.raft.core.CoreStatus;
import io.ashlar.raft.core.MemberStatus;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.wire.MemberReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Explains the state of a member: who leads or why there is no leader, and a line for each peer.
 */
record Description(String self, RaftCore core, Network network, GroupBootstrap bootstrap) {
  String text() {
    CoreStatus status = core.status();
    StringBuilder text = new StringBuilder(summary());
    for (PeerStatus link : network.status()) {
      text.append("\n  ").append(link);
      for (MemberStatus other : status.peers()) {
        Member member = core.membership().find(other.member());
        if (member != null && member.name().equals(link.name())) {
          text.append(details(member, other));
        }
      }
    }
    return text.toString();
  }

  private String details(Member member, MemberStatus status) {
    String role = member.isVoter() ? "" : ", is a learner";
    if (isReplaced(member)) {
      return ", but has lost its former directory";
    } else if (core.role() == Role.LEADER) {
      return role + ", lag " + (core.lastIndex() - status.matchIndex());
    }
    return core.leader() == NO_MEMBER && status.lastDecision() != null
        ? role + ", " + status.lastDecision()
        : role;
  }

  /** Returns the first line. */
  String summary() {
    Membership membership = core.membership();
    String term = " in term " + core.term();
    if (core.role() == Role.LEADER) {
      return self + " leads" + term;
    } else if (!membership.members().isEmpty()
        && membership.members().stream().noneMatch(member -> member.name().equals(self))) {
      return self + " is not a member of its group: it was removed, or has not been added yet";
    } else if (core.leader() != NO_MEMBER) {
      return self
          + " follows "
          + network.nameOf(core.leader())
          + term
          + (membership.isVoter(network.id()) ? "" : " without a vote");
    } else if (membership.members().isEmpty()) {
      return self
          + " "
          + bootstrap.describe()
          + network.connected().values().stream()
              .map(peer -> recoveryAdvice(peer.membership()))
              .max(Comparator.naturalOrder())
              .orElse("");
    }
    List<Member> voters = membership.members().stream().filter(Member::isOldVoter).toList();
    return "%s knows no leader%s: it reaches %d of %d members including itself, and a leader needs %d%s"
        .formatted(
            self,
            term,
            voters.stream().filter(voter -> network.isLive(voter.id())).count(),
            voters.size(),
            voters.size() / 2 + 1,
            recoveryAdvice(membership));
  }

  /** Returns whether another incarnation runs under the name of a member. */
  private boolean isReplaced(Member member) {
    return !network.isLive(member.id())
        && (member.name().equals(self) || network.connected().containsKey(member.name()));
  }

  /** Explains how to recover if a majority has lost its directories, or returns an empty string. */
  private String recoveryAdvice(Membership membership) {
    List<Member> lost =
        membership.members().stream().filter(Member::isVoter).filter(this::isReplaced).toList();
    return lost.isEmpty() || membership.isQuorum(id -> !lost.contains(membership.find(id)))
        ? ""
        : ". The directories of "
            + lost.stream().map(Member::name).toList()
            + " are lost, and with them the majority. Stop all members, and use RaftRecovery: recover a survivor, or restore a backup";
  }

  List<MemberReport> members(Membership membership) {
    Map<Integer, Long> lags = new HashMap<>();
    if (core.role() == Role.LEADER) {
      core.status()
          .peers()
          .forEach(peer -> lags.put(peer.member(), core.lastIndex() - peer.matchIndex()));
    }
    return membership.members().stream()
        .map(member ->
            new MemberReport(
                member,
                member.id() != NO_MEMBER && member.id() == core.leader(),
                network.isLive(member.id()),
                lags.getOrDefault(member.id(), 0L)))
        .toList();
  }

  /** Returns the name of a leader that this member can reach, or an empty string. */
  String reachableLeader() {
    return core.leader() != NO_MEMBER && network.isLive(core.leader())
        ? network.nameOf(core.leader())
        : "";
  }
}
