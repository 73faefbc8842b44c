package io.ashlar.raft.engine;

import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.core.RoleChange;
import io.ashlar.raft.core.SnapshotMark;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the role of this member: to the application, in the log and as a status.
 *
 * <p>Confined to the event loop, except where a method says otherwise.
 */
final class Roles {
  private static final Logger LOG = LoggerFactory.getLogger(Roles.class);

  /** After so many checks without a leader the log says why there is none. */
  private static final int PATIENT_CHECKS = 10;

  private final Members members;
  private final Member self;
  private final LeaderListeners leadership;

  /** Counts the elections in which this member was a candidate. For any thread. */
  private final LongAdder candidacies = new LongAdder();

  private RoleChange latest = new RoleChange(Role.FOLLOWER, 0, 0, "");
  private int checksWithoutLeader;

  /** Read by any thread. */
  private volatile NodeStatus status = new NodeStatus(0, false, Optional.empty(), 0, 0, 0);

  Roles(Members members, Member self, LeaderListeners leadership) {
    this.members = members;
    this.self = self;
    this.leadership = leadership;
  }

  /**
   * Reports a change.
   *
   * @return whether this member has just lost its leadership
   */
  boolean change(RoleChange next) {
    RoleChange previous = latest;
    latest = next;
    boolean hasLost = previous.role() == Role.LEADER && next.role() != Role.LEADER;
    if (hasLost) {
      leadership.lost();
    }
    if (next.role() == Role.CANDIDATE) {
      candidacies.increment();
    }
    leadership.setLeader(members.name(next.leader()));
    // A member without a majority asks again and again.
    if (next.role() != previous.role()
        || next.term() != previous.term()
        || next.leader() != previous.leader()) {
      log(next);
    }
    return hasLost;
  }

  private void log(RoleChange next) {
    String leader = members.name(next.leader());
    String verb =
        switch (next.role()) {
          case LEADER -> "leads";
          case CANDIDATE -> "asks for votes";
          case PRE_CANDIDATE -> "asks whether it would get votes";
          case FOLLOWER -> leader == null ? "waits for a leader" : "follows " + leader;
        };
    LOG.info("{} {} in term {}: {}", self.name(), verb, next.term(), members.named(next.reason()));
  }

  /**
   * Reports the leadership once this member has applied an entry of its own term, and so all
   * commands of earlier leaders.
   */
  void applied(SnapshotMark last, long term) {
    if (latest.role() == Role.LEADER && last.term() == term && leadership.token().isEmpty()) {
      leadership.gained(term);
    }
  }

  /** Returns the leader that this member knows. */
  Optional<String> leader() {
    return leadership.leader();
  }

  /** Called at regular intervals. Returns whether a missing leader has to be explained now. */
  boolean lacksLeader() {
    checksWithoutLeader = leadership.leader().isPresent() ? 0 : checksWithoutLeader + 1;
    return checksWithoutLeader == PATIENT_CHECKS;
  }

  /** This member takes no further part. */
  void end(String reason) {
    leadership.lost();
    leadership.setLeader(null);
    latest = new RoleChange(Role.FOLLOWER, latest.term(), 0, reason);
  }

  /** Sets the status that other threads see. */
  void publish(RaftCore core, long appliedIndex) {
    status =
        new NodeStatus(
            core.term(),
            latest.role() == Role.LEADER,
            leadership.leader(),
            core.lastIndex(),
            core.commitIndex(),
            appliedIndex);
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
