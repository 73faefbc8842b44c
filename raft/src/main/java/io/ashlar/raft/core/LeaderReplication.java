package io.ashlar.raft.core;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.protocol.SnapshotRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The work of a leader: it replicates its log and decides what is committed (paper, sections 5.3
 * and 5.4), and it changes the membership (section 6).
 *
 * <p>A leader never changes or removes an entry of its own log (Leader Append-Only Property). All
 * proposals of an iteration share their messages and their write. The leader sends them while its
 * own write is in progress (thesis, section 10.2.1).
 */
final class LeaderReplication {
  /**
   * A leader without a majority steps down early, by the election timeout divided by this number.
   */
  private static final int STEP_DOWN_MARGIN_DIVISOR = 10;

  private static final int MIN_STEP_DOWN_MARGIN_TICKS = 2;

  /** A tick far in the past, from which the current tick can be subtracted without overflow. */
  private static final long NEVER_RESPONDED = Integer.MIN_VALUE;

  private final MemberState state;
  private final LeadershipTransfer transfer;
  private final List<PeerProgress> peers = new ArrayList<>();
  private final IntToLongFunction durableIndexes = this::durableIndex;
  private final IntToLongFunction responseTimes = this::respondedAt;
  private int ticksSinceHeartbeat;
  private boolean heartbeatDue;

  /** Whether followers that lack the newest commit index are due a heartbeat that carries it. */
  private boolean isCommitNoticeDue;

  private boolean hasOutput;

  /**
   * The entries that the state machine has not applied, except for entries of earlier terms that
   * are only on the disk.
   */
  private final PendingBytes unapplied = new PendingBytes();

  private long applied;
  private long membershipChangedAt;

  /** The limit for the bytes in flight to all followers together. */
  private long inflightLimit = Long.MAX_VALUE;

  LeaderReplication(MemberState state) {
    this.state = state;
    this.transfer = new LeadershipTransfer(state);
    this.applied = state.log.startIndex();
  }

  /**
   * Begins a term of leadership with an entry of its own. Entries of earlier terms can only be
   * committed together with one of this term (paper, section 5.4.2), and the leader cannot rely on
   * a client to send one (section 8). The first entry of a new group is its membership.
   */
  void begin() {
    peers.clear();
    transfer.cancel();
    addPeers();
    unapplied.clear();
    unapplied.add(state.log.lastIndex(), state.log.bytesAfter(applied));
    if (state.isBootstrapping()) {
      append(state.membership());
    } else {
      append(Entry.Type.COMMAND, new byte[0]);
    }
    heartbeatDue = true;
    ticksSinceHeartbeat = 0;
  }

  private void addPeers() {
    for (Member member : state.membership().members()) {
      if (member.id() != NO_MEMBER && member.id() != state.self() && peer(member.id()) == null) {
        peers.add(new PeerProgress(member.id(), state));
      }
    }
  }

  /**
   * Appends an entry, unless the state machine is too far behind or a leadership transfer is in
   * progress.
   */
  long propose(Entry.Type type, byte[] command) {
    if (transfer.isInProgress()) {
      return RaftCore.NOT_LEADER;
    }
    int bytes = command.length + Entry.OVERHEAD_BYTES;
    long unappliedBytes = unapplied.bytes();
    if (unappliedBytes > 0 && unappliedBytes + bytes > state.options.maxUncommittedBytes()) {
      return RaftCore.OVERLOADED;
    }
    return append(type, command);
  }

  private long append(Entry.Type type, byte[] command) {
    Entry entry = new Entry(state.log.lastIndex() + 1, state.term(), type, command);
    state.log.append(entry);
    state.disk.onLogChange(entry.index());
    unapplied.add(entry.index(), entry.bytes());
    hasOutput = true;
    return entry.index();
  }

  long append(Membership next) {
    // A removed member that returns may have lost the entries that it had acknowledged.
    peers.removeIf(
        peer -> state.membership().find(peer.member) == null && next.find(peer.member) != null);
    long index = append(Entry.Type.MEMBERSHIP, next.encode());
    membershipChangedAt = state.now();
    addPeers();
    return index;
  }

