package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the log's entries to one consumer, which is a follower or this member's state machine.
 * If the next entries have left the heap, the cursor requests them from the disk. It holds one
 * response, and has at most one request in flight.
 *
 * <p>The log can change while a read is in flight, and the disk also holds entries that were
 * replaced. Two rules keep these from a consumer:
 *
 * <ol>
 *   <li>A response counts only if its request is still pending. A follower's cursor lives for one
 *       term of leadership, in which the log only grows. The cursor of the state machine requests
 *       only committed entries, and is reset when a snapshot replaces the log.
 *   <li>Each entry of a response must have the term that the log has at its index. By the Log
 *       Matching Property (paper, section 5.3), it then is the log's entry.
 * </ol>
 */
final class LogCursor {
  private final RaftLog log;
  private final Outbox outbox;
  private @Nullable LogRead pending;
  private List<Entry> loaded = List.of();

  /** The size limit of the last read. */
  private long readBytes;

  LogCursor(RaftLog log, Outbox outbox) {
    this.log = log;
    this.outbox = outbox;
  }

  /** Returns whether an entry of the log can be taken without a read. */
  boolean has(long index) {
    return index > log.evictedIndex() || isLoaded(index);
  }

  private boolean isLoaded(long index) {
    return !loaded.isEmpty()
        && index >= loaded.get(0).index()
        && index < loaded.get(0).index() + loaded.size();
  }

  /**
   * Returns the heap that is reserved for a read, from its request until its last entry is taken.
   */
  long reservedBytes() {
    return isReading() || !loaded.isEmpty() ? readBytes : 0;
  }

  boolean isReading() {
    return pending != null;
  }

  /** Requests the beginning of a range, whose first entry has left the heap. */
  void read(long first, long last, long maxBytes) {
    loaded = List.of();
    readBytes = maxBytes;
    pending = outbox.requestEntries(first, Math.min(last, log.evictedIndex()), maxBytes);
  }

  /**
   * Returns as many entries from the start of a range as fit in {@code maxBytes}, and at least one.
   */
  List<Entry> take(long first, long last, long maxBytes) {
    if (first > log.evictedIndex()) {
      loaded = List.of();
      return log.slice(first, log.endOfBatch(first, last, maxBytes));
    }
    int begin = (int) (first - loaded.get(0).index());
    int limit = (int) Math.min(loaded.size(), begin + last - first + 1);
    int end = begin + 1;
    long bytes = loaded.get(begin).bytes();
    while (end < limit && (bytes += loaded.get(end).bytes()) <= maxBytes) {
      end++;
    }
    List<Entry> taken = List.copyOf(loaded.subList(begin, end));
    if (end == loaded.size()) {
      loaded = List.of();
    }
    return taken;
  }

  /** Returns whether a request is the one that this cursor waits for. */
  boolean awaits(LogRead read) {
    return read.equals(pending);
  }

  /** Accepts the response to the pending request. */
  void onRead(List<Entry> entries) {
    pending = null;
    for (Entry entry : entries) {
      if (entry.index() > log.startIndex() && entry.term() != log.termAt(entry.index())) {
        throw new IllegalStateException(
            "the disk returns entry " + entry + ", but its term is " + log.termAt(entry.index()));
      }
    }
    loaded = entries;
  }

  /** Forgets the pending request and the loaded entries. */
  void reset() {
    pending = null;
    loaded = List.of();
  }
}
