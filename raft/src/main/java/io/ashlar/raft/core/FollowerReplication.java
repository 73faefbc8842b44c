package io.ashlar.raft.core;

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
  private final MemberState state;

  /** The confirmation that is due at the end of this turn; term 0 if there is none. */
  private long dueTerm;

  private long dueIndex;
  private long dueRound;
  private boolean dueForEntries;
  private boolean dueAtOnce;

  /** The newest round of reads that was acknowledged. */
  private long respondedRound;

  FollowerReplication(MemberState state) {
    this.state = state;
  }

  /** Accepts entries that follow an entry which this member has, and rejects all others. */
  void onAppend(AppendRequest request) {
    if (!acceptsLeader(request)) {
      return;
    }
    long previous = request.previousIndex();
    if (previous < state.log.startIndex()) {
      // A snapshot covers these entries, and only committed ones are in a snapshot.
      confirm(request.term(), state.commitIndex(), request.round(), false);
      return;
    } else if (state.log.termAt(previous) != request.previousTerm()) {
      reject(request);
      return;
    }
    append(request.entries());
    // Entries after those of this request may still differ from the leader's log (Figure 2, rule
    // 5).
    state.commit(Math.min(request.commitIndex(), request.lastIndex()));
    long known = Math.max(request.lastIndex(), state.commitIndex());
    confirm(request.term(), known, request.round(), !request.entries().isEmpty());
  }

  /** Recognizes the sender as leader, unless its term is over (paper, section 5.1). */
  private boolean acceptsLeader(Message message) {
    if (message.term() < state.term()) {
      // The response carries the newer term, so the old leader steps down.
      state.send(new AppendResponse(state.self(), message.from(), state.term(), false, 0, 0, 0, 0));
      return false;
    } else if (message.term() == state.term()
        && state.leader() != 0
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
    state.follow(message.term(), message.from(), "member " + message.from() + " leads");
    state.timer.restart();
    return true;
  }

  /**
   * Rejects entries and names the last place where both logs can agree. The leader's log has older
   * terms before it, this one may have, too; so one response skips a whole term (end of section
   * 5.3).
   */
  private void reject(AppendRequest request) {
    long hint = state.log.lastWithTermAtMost(request.previousIndex(), request.previousTerm());
    state.send(
        new AppendResponse(
            state.self(),
            request.from(),
            state.term(),
            false,
            request.previousIndex(),
            hint,
            state.log.termAt(hint),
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

  /** Replaces the log by a snapshot that is on this member's disk (paper, section 7). */
  void onSnapshot(SnapshotRequest request) {
    if (!acceptsLeader(request)) {
      return;
    }
    if (request.index() > state.commitIndex()) {
      if (state.log.termAt(request.index()) == request.indexTerm()) {
        // The log has all that the snapshot covers. The entries after it are valid, and stay.
        state.commit(request.index());
      } else {
        state.restore(new SnapshotMark(request.index(), request.indexTerm()), request.membership());
      }
    }
    confirm(request.term(), state.commitIndex(), 0, true);
  }

  private void confirm(long term, long index, long round, boolean forEntries) {
    if (dueTerm != term) {
      dueTerm = term;
      dueIndex = 0;
      dueRound = 0;
      dueForEntries = false;
      dueAtOnce = false;
    }
    dueIndex = Math.max(dueIndex, index);
    dueRound = Math.max(dueRound, round);
    dueForEntries |= forEntries;
    dueAtOnce |= !forEntries || round != respondedRound;
  }

  /** Sends the confirmation of this turn. */
  void endTurn() {
    if (dueTerm == state.term() && state.leader() != 0 && !state.isLeader()) {
      long durable = Math.min(dueIndex, state.disk.durableIndex());
      if (dueAtOnce || durable == dueIndex) {
        confirm(durable);
        respondedRound = dueRound;
      }
      if (dueForEntries && durable < dueIndex) {
        confirm(dueIndex);
      }
    }
    dueTerm = 0;
  }

  private void confirm(long index) {
    state.promise(
        new AppendResponse(state.self(), state.leader(), state.term(), true, index, 0, 0, dueRound),
        index);
  }

  boolean hasOutput() {
    return dueTerm != 0;
  }
}
