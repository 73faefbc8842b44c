package io.ashlar.raft.simulation;

import io.ashlar.raft.core.LogRead;
import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Membership;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/** What the {@link Audit} knows about one member. */
final class AuditedMember {
  final int number;

  /** The incarnation, 0 before the first start. */
  int id;

  /** The log in the member's memory. */
  LogDigest log;

  /** The log that the member's disk has confirmed. */
  LogDigest durableLog;

  /** The writes that the disk has not confirmed, oldest first. */
  final Deque<Persist> unconfirmed = new ArrayDeque<>();

  /** The term and the vote of the newest write, or of the disk after a start. */
  long term;

  int vote;

  long durableTerm;
  long commitIndex;

  /** The membership in effect at its last output. */
  Membership membership = Membership.NONE;

  /** The last entry that the state machine has applied, or that its snapshot covers. */
  long applied;

  /** The size of the commands of the term {@link #leads} that are not applied. */
  long unappliedBytes;

  /** The last entry of the newest snapshot that a caller has requested and received. */
  long acknowledgedSnapshot;

  /** The reads of the log that are in flight. */
  final Set<LogRead> reads = new HashSet<>();

  /** The term that the member leads, 0 if none. */
  long leads;

  /** The last term in which the member has committed entries as the leader. */
  long committedIn;

  /** The last term that the member has led, in all its incarnations. */
  long lastToken;

  private final LogDigest committed;
  int durableVote;

  /**
   * Creates the record of a new member.
   *
   * @param committed the entries that the whole cluster has committed
   */
  AuditedMember(int number, StoredState initial, LogDigest committed) {
    this.number = number;
    this.committed = committed;
    this.log = new LogDigest(initial.snapshotIndex());
    this.durableLog = new LogDigest(initial.snapshotIndex());
    this.durableTerm = initial.term();
  }

  /** The disk has finished the oldest write. */
  void confirm() {
    Persist persist = unconfirmed.remove();
    durableTerm = persist.term();
    durableVote = persist.vote();
    durableLog = changed(durableLog, persist);
  }

  /** Returns a log after a write. */
  LogDigest changed(LogDigest before, Persist persist) {
    SnapshotMark snapshot = persist.snapshot();
    LogDigest after = snapshot == null ? before : new LogDigest(committed, snapshot.index());
    after.write(persist.entries());
    return after;
  }

  boolean hasVoted(long term, int candidate) {
    return durableTerm > term || (durableTerm == term && durableVote == candidate);
  }

  /**
   * Begins another incarnation with what the disk holds.
   *
   * @return whether that is all that was confirmed, and perhaps more
   */
  boolean recover(StoredState stored) {
    LogDigest found = logOf(stored);
    boolean complete = isKeptBy(stored);
    unconfirmed.clear();
    reads.clear();
    durableLog = found;
    durableTerm = stored.term();
    durableVote = stored.vote();
    term = stored.term();
    vote = stored.vote();
    log = new LogDigest(found, found.last());
    commitIndex = stored.snapshotIndex();
    applied = committed.start();

    leads = 0;
    return complete;
  }

  /** Returns whether a disk holds all that was confirmed. */
  boolean isKeptBy(StoredState stored) {
    return hasVoteOf(stored) && logOf(stored).agrees(durableLog, lastUntouched());
  }

  private LogDigest logOf(StoredState stored) {
    LogDigest found = new LogDigest(committed, Math.max(committed.start(), stored.snapshotIndex()));
    found.write(stored.entries());
    return found;
  }

  private boolean hasVoteOf(StoredState stored) {
    return (stored.term() == durableTerm && stored.vote() == durableVote)
        || unconfirmed.stream()
            .anyMatch(write -> stored.term() == write.term() && stored.vote() == write.vote());
  }

  /** Returns the last durable entry that no unconfirmed write, or a part of one, has replaced. */
  private long lastUntouched() {
    long last = durableLog.last();
    for (Persist write : unconfirmed) {
      if (write.snapshot() != null) {
        last = Math.min(last, Math.min(write.snapshot().index(), lastCommittedAndDurable()));
      }
      if (!write.entries().isEmpty()) {
        last = Math.min(last, write.entries().get(0).index() - 1);
      }
    }
    return last;
  }

  private long lastCommittedAndDurable() {
    long last = Math.min(durableLog.last(), committed.last());
    while (!durableLog.agrees(committed, last)) {
      last--;
    }
    return last;
  }
}
