package io.ashlar.raft;

import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.wire.MemberReport;
import java.util.List;

/**
 * A member as the leader, or another member, sees it.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param name its name
 * @param address its {@code host:port}
 * @param id its incarnation, which changes when it loses its directory, and can change when it is
 *     removed and added again; 0 before it has connected
 * @param role its role in the group
 * @param isConnected whether the observing member can send to it
 * @param lag the number of the leader's entries that it lacks; 0 unless the leader is the observer
 */
public record GroupMember(
    String name, String address, int id, Role role, boolean isConnected, long lag) {
  /** The role of a member in its group. */
  public enum Role {
    /** The voter that leads. */
    LEADER,
    /** Another voter. */
    FOLLOWER,
    /** A learner that becomes a voter once it has caught up. */
    JOINING,
    /** A member that receives the log and never votes. */
    LEARNER
  }

  static List<GroupMember> of(List<MemberReport> reports) {
    return reports.stream().map(GroupMember::of).toList();
  }

  private static GroupMember of(MemberReport report) {
    Member member = report.member();
    Role role =
        switch (member.status()) {
          case LEARNER -> Role.LEARNER;
          case STAGING -> Role.JOINING;
          default -> report.isLeader() ? Role.LEADER : Role.FOLLOWER;
        };
    return new GroupMember(
        member.name(), member.address(), member.id(), role, report.isConnected(), report.lag());
  }

  /** {@return whether this member votes} */
  public boolean isVoter() {
    return role == Role.LEADER || role == Role.FOLLOWER;
  }
}
