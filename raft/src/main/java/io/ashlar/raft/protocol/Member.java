package io.ashlar.raft.protocol;

/**
 * One incarnation of a member, as a {@link Membership} lists it.
 *
 * @param id identifies the incarnation, that is, one vote and one log. A member that loses its disk
 *     returns with another id. Positive, or {@link #NO_MEMBER} for a new member that has not
 *     connected yet
 * @param name the name that operators use; two incarnations share it while one replaces the other
 * @param address where the member accepts connections; opaque to the algorithm
 * @param status whether the member votes
 * @param replaces the name of the voter that leaves when this member is promoted, or empty
 */
public record Member(int id, String name, String address, Status status, String replaces) {
  /**
   * Stands for the absence of an id: no vote, no known leader, or a member that has not connected
   * yet.
   */
  public static final int NO_MEMBER = 0;

  /** A member's role in quorums. The order of the constants is part of the format. */
  public enum Status {
    /** Votes, in both halves of a joint membership. */
    VOTER,
    /** Receives the log and never votes. */
    LEARNER,
    /** A learner that is promoted once it has caught up. */
    STAGING,
    /** Votes only in the new half of a joint membership. */
    INCOMING,
    /** Votes only in the old half of a joint membership. */
    OUTGOING
  }

  /** {@return whether this member votes in the old half} */
  public boolean isOldVoter() {
    return status == Status.VOTER || status == Status.OUTGOING;
  }

  /** {@return whether this member votes in the new half} */
  public boolean isNewVoter() {
    return status == Status.VOTER || status == Status.INCOMING;
  }

  /** {@return whether this member votes in either half} */
  public boolean isVoter() {
    return isOldVoter() || isNewVoter();
  }

  /**
   * {@return this member with another status}
   *
   * @param next the status
   */
  public Member withStatus(Status next) {
    return new Member(id, name, address, next, next == Status.STAGING ? replaces : "");
  }
}