  /** Returns whether a change of the membership may begin. */
  boolean canChangeMembership() {
    return isSettled() && !state.membership().isJoint() && !transfer.isInProgress();
  }

  /**
   * Returns whether the membership is committed, and an entry of this term too. Until then, a
   * competing membership from an earlier leader could still be committed.
   */
  private boolean isSettled() {
    return state.hasCommittedInTerm() && state.isMembershipCommitted();
  }

  /**
   * Takes the next step of a membership change: ends the joint membership, or hands over if this
   * leader was removed.
   */
  private void continueChange() {
    if (!isSettled()) {
      return;
    } else if (state.membership().isJoint()) {
      append(state.membership().leaveJoint());
    } else if (!state.membership().isVoter(state.self()) && !transfer.isInProgress()) {
      if (!tryTransferTo(bestSuccessor())) {
        stepDown("it was removed");
      }
    }
  }

  /** Returns the responsive voter with the longest log, or {@code NO_MEMBER} if there is none. */
  int bestSuccessor() {
    PeerProgress best = null;
    for (PeerProgress peer : peers) {
      if (isEligibleSuccessor(peer) && (best == null || peer.match() > best.match())) {
        best = peer;
      }
    }
    return best == null ? NO_MEMBER : best.member;
  }

  private boolean isEligibleSuccessor(PeerProgress peer) {
    Member member = state.membership().find(peer.member);
    return member != null && member.isNewVoter() && peer.isReachable() && isResponsive(peer);
  }

  boolean tryTransferTo(int member) {
    PeerProgress peer = peer(member);
    if (peer == null || !isEligibleSuccessor(peer)) {
      return false;
    } else if (transfer.successor() != member) {
      transfer.begin(member);
      hasOutput = true;
    }
    return true;
  }

  boolean isTransferring() {
    return transfer.isInProgress();
  }

  void onApplied(long index) {
    if (index > applied) {
      unapplied.removeUpTo(index);
      applied = index;
      hasOutput |= isTransferring();
    }
  }

  void limitInflight(long bytes) {
    inflightLimit = bytes;
  }

  /** Returns the size of the entries that are in flight to followers, or being read for them. */
  long heapBytes() {
    long bytes = inflightBytes();
    for (int i = 0; i < peers.size(); i++) {
      bytes += peers.get(i).cursor.reservedBytes();
    }
    return bytes;
  }

  private long inflightBytes() {
    long bytes = 0;
    for (int i = 0; i < peers.size(); i++) {
      bytes += peers.get(i).inflightBytes();
    }
    return bytes;
  }

  /**
   * Returns how many bytes may be in flight to a follower. A distant follower can use the part of
   * the limit that the others do not need. Each follower gets at least an equal share, so that a
   * slow one cannot starve the majority.
   */
  private long windowBytes(PeerProgress peer) {
    long usedByOthers = inflightBytes() - peer.inflightBytes();
    long equalShare = Math.max(1, inflightLimit / peers.size());
    return Math.min(
        state.options.maxInflightBytes(), Math.max(equalShare, inflightLimit - usedByOthers));
  }

  long unappliedBytes() {
    return unapplied.bytes();
  }

  long applied() {
    return applied;
  }

  /** Counts a tick. A leader that can no longer do its work steps down. */
  void tick() {
    if (state.disk.waitingTicks(state.now()) > state.options.maxDiskTicks()) {
      stepDown("its disk has not finished a write for " + state.options.maxDiskTicks() + " ticks");
    } else if (!hearsMajority()) {
      stepDown("no majority responds");
    } else if (transfer.isOverdue() && !state.membership().isVoter(state.self())) {
      transfer.cancel();
      stepDown("it was removed");
    } else {
      if (transfer.isOverdue()) {
        transfer.cancel();
      }
      tickHeartbeat();
    }
  }

