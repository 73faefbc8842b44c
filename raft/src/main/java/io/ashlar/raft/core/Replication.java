package io.ashlar.raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * The work of a leader: it sends its log to the others and decides what is committed (paper,
 * sections 5.3 and 5.4).
 *
 * <p>A leader never changes or removes an entry of its own log (Leader Append-Only Property). All
 * proposals of a turn leave in the same messages and are written by the same write. The leader
 * sends them to the others while its own disk still works (thesis, section 10.2.1).
 */
final class Replication {
  private final MemberState state;
  private final Quorum quorum;
  private final long[] reached;
  private List<PeerProgress> peers = List.of();
  private int sinceHeartbeat;
  private boolean heartbeatDue;

  /** Whether followers are told of commits although there is nothing else to send. */
  private boolean announcing;

  private boolean pending;

  /** The size of the entries that the state machine has not applied. */
  private long unappliedBytes;

  private long applied;

  Replication(MemberState state) {
    this.state = state;
    this.quorum = new Quorum(state.options);
    this.reached = new long[state.options.members()];
    this.applied = state.log.startIndex();
  }

  /**
   * Begins a term of leadership with an entry of its own. Entries of earlier terms can only be
   * committed together with one of this term (paper, section 5.4.2), and no client may ever send
   * one (section 8).
   */
  void begin() {
    peers = new ArrayList<>();
    for (int member = 1; member <= state.options.members(); member++) {
      if (member != state.self()) {
        peers.add(new PeerProgress(member, state));
      }
    }
    unappliedBytes = state.log.bytes(applied + 1, state.log.lastIndex());
    append(new byte[0]);
    heartbeatDue = true;
    sinceHeartbeat = 0;
  }

  /** Appends a command, unless the state machine is too far behind. */
  long propose(byte[] command) {
    int bytes = command.length + Entry.OVERHEAD_BYTES;
    if (unappliedBytes > 0 && unappliedBytes + bytes > state.options.maxUncommittedBytes()) {
      return RaftCore.OVERLOADED;
    }
    return append(command);
  }

  private long append(byte[] command) {
    Entry entry = new Entry(state.log.lastIndex() + 1, state.term(), command);
    state.log.append(entry);
    state.disk.onLogChange(entry.index());
    unappliedBytes += entry.bytes();
    pending = true;
    return entry.index();
  }

  void onApplied(long index) {
    if (index > applied) {
      unappliedBytes -= state.isLeader() ? state.log.bytes(applied + 1, index) : 0;
      applied = index;
    }
  }

  long applied() {
    return applied;
  }

  /** Counts a tick. A leader that can no longer do its work resigns. */
  void tick() {
    if (state.disk.waitingTicks(state.now()) > state.options.maxDiskTicks()) {
      resign("its disk has not finished a write for " + state.options.maxDiskTicks() + " ticks");
    } else if (!hearsMajority()) {
      resign("no majority answers");
    } else if (++sinceHeartbeat >= state.options.heartbeatTicks()) {
      sinceHeartbeat = 0;
      heartbeatDue = true;
      pending = true;
    } else {
      // Followers learn of a commit with the next entries, or at the next tick if there are none.
      for (PeerProgress peer : peers) {
        announcing |= peer.lacksCommit(state.commitIndex());
      }
      pending |= announcing;
    }
  }

  private void resign(String reason) {
    state.follow(state.term(), 0, reason);
  }

  /**
   * Returns whether a majority has answered within the longest election timeout (thesis, section
   * 6.2). Clients of a leader without a majority would wait in vain, while the others may have
   * elected another one. Only responses to this leader count: a member may be able to send and not
   * to receive.
   */
  private boolean hearsMajority() {
    int heard = 1;
    for (PeerProgress peer : peers) {
      heard += state.now() - peer.answeredAt() <= state.options.maxElectionTicks() ? 1 : 0;
    }
    return heard >= state.options.quorum();
  }

  void onResponse(AppendResponse response) {
    PeerProgress peer = peer(response.from());
    peer.onResponse(state.now());
    if (response.accepted()) {
      peer.onAccepted(response.index());
      advanceCommit();
    } else {
      peer.onRejected(response);
    }
    pending |= peer.canSend() || peer.needsSnapshot();
  }

  /**
   * Commits what a majority of disks holds. Only an entry of the present term is committed by
   * counting, and all before it with it (paper, section 5.4.2). Figure 8 shows how a majority can
   * hold an entry of an older term that a later leader still replaces.
   */
  void advanceCommit() {
    reached[state.self() - 1] = state.disk.durableIndex();
    for (PeerProgress peer : peers) {
      reached[peer.member - 1] = peer.match();
    }
    long agreed = quorum.agreed(reached);
    if (agreed > state.commitIndex() && state.log.termAt(agreed) == state.term()) {
      state.commit(agreed);
    }
  }

  private PeerProgress peer(int member) {
    return peers.get(member < state.self() ? member - 1 : member - 2);
  }

  long matchIndex(int member) {
    return peer(member).match();
  }

  void onUnreachable(int member) {
    peer(member).onUnreachable();
  }

  void onForgotten() {
    peers.forEach(PeerProgress::onForgotten);
  }

  boolean hasOutput() {
    return pending;
  }

  /**
   * Sends each follower what it needs next.
   *
   * @param round the newest round with reads
   */
  void endTurn(long round) {
    for (PeerProgress peer : peers) {
      if (peer.needsSnapshot()) {
        sendSnapshot(peer, round);
      } else {
        sendEntries(peer, round);
      }
    }
    heartbeatDue = false;
    announcing = false;
    pending = false;
  }

  private void sendEntries(PeerProgress peer, long round) {
    boolean silent = true;
    while (peer.canSend()) {
      long first = peer.next();
      long last = peer.endOfBatch();
      send(peer, first - 1, state.log.slice(first, last));
      peer.onSent(last);
      silent = false;
    }
    if (silent && isDue(peer, round)) {
      send(peer, peer.next() - 1, List.of());
    }
  }

  private boolean isDue(PeerProgress peer, long round) {
    return heartbeatDue
        || peer.lacksRound(round)
        || (announcing && peer.lacksCommit(state.commitIndex()));
  }

  private void send(PeerProgress peer, long previous, List<Entry> entries) {
    state.send(
        new AppendRequest(
            state.self(),
            peer.member,
            state.term(),
            previous,
            state.log.termAt(previous),
            entries,
            state.commitIndex(),
            state.round()));
    peer.onSent(state.commitIndex(), state.round());
  }

  /**
   * Sends the snapshot (paper, section 7). Meanwhile heartbeats claim nothing about the follower's
   * log: every log begins with index 0.
   */
  private void sendSnapshot(PeerProgress peer, long round) {
    if (peer.startsSnapshot(state.now())) {
      state.send(
          new SnapshotRequest(
              state.self(),
              peer.member,
              state.term(),
              state.log.startIndex(),
              state.log.startTerm()));
    }
    if (heartbeatDue || peer.lacksRound(round)) {
      state.send(
          new AppendRequest(
              state.self(), peer.member, state.term(), 0, 0, List.of(), 0, state.round()));
      peer.onSent(0, state.round());
    }
  }
}
