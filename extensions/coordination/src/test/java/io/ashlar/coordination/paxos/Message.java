package io.ashlar.coordination.paxos;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A message of either protocol. Basic Paxos uses only slot 0.
 *
 * @param ballot the ballot of the proposer, or in a rejection the one that was promised instead
 * @param slot the position in the log
 * @param votes in a promise, the votes of the acceptor; otherwise the proposed or chosen value
 * @param chosenBelow all slots below it are chosen
 */
record Message(Kind kind, long ballot, int slot, List<Vote> votes, int chosenBelow) {
  enum Kind {
    /** Phase 1a. */
    PREPARE,
    /** Phase 1b. */
    PROMISE,
    /** Phase 2a. */
    ACCEPT,
    /** Phase 2b. */
    ACCEPTED,
    /** The acceptor has promised a higher ballot. */
    REJECTED,
    /** For learners. */
    CHOSEN,
    /** A leader has no command to send. */
    HEARTBEAT,
    /** A learner has a gap. */
    MISSING
  }

  /** An acceptor's vote for a value. */
  record Vote(int slot, long ballot, long value) {}

  static Message of(Kind kind, long ballot, int slot) {
    return new Message(kind, ballot, slot, List.of(), 0);
  }

  static Message of(Kind kind, Vote vote) {
    return new Message(kind, vote.ballot(), vote.slot(), List.of(vote), 0);
  }

  Vote vote() {
    return votes.get(0);
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(17 + 20 * votes.size());
    out.put((byte) kind.ordinal()).putLong(ballot).putInt(slot).putInt(chosenBelow);
    votes.forEach(vote -> out.putInt(vote.slot).putLong(vote.ballot).putLong(vote.value));
    return out.array();
  }

  static Message decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    Kind kind = Kind.values()[in.get()];
    long ballot = in.getLong();
    int slot = in.getInt();
    int chosenBelow = in.getInt();
    List<Vote> votes = new ArrayList<>();
    while (in.hasRemaining()) {
      votes.add(new Vote(in.getInt(), in.getLong(), in.getLong()));
    }
    return new Message(kind, ballot, slot, votes, chosenBelow);
  }
}
