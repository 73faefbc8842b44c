package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Entry;
import java.util.List;

/**
 * Hands the committed entries to the state machine, in order and without gaps. An entry stays on
 * the heap until it is applied, so only a limited size is outstanding, and the rest waits in the
 * log.
 */
final class CommittedEntries {
  private final LogCursor cursor;

  /** The entries that the state machine was given and has not applied, by their heap size. */
  private final PendingBytes outstanding = new PendingBytes();

  /** The last entry that the state machine has been given. */
  private long handedOut;

  CommittedEntries(RaftLog log, Outbox outbox) {
    cursor = new LogCursor(log, outbox);
    handedOut = log.startIndex();
  }

  long handedOut() {
    return handedOut;
  }

  long outstandingBytes() {
    return outstanding.bytes();
  }

  LogCursor cursor() {
    return cursor;
  }

  /** Returns whether {@link #take} would return or request entries up to an index. */
  boolean hasOutput(long last, HeapLimit limit) {
    return last > handedOut && !cursor.isReading() && outstanding.bytes() <= limit.applyBytes();
  }

  /** Returns the next entries up to an index, or none if they must be read first. */
  List<Entry> take(long last, HeapLimit limit) {
    if (!hasOutput(last, limit)) {
      return List.of();
    } else if (!cursor.has(handedOut + 1)) {
      cursor.read(handedOut + 1, last, limit.batchBytes());
      return List.of();
    }
    List<Entry> entries = cursor.take(handedOut + 1, last, limit.batchBytes());
    handedOut += entries.size();
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).heapBytes();
    }
    outstanding.add(handedOut, bytes);
    return entries;
  }

  void onApplied(long index) {
    outstanding.removeUpTo(index);
  }

  /** Continues after a snapshot that has replaced the log. */
  void restart(long index) {
    handedOut = index;
    cursor.reset();
  }
}