  private void tickHeartbeat() {
    if (++ticksSinceHeartbeat >= state.options.heartbeatTicks()) {
      ticksSinceHeartbeat = 0;
      heartbeatDue = true;
      hasOutput = true;
      dropRemovedPeers();
    } else {
      // Followers learn of a commit with the next entries, or at the next tick if there are none.
      for (PeerProgress peer : peers) {
        isCommitNoticeDue |= peer.lacksCommit(state.commitIndex());
      }
      hasOutput |= isCommitNoticeDue;
    }
  }

  /** A removed member receives the log a while longer, so that it learns of its removal. */
  private void dropRemovedPeers() {
    if (isSettled() && state.now() - membershipChangedAt > state.options.maxElectionTicks()) {
      peers.removeIf(peer -> state.membership().find(peer.member) == null);
    }
  }

  private void stepDown(String reason) {
    state.becomeFollower(state.term(), NO_MEMBER, reason);
  }

  /**
   * Returns whether a majority has responded recently (thesis, section 6.2). Clients of a leader
   * without a majority would wait in vain, while the others may have elected another one. Only
   * responses to this leader count: a member may be able to send and not to receive.
   */
  private boolean hearsMajority() {
    return ticksUntilStepDown() > 0;
  }

  /**
   * Returns how long this leader may continue without new responses from a majority. The others can
   * elect a successor after the minimum election timeout. This leader steps down a little earlier,
   * because responses take time to arrive and the members do not tick in step.
   */
  private long ticksUntilStepDown() {
    int minElectionTicks = state.options.minElectionTicks();
    int margin = Math.max(MIN_STEP_DOWN_MARGIN_TICKS, minElectionTicks / STEP_DOWN_MARGIN_DIVISOR);
    int limit = Math.max(state.options.heartbeatTicks() + 1, minElectionTicks - margin);
    return state.quorum().agreed(responseTimes) + limit - state.now();
  }

  private long respondedAt(int member) {
    PeerProgress peer = peer(member);
    return member == state.self()
        ? state.now()
        : peer == null ? NEVER_RESPONDED : peer.respondedAt();
  }

