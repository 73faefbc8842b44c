package io.ashlar.kv.control;

import io.ashlar.kv.link.Links;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Topology;
import io.ashlar.raft.GroupMember;
import io.ashlar.raft.MembershipChange;
import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.RaftNode;
import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Chooses up to five members that are not leaving as the voters of the metadata group. Confined to
 * the event loop.
 */
final class VoterSelector {
  /**
   * The minimum interval between changes, because the group's member list can be half a second out
   * of date.
   */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

  /**
   * The timeout of a membership change. It is short, because a delayed request could remove a voter
   * long after the reason for the removal has passed.
   */
  private static final Duration CHANGE_TIMEOUT = Duration.ofMillis(500);

  private static final int MIN_FAULT_TOLERANT_VOTERS = 3;

  private final Links links;
  private @Nullable CompletableFuture<?> change;
  private long changeNanos;

  VoterSelector(Links links) {
    this.links = links;
  }

  static boolean includes(RaftNode leader, String name) {
    return leader.members().stream().anyMatch(member -> member.name().equals(name));
  }

  /**
   * Returns whether a node has its vote back, or needs none. Both sides must agree: a node with an
   * old copy of its directory believes that it votes, and the leader's list may not show the
   * restart yet.
   */
  static boolean hasHealed(RaftNode leader, String name, Heartbeat heartbeat) {
    return leader.members().stream()
        .filter(member -> member.name().equals(name))
        .allMatch(member -> heartbeat.votes() && member.isVoter() && member.isConnected());
  }

  /**
   * Starts the next change. Additions come first, so that the group never tolerates fewer failures.
   */
  void adjust(RaftNode leader, Topology topology, long now) {
    NodeStatus status = leader.status();
    boolean isSettled = status.isVoter() && status.commitIndex() == status.lastIndex();
    if (!isSettled || (change != null && (!change.isDone() || now - changeNanos < PAUSE_NANOS))) {
      return;
    }
    Set<String> voters = new TreeSet<>();
    leader.members().forEach(member -> voters.add(member.name()));
    List<Member> staying =
        topology.members().stream().filter(member -> !member.isLeaving()).toList();
    Set<String> leaving = new TreeSet<>(voters);
    staying.forEach(member -> leaving.remove(member.name()));
    Optional<MembershipChange> next =
        staying.stream()
            .filter(member -> voters.size() - leaving.size() < Topology.MAX_VOTERS)
            .filter(member ->
                !voters.contains(member.name()) && links.heartbeatOf(member.name()) != null)
            .findFirst()
            .map(member -> addition(member, leaving))
            .or(() ->
                leaving.stream()
                    .filter(name -> mayRemove(leader, name, staying))
                    .findFirst()
                    .map(MembershipChange::remove));
    if (next.isPresent()) {
      change =
          Deadline.after(CHANGE_TIMEOUT, () -> now)
              .callAsync(() -> leader.client().changeAsync(next.get()));
      changeNanos = now;
    }
  }

  /**
   * A voter stays until its successor votes, because a group of two would not survive a lost disk.
   */
  private static boolean mayRemove(RaftNode leader, String name, List<Member> staying) {
    List<String> voters =
        leader.members().stream().filter(GroupMember::isVoter).map(GroupMember::name).toList();
    return !voters.contains(name)
        || staying.stream().map(Member::name).filter(voters::contains).count()
            >= Math.min(MIN_FAULT_TOLERANT_VOTERS, staying.size());
  }

  private static MembershipChange addition(Member member, Set<String> leaving) {
    String address = member.name() + "=" + member.address();
    return leaving.isEmpty()
        ? MembershipChange.add(address)
        : MembershipChange.replace(leaving.iterator().next(), address);
  }
}
