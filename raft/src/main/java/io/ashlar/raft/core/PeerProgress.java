package io.ashlar.raft.core;

import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import java.util.List;

/**
 * A leader's view of the log of one follower: {@code nextIndex} and {@code matchIndex} of the
 * paper's Figure 2, and the entries in flight.
 *
 * <p>A leader first has to find out where the follower's log ends. Until then it sends one request
 * at a time. Afterwards it sends without waiting for responses, as far as the window allows
 * (thesis, section 10.2.2). What is in flight lies between match and next. When a request is lost,
 * the next one or the next heartbeat is rejected, and the leader returns to the last entry that
 * both have.
 *
 * <p>One lost request makes the follower reject everything that was sent after it. Only the first
 * of these rejections counts: the others respond to requests of an earlier round. Otherwise each
 * would cause a new stream of entries, and a network that reorders messages would be flooded. The
 * window is small after a loss and doubles with each acknowledgement, as in TCP.
 *
 * <p>Entries that are no longer cached are read from the disk only after probing has found where
 * the logs match. Until then, the probes carry no entries.
 */
final class PeerProgress {
  private enum Phase {
    /** Searches for the last entry that both logs have. */
    PROBE,
    /** Sends without waiting. */
    PIPELINE
  }

  /** The number of entries in the window after a loss. */
  private static final int WINDOW_AFTER_LOSS = 8;

  final int member;
  private final MemberState state;
  private final CoreOptions options;
  private final RaftLog log;
  final LogCursor cursor;
  private final PendingBytes inflight = new PendingBytes();
  private Phase phase = Phase.PROBE;

  /** The last entry that the follower is known to hold (the paper's {@code matchIndex}). */
  private long match;

  /** The next entry to send (the paper's {@code nextIndex}). */
  private long next;

  /** How many entries may be in flight. */
  private int window;

  /** The round in which the latest probing began. Rejections from earlier rounds are ignored. */
  private long firstRound;

  /** Whether a probe is on its way. */
  private boolean isProbePending;

  private boolean isReachable = true;

  /** The tick before which a failed read is not repeated. */
  private long nextReadAt;

  private long respondedAt;
  private long sentCommit;
  private long sentRound;

  /** The tick of the last snapshot offer, or {@link Long#MIN_VALUE} before the first one. */
  private long sentSnapshotAt = Long.MIN_VALUE;

  PeerProgress(int member, MemberState state) {
    this.member = member;
    this.state = state;
    this.options = state.options;
    this.log = state.log;
    this.cursor = new LogCursor(log, state.outbox);
    this.next = log.lastIndex() + 1;
    this.window = options.maxInflightEntries();
    this.respondedAt = state.now();
  }

  long match() {
    return match;
  }

  long next() {
    return next;
  }

  long respondedAt() {
    return respondedAt;
  }

  void onResponse(long now) {
    respondedAt = now;
    isReachable = true;
  }

  /** Returns false from a lost connection until the next response. */
  boolean isReachable() {
    return isReachable;
  }

  /** Returns whether the log no longer has the entries that the follower needs next. */
  boolean needsSnapshot() {
    return next <= log.startIndex();
  }

  /** Returns whether to send the snapshot, again if there was no response for a while. */
  boolean isSnapshotOfferDue() {
    return state.now() - options.maxElectionTicks() >= sentSnapshotAt;
  }

  void onSnapshotOffered() {
    sentSnapshotAt = state.now();
  }

  long inflightBytes() {
    return inflight.bytes();
  }

  /** Returns whether there are entries to send, given how many bytes may be in flight. */
  boolean canSend(long windowBytes) {
    if (next > log.lastIndex()) {
      return false;
    }
    return phase == Phase.PROBE
        ? !isProbePending
        : next - 1 - match < window && inflight.bytes() < windowBytes && cursor.has(next);
  }

  /** Returns the entries of the next request, and counts them as sent. */
  List<Entry> takeBatch() {
    if (phase == Phase.PROBE) {
      isProbePending = true;
      return cursor.has(next) ? batchUpTo(next - 1 + window) : List.of();
    }
    List<Entry> entries = batchUpTo(match + window);
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).bytes();
    }
    next += entries.size();
    inflight.add(next - 1, bytes);
    return entries;
  }

  private List<Entry> batchUpTo(long last) {
    return cursor.take(next, Math.min(last, log.lastIndex()), options.maxBatchBytes());
  }

  /** Returns whether the next entries must be requested from the disk now. */
  boolean needsRead() {
    return phase == Phase.PIPELINE
        && !cursor.has(next)
        && !cursor.isReading()
        && state.now() >= nextReadAt;
  }

  void read() {
    cursor.read(next, log.lastIndex(), state.heapLimit().batchBytes());
  }

  void onReadFailed() {
    cursor.reset();
    nextReadAt = state.now() + options.heartbeatTicks();
  }

  /** Records the commit index and the round that a request or heartbeat has carried. */
  void onSent(long commitIndex, long round) {
    sentCommit = commitIndex;
    sentRound = round;
  }

  /** Returns whether the follower has not been told the newest commit index. */
  boolean lacksCommit(long commitIndex) {
    return sentCommit < commitIndex;
  }

  boolean lacksRound(long round) {
    return sentRound < round;
  }

  /** The follower holds the leader's log up to an index. Late responses change nothing. */
  void onAccepted(long index) {
    if (index > match) {
      window = (int) Math.min(2L * window, options.maxInflightEntries());
    }
    if (phase == Phase.PIPELINE) {
      inflight.removeUpTo(index);
      match = Math.max(match, index);
      next = Math.max(next, match + 1);
      return;
    }
    match = Math.max(match, index);
    next = match + 1;
    isProbePending = false;
    phase = needsSnapshot() ? Phase.PROBE : Phase.PIPELINE;
  }

  /**
   * Handles a failed consistency check. The leader probes again after the last index at which the
   * terms of both logs can match, but never resends entries that the follower has acknowledged.
   */
  void onRejected(AppendResponse response) {
    if (response.index() <= match || response.round() < firstRound) {
      return;
    }
    long common = log.lastWithTermAtMost(response.hintIndex(), response.hintTerm());
    probe(Math.max(match + 1, Math.min(common + 1, response.index())));
  }

  /** Starts again after the last confirmed entry: what was on its way may be lost. */
  void onUnreachable() {
    isReachable = false;
    cursor.reset(); // A follower that is down must not occupy the heap.
    probe(phase == Phase.PIPELINE ? match + 1 : next);
    isProbePending = true;
  }

  private void probe(long from) {
    phase = Phase.PROBE;
    next = from;
    inflight.clear();
    window = Math.min(WINDOW_AFTER_LOSS, options.maxInflightEntries());
    firstRound = state.nextRound();
    isProbePending = false;
  }
}