  /** Returns after how many ticks there is something to send, or a reason to step down. */
  long ticksUntilDue() {
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).lacksCommit(state.commitIndex())) {
        return 1;
      }
    }
    return Math.min(state.options.heartbeatTicks() - ticksSinceHeartbeat, ticksUntilStepDown());
  }

  private boolean isResponsive(PeerProgress peer) {
    return state.now() - peer.respondedAt() <= state.options.maxElectionTicks();
  }

  void onResponse(AppendResponse response) {
    PeerProgress peer = peer(response.from());
    if (peer == null) {
      return;
    }
    peer.onResponse(state.now());
    if (response.accepted()) {
      peer.onAccepted(response.index());
      advanceCommit();
    } else {
      peer.onRejected(response);
    }
    hasOutput |=
        peer.canSend(windowBytes(peer))
            || peer.needsRead()
            || peer.needsSnapshot()
            || isTransferring();
  }

  /**
   * Commits the entries that are durable on a majority. Only an entry of the current term is
   * committed by counting replicas, which commits all earlier entries too (paper, section 5.4.2).
   * Figure 8 shows how a majority can hold an entry of an older term that a later leader still
   * replaces. A leader that is removing itself is not a voter, so the quorum does not count its
   * disk.
   */
  void advanceCommit() {
    long agreed = state.quorum().agreed(durableIndexes);
    if (agreed > state.commitIndex() && state.log.termAt(agreed) == state.term()) {
      state.commit(agreed);
      continueChange();
    }
  }

  private long durableIndex(int member) {
    return member == state.self() ? state.disk.durableIndex() : matchIndex(member);
  }

  private @Nullable PeerProgress peer(int member) {
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).member == member) {
        return peers.get(i);
      }
    }
    return null;
  }

  long matchIndex(int member) {
    PeerProgress peer = peer(member);
    return peer == null ? 0 : peer.match();
  }

  void onUnreachable(int member) {
    PeerProgress peer = peer(member);
    if (peer != null) {
      peer.onUnreachable();
    }
    if (member == transfer.successor() && state.membership().isVoter(state.self())) {
      transfer.cancel();
    }
  }

  /**
   * Returns the last entry that all responsive followers have, ignoring those that need a snapshot.
   * Returns {@link Long#MAX_VALUE} if there is no such follower.
   */
  long replicatedIndex() {
    long index = Long.MAX_VALUE;
    for (int i = 0; i < peers.size(); i++) {
      PeerProgress peer = peers.get(i);
      if (peer.isReachable() && isResponsive(peer) && !peer.needsSnapshot()) {
        index = Math.min(index, peer.match());
      }
    }
    return index;
  }

  boolean needsSnapshot(int member) {
    PeerProgress peer = peer(member);
    return peer != null && peer.needsSnapshot();
  }

  void onRead(LogRead read, List<Entry> entries) {
    for (PeerProgress peer : peers) {
      if (peer.cursor.awaits(read)) {
        peer.cursor.onRead(entries);
        hasOutput = true;
      }
    }
  }

  /** Returns whether a follower was waiting for the read. */
  boolean onReadFailed(LogRead read) {
    for (PeerProgress peer : peers) {
      if (peer.cursor.awaits(read)) {
        peer.onReadFailed();
        return true;
      }
    }
    return false;
  }

  boolean hasOutput() {
    return hasOutput;
  }

  /**
   * Sends each follower its next entries, a snapshot offer or a heartbeat.
   *
   * @param round the newest round with reads
   */
  void endIteration(long round) {
    for (PeerProgress peer : peers) {
      if (peer.needsSnapshot()) {
        sendSnapshot(peer, round);
      } else {
        sendEntries(peer, round);
      }
    }
    if (isTransferring()) {
      transfer.maybeSendTimeoutNow(applied, matchIndex(transfer.successor()), heartbeatDue);
    }
    heartbeatDue = false;
    isCommitNoticeDue = false;
    hasOutput = false;
  }

  private void sendEntries(PeerProgress peer, long round) {
    boolean hasSent = false;
    while (peer.canSend(windowBytes(peer))) {
      long previousIndex = peer.next() - 1;
      send(peer, previousIndex, peer.takeBatch());
      hasSent = true;
    }
    if (peer.needsRead()) {
      peer.read();
    }

    if (!hasSent && needsHeartbeat(peer, round)) {
      send(peer, peer.next() - 1, List.of());
    }
  }

  private boolean needsHeartbeat(PeerProgress peer, long round) {
    return heartbeatDue
        || peer.lacksRound(round)
        || (isCommitNoticeDue && peer.lacksCommit(state.commitIndex()));
  }

  private void send(PeerProgress peer, long previousIndex, List<Entry> entries) {
    state.send(
        new AppendRequest(
            state.self(),
            peer.member,
            state.term(),
            previousIndex,
            state.log.termAt(previousIndex),
            entries,
            state.commitIndex(),
            state.round()));
    peer.onSent(state.commitIndex(), state.round());
  }

  /**
   * Offers the snapshot (paper, section 7). Until the follower has it, heartbeats use previous
   * index 0, which matches every log.
   */
  private void sendSnapshot(PeerProgress peer, long round) {
    if (peer.isSnapshotOfferDue()) {
      peer.onSnapshotOffered();
      long index = state.log.startIndex();
      state.send(
          new SnapshotRequest(
              state.self(),
              peer.member,
              state.term(),
              index,
              state.log.startTerm(),
              state.log.memberships.at(index)));
    }
    if (heartbeatDue || peer.lacksRound(round)) {
      state.send(
          AppendRequest.bareHeartbeat(state.self(), peer.member, state.term(), state.round()));
      peer.onSent(/* commitIndex= */ 0, state.round());
    }
  }
}
