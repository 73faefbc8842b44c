package io.ashlar.raft.engine;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.core.RoleChange;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.wire.MemberReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the role of this member: to the application, in the log and as a status.
 *
 * <p>Confined to the event loop, except where a method says otherwise.
 */
final class RoleReporter {
  private static final Logger LOG = LoggerFactory.getLogger(RoleReporter.class);

  /** A missing leader is logged after this many consecutive checks, which take five seconds. */
  private static final int FIRST_WARNING_CHECKS = 10;

  /** Matches a member id in the core's messages, so that the log can show the name instead. */
  private static final Pattern ID = Pattern.compile("\\b(?:member|leader) (\\d+)\\b");

  /** The log repeats the explanation once a minute. */
  private static final int REPEAT_CHECKS = 120;

  private final String label;
  private final IntFunction<String> names;
  private final List<Consumer<List<String>>> memberListeners = new CopyOnWriteArrayList<>();

  /** Read by any thread. */
  private volatile List<MemberReport> members = List.of();

  private final LeaderListeners leadership;

  /** Counts the elections in which this member was a candidate. Accessed by any thread. */
  private final LongAdder candidacies = new LongAdder();

  private RoleChange latest = new RoleChange(Role.FOLLOWER, /* term= */ 0, NO_MEMBER, "");
  private int checksWithoutLeader;

  /** Read by any thread. */
  private volatile NodeStatus status =
      new NodeStatus(
          /* term= */ 0,
          /* isLeader= */ false,
          /* leader= */ Optional.empty(),
          /* lastIndex= */ 0,
          /* commitIndex= */ 0,
          /* appliedIndex= */ 0,
          /* isVoter= */ false,
          Membership.NO_CLUSTER_ID);

  RoleReporter(String label, IntFunction<String> names, LeaderListeners leadership) {
    this.label = label;
    this.names = names;
    this.leadership = leadership;
  }

  /**
   * Reports a change.
   *
   * @return whether this member has just lost its leadership
   */
  boolean onRoleChange(RoleChange next) {
    RoleChange previous = latest;
    latest = next;
    boolean hasLost = previous.role() == Role.LEADER && next.role() != Role.LEADER;
    if (hasLost) {
      leadership.lost();
    }
    if (next.role() == Role.CANDIDATE) {
      candidacies.increment();
    }
    leadership.setLeader(next.leader() == NO_MEMBER ? null : names.apply(next.leader()));
    // A member without a majority repeats its pre-vote, which is logged only once.
    if (next.role() != previous.role()
        || next.term() != previous.term()
        || next.leader() != previous.leader()) {
      log(next);
    }
    return hasLost;
  }

  private void log(RoleChange next) {
    String leader = leadership.leader().orElse(null);
    String verb =
        switch (next.role()) {
          case LEADER -> "leads";
          case CANDIDATE -> "asks for votes";
          case PRE_CANDIDATE -> "starts a pre-vote";
          case FOLLOWER -> leader == null ? "waits for a leader" : "follows " + leader;
        };
    String reason =
        ID.matcher(next.reason())
            .replaceAll(id -> Matcher.quoteReplacement(names.apply(Integer.parseInt(id.group(1)))));
    LOG.info("{} {} in term {}: {}", label, verb, next.term(), reason);
  }

  /**
   * Reports the leadership once this member has applied an entry of its own term, and so all
   * commands of earlier leaders.
   */
  void onApplied(SnapshotMark last, long term) {
    if (latest.role() == Role.LEADER && last.term() == term && leadership.token().isEmpty()) {
      leadership.gained(term);
    }
  }

  /** Logs why there is no leader, if that has lasted for a while. Called at regular intervals. */
  void maybeWarnOfMissingLeader(Supplier<String> explanation) {
    checksWithoutLeader = leadership.leader().isPresent() ? 0 : checksWithoutLeader + 1;
    if (checksWithoutLeader % REPEAT_CHECKS == FIRST_WARNING_CHECKS) {
      LOG.warn("{}", explanation.get());
    }
  }

  /** Reports that this member has stopped. */
  void onStopped(String reason) {
    leadership.lost();
    leadership.setLeader(null);
    latest = new RoleChange(Role.FOLLOWER, latest.term(), NO_MEMBER, reason);
  }

  /** Sets the status that other threads see. */
  void publish(RaftCore core, int self, long appliedIndex) {
    Membership committed = core.committedMembership();
    status =
        new NodeStatus(
            core.term(),
            latest.role() == Role.LEADER,
            leadership.leader(),
            core.lastIndex(),
            core.commitIndex(),
            appliedIndex,
            committed.isVoter(self) && !committed.isJoint(),
            core.membership().clusterId());
  }

  /** Sets the members that other threads see. */
  void publish(List<MemberReport> next) {
    List<String> before = memberNames();
    members = next;
    if (!before.equals(memberNames())) {
      memberListeners.forEach(listener -> listener.accept(memberNames()));
    }
  }

  private List<String> memberNames() {
    return members.stream().map(report -> report.member().name()).distinct().toList();
  }

  /** Reports the names of the members, now and after each change. */
  void onMembers(Consumer<List<String>> listener) {
    memberListeners.add(listener);
    listener.accept(memberNames());
  }

  /** Called by any thread. */
  List<MemberReport> members() {
    return members;
  }

  /** Called by any thread. */
  NodeStatus status() {
    return status;
  }

  /** Called by any thread. */
  long candidacies() {
    return candidacies.sum();
  }
}
