package io.ashlar.raft.core;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.protocol.SnapshotRequest;
import java.util.List;

/**
 * The follower's side of log replication: accepts entries from its leader (paper, section 5.3, and
 * "AppendEntries RPC" in Figure 2).
 *
 * <p>A follower acknowledges entries once they are durable. Requests that arrive in the same
 * iteration share one acknowledgement. A heartbeat is acknowledged immediately with the current
 * durable index, so that the leader does not mistake a busy disk for a failed follower.
 */
final class FollowerReplication {
  private static final long NO_TERM = 0;

  private final MemberState state;

  /** The term of the acknowledgement that is due at the end of this iteration, if there is one. */
  private long dueTerm = NO_TERM;

  private long dueIndex;
  private long dueRound;
  private boolean isDueForEntries;
  private boolean isDueImmediately;

  /** The newest round of reads that was acknowledged. */
  private long respondedRound;

  FollowerReplication(MemberState state) {
    this.state = state;
  }

  /** Accepts entries that follow an entry which this member has, and rejects all others. */
  void onAppend(AppendRequest request) {
    if (request.term() < state.term()) {
      rejectStaleLeader(request);
      return;
    }
    recognizeLeader(request);
    long previousIndex = request.previousIndex();
    if (previousIndex < state.log.startIndex()) {
      // A snapshot covers these entries, and only committed ones are in a snapshot.
      scheduleAcknowledgement(
          request.term(), state.commitIndex(), request.round(), /* forEntries= */ false);
      return;
    } else if (state.log.termAt(previousIndex) != request.previousTerm()) {
      reject(request);
      return;
    }
    append(request.entries());
    // Entries after those of this request may still differ from the leader's log (Figure 2, rule
    // 5).
    state.commit(Math.min(request.commitIndex(), request.lastIndex()));
    long matchIndex = Math.max(request.lastIndex(), state.commitIndex());
    scheduleAcknowledgement(
        request.term(), matchIndex, request.round(), !request.entries().isEmpty());
  }

  /** The response carries the newer term, so the former leader steps down (paper, section 5.1). */
  private void rejectStaleLeader(Message message) {
    state.send(AppendResponse.staleTerm(state.self(), message.from(), state.term()));
  }

  /** Follows the sender, and restarts the election timer. */
  private void recognizeLeader(Message message) {
    if (message.term() == state.term()
        && state.leader() != NO_MEMBER
        && state.leader() != message.from()) {
      throw new IllegalStateException(
          "members "
              + state.leader()
              + " and "
              + message.from()
              + " both lead term "
              + state.term()
              + ": a member has lost its vote");
    }
    state.becomeFollower(message.term(), message.from(), "member " + message.from() + " leads");
    state.timer.restart();
  }

  /**
   * Rejects entries and hints at the last index where both logs can match. The leader's earlier
   * entries cannot have a term above {@code previousTerm}, so one response skips all entries with
   * newer terms (end of section 5.3).
   */
  private void reject(AppendRequest request) {
    long hintIndex = state.log.lastWithTermAtMost(request.previousIndex(), request.previousTerm());
    state.send(
        new AppendResponse(
            state.self(),
            request.from(),
            state.term(),
            /* accepted= */ false,
            request.previousIndex(),
            hintIndex,
            state.log.termAt(hintIndex),
            request.round()));
  }

  /**
   * Appends the entries that this member does not have. A late request may contain less than the
   * log already does, so only an entry that differs removes what follows it (Figure 2, rule 3).
   */
  private void append(List<Entry> entries) {
    int known = 0;
    while (known < entries.size()
        && state.log.termAt(entries.get(known).index()) == entries.get(known).term()) {
      known++;
    }
    if (known == entries.size()) {
      return;
    }
    long first = entries.get(known).index();
    if (first <= state.commitIndex()) {
      throw new IllegalStateException(
          "the leader replaces entry "
              + first
              + ", but all up to "
              + state.commitIndex()
              + " are committed: a member has lost its log");
    }
    if (first <= state.log.lastIndex()) {
      state.log.truncate(first);
    }
    for (int i = known; i < entries.size(); i++) {
      state.log.append(entries.get(i));
    }
    state.disk.onLogChange(first);
  }

  /** Replaces the log with a snapshot that is on this member's disk (paper, section 7). */
  void onSnapshot(SnapshotRequest request) {
    if (request.term() < state.term()) {
      rejectStaleLeader(request);
      return;
    }
    recognizeLeader(request);
    if (request.index() > state.commitIndex()) {
      if (state.log.termAt(request.index()) == request.indexTerm()) {
        // The log already has the snapshot's entries, so the entries after them stay valid.
        state.commit(request.index());
      } else {
        state.restore(new SnapshotMark(request.index(), request.indexTerm()), request.membership());
      }
    }
    scheduleAcknowledgement(
        request.term(), state.commitIndex(), AppendRequest.NO_ROUND, /* forEntries= */ true);
  }

  private void scheduleAcknowledgement(long term, long index, long round, boolean forEntries) {
    if (dueTerm != term) {
      dueTerm = term;
      dueIndex = 0;
      dueRound = 0;
      isDueForEntries = false;
      isDueImmediately = false;
    }
    dueIndex = Math.max(dueIndex, index);
    dueRound = Math.max(dueRound, round);
    isDueForEntries |= forEntries;
    isDueImmediately |= !forEntries || round != respondedRound;
  }

  /** Sends the acknowledgement of this iteration. */
  void endIteration() {
    if (dueTerm == state.term() && state.leader() != NO_MEMBER && !state.isLeader()) {
      long durable = Math.min(dueIndex, state.disk.durableIndex());
      if (isDueImmediately || durable == dueIndex) {
        acknowledge(durable);
        respondedRound = dueRound;
      }
      if (isDueForEntries && durable < dueIndex) {
        acknowledge(dueIndex);
      }
    }
    dueTerm = NO_TERM;
  }

  private void acknowledge(long index) {
    state.promise(
        AppendResponse.acknowledgement(state.self(), state.leader(), state.term(), index, dueRound),
        index);
  }

  boolean hasOutput() {
    return dueTerm != NO_TERM;
  }
}
