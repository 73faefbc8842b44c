package io.ashlar.raft.storage;

import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.LogReader;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.Timing;
import io.ashlar.storage.log.WriteAheadLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's durable state: everything that it must remember after a power loss, except for the
 * snapshots themselves.
 *
 * <p>All of it is in one write-ahead log, so that one {@link #sync} makes a vote and any number of
 * entries durable. Entries replace all entries at their indexes and after, which is how a follower
 * overwrites entries that were never committed. Recovery uses the newest vote, the newest {@link
 * MemberRecord} and the newest snapshot. All three are repeated at the beginning of each segment,
 * so that older segments can be deleted.
 *
 * <p>Segments whose entries the snapshot covers stay {@linkplain #read readable} for other members
 * until they are {@linkplain #release released}. Recovery deletes them unread.
 *
 * <p>Used by one thread at a time: first by the one that opens it, then by the disk thread. Any
 * thread may call {@link #read} and {@link #bytesBetween}.
 */
public final class MemberStorage implements AutoCloseable {

  /** A soft limit on the size of a record of entries, which its last entry may exceed. */
  private static final int RECORD_BYTES = 1 << 18;

  private static final int MAX_EXTENT_BYTES = 1 << 19;
  private static final int MIN_EXTENTS_PER_SEGMENT = 8;

  /** Writes wait while segments are deleted, so a long log is released in steps. */
  private static final int MAX_PARTS_PER_RELEASE = 4;

  /** Null for a member whose log is in memory only. */
  private final @Nullable WriteAheadLog log;

  private final int segmentBytes;
  private final LogIndex index;
  private final StoredState stored;

  /** The segments with entries, oldest first. The last one is being written. */
  private final Deque<Part> parts = new ArrayDeque<>();

  private @Nullable MemberRecord member;
  private RecordFormat.Vote vote;
  private RecordFormat.Base base;
  private byte[] buffer = new byte[1 << 12];

  /** The log position after the last record, or 0 if nothing was written since the start. */
  private long writePosition;

  /**
   * A segment and the greatest valid index in it. All segments from before this start share a
   * single part.
   */
  private static final class Part {
    final long segment;
    long greatestIndex;

    Part(long segment, long greatestIndex) {
      this.segment = segment;
      this.greatestIndex = greatestIndex;
    }
  }

  private MemberStorage(
      @Nullable WriteAheadLog log, int segmentBytes, LogIndex index, Recovery recovery) {
    this.log = log;
    this.index = index;
    this.segmentBytes = segmentBytes;
    member = recovery.member();
    vote = recovery.vote();
    // Each new segment repeats the base record. We clear isWholeLog, because the repeated record
    // would otherwise discard the entries that were appended since the snapshot.
    base = new RecordFormat.Base(recovery.base().index(), recovery.base().term(), false);
    stored = recovery.state();
    parts.add(new Part(/* segment= */ 0, stored.lastIndex()));
  }

  /**
   * Opens the log, and reads what it holds.
   *
   * @param directory created if it does not exist
   * @param segmentBytes the size at which the next segment begins
   * @throws io.ashlar.storage.log.StorageException if the directory is in use or corrupt
   */
  public static MemberStorage open(Path directory, int segmentBytes) {
    LogIndex index =
        new LogIndex(Math.min(MAX_EXTENT_BYTES, segmentBytes / MIN_EXTENTS_PER_SEGMENT));
    Recovery recovery = new Recovery(index);
    LogOptions defaults = LogOptions.synced().withSegmentBytes(LogOptions.NO_ROLLING);
    LogOptions options = defaults.withStepBytes(Math.min(defaults.stepBytes(), segmentBytes));
    WriteAheadLog log =
        WriteAheadLog.open(
            directory, options, /* from= */ 0, RecoveryMode.POINT_IN_TIME, recovery::accept);
    try {
      return new MemberStorage(log, segmentBytes, index, recovery);
    } catch (Throwable e) {
      log.close();
      throw e;
    }
  }

  /** Returns an empty storage that discards all writes, and notes only the sizes of entries. */
  public static MemberStorage none() {
    LogIndex index = new LogIndex(MAX_EXTENT_BYTES);
    return new MemberStorage(/* log= */ null, /* segmentBytes= */ 0, index, new Recovery(index));
  }

  /**
   * Returns the stored member.
   *
   * @return the newest record, or null if the disk is empty
   */
  public @Nullable MemberRecord member() {
    return member;
  }

  /**
   * Returns the replicated log as it was when the storage was opened.
   *
   * @return the state with which the core starts
   */
  public StoredState stored() {
    return stored;
  }

  /**
   * Reads entries of the current log, and never those that were replaced before this call.
   *
   * @param first an entry that was written and not released
   * @param last the last entry that may be returned
   * @param maxBytes a soft limit on the total {@linkplain Entry#heapBytes size}, which the last
   *     entry may exceed
   * @return consecutive entries, at least the first one
   * @throws StorageException if they cannot be read, or the log does not hold the first one
   */
  public List<Entry> read(long first, long last, long maxBytes) {
    LogIndex.Extent extent = index.find(first);
    if (log == null || extent == null) {
      throw new StorageException("the log does not hold entry " + first, null);
    }
    long end = Math.min(last, extent.lastIndex());
    List<Entry> found = new ArrayList<>();
    long bytes = 0;
    try (LogReader reader = log.read(extent.position())) {
      while (reader.next()) {
        for (Entry entry : RecordFormat.entriesIn(reader.record())) {
          if (entry.index() == first + found.size()) {
            found.add(entry);
            bytes += entry.heapBytes();
            if (entry.index() == end || bytes >= maxBytes) {
              return found;
            }
          }
        }
      }
    }
    throw new CorruptionException("the log ends before entry " + end);
  }

  /** Estimates the {@linkplain Entry#bytes size} of the entries after one index, up to another. */
  public long bytesBetween(long after, long last) {
    return index.bytesBetween(after, last);
  }

  /**
   * Writes a record about the members. It is durable after {@link #sync}.
   *
   * @param next replaces the current one
   */
  public void write(MemberRecord next) {
    member = next;
    append(RecordFormat.encode(next));
  }

  /**
   * Writes that a snapshot of this member covers the beginning of the log. The snapshot must be
   * durable. The mark is durable after {@link #sync} or {@link #checkpoint}.
   *
   * @param snapshot the last entry that the snapshot covers
   */
  public void write(SnapshotMark snapshot) {
    if (snapshot.index() > base.index()) {
      startAfter(new RecordFormat.Base(snapshot.index(), snapshot.term(), /* isWholeLog= */ false));
    }
  }

  private void startAfter(RecordFormat.Base next) {
    append(RecordFormat.encode(next));
    base = new RecordFormat.Base(next.index(), next.term(), /* isWholeLog= */ false);
  }

  /**
   * Writes a part of the replicated log. It is durable after {@link #sync}.
   *
   * @param persist a term, a vote and entries, possibly after a snapshot that replaces the log
   * @param encoded contains these entries
   */
  public void write(Persist persist, EncodedEntries encoded) {
    if (persist.term() != vote.term() || persist.vote() != vote.member()) {
      vote = new RecordFormat.Vote(persist.term(), persist.vote());
      append(RecordFormat.encode(vote));
    }
    SnapshotMark snapshot = persist.snapshot();
    if (snapshot != null) {
      startAfter(new RecordFormat.Base(snapshot.index(), snapshot.term(), /* isWholeLog= */ true));
      index.forget(Long.MAX_VALUE);
      discardAfter(0);
    }
    List<Entry> entries = persist.entries();
    for (int begin = 0; begin < entries.size(); ) {
      int end = endOfRecord(entries, begin);
      append(entries.subList(begin, end), encoded);
      begin = end;
    }
  }

  /**
   * Returns the position after the last entry that goes into the next record. Each record takes one
   * system call, so entries share a record up to {@link #RECORD_BYTES}.
   */
  private static int endOfRecord(List<Entry> entries, int begin) {
    int end = begin;
    long bytes = 0;
    while (end < entries.size() && (end == begin || bytes < RECORD_BYTES)) {
      bytes += entries.get(end++).bytes();
    }
    return end;
  }

  private void append(List<Entry> entries, EncodedEntries encoded) {
    ByteBuffer bytes = encoded.part(entries);
    int size = RecordFormat.size(bytes);
    if (buffer.length < size) {
      buffer = new byte[Math.max(size, 2 * buffer.length)];
    }
    RecordFormat.encode(entries.get(0).index(), bytes, buffer);
    long position = append(buffer, size);
    if (entries.get(0).index() <= index.lastIndex()) {
      discardAfter(entries.get(0).index() - 1);
    }
    index.add(position, entries);
    parts.getLast().greatestIndex = entries.getLast().index();
  }

  /**
   * Marks the entries after an index as replaced, so that they do not delay the deletion of their
   * segments.
   */
  private void discardAfter(long last) {
    parts.forEach(part -> part.greatestIndex = Math.min(part.greatestIndex, last));
  }

  private void append(byte[] record) {
    append(record, record.length);
  }

  /** Returns the position at which the record begins. */
  private long append(byte[] record, int length) {
    if (log == null) {
      return 0;
    } else if (writePosition == 0) {
      begin(log, log.segment()); // Opening the log has already started this segment.
    } else if (LogPosition.offset(writePosition) > segmentBytes) {
      begin(log, log.roll());
    }
    long position = writePosition;
    writePosition = log.append(record, 0, length);
    return position;
  }

  /**
   * Starts a segment with the member record, the vote and the snapshot mark, so that earlier
   * segments can be deleted.
   */
  private void begin(WriteAheadLog log, long segment) {
    parts.add(new Part(segment, /* greatestIndex= */ 0));
    if (member != null) {
      writePosition = log.append(RecordFormat.encode(member));
    }
    writePosition = log.append(RecordFormat.encode(vote));
    if (base.index() > 0) {
      writePosition = log.append(RecordFormat.encode(base));
    }
  }

  /**
   * Makes everything written durable.
   *
   * @throws io.ashlar.storage.log.StorageException if that fails. The disk's content is unknown
   *     then, and the member must stop
   */
  public void sync() {
    if (log != null) {
      log.sync(writePosition);
    }
  }

  /** Returns the timing of the log's fsyncs. Called by any thread. */
  public Timing fsyncTiming() {
    return log == null ? Timing.ZERO : log.fsyncTiming();
  }

  /**
   * Makes everything written durable, and lets the next start skip the segments whose entries the
   * newest snapshot covers.
   */
  public void checkpoint() {
    sync(); // Until this fsync, the segments to skip may hold the only durable vote.
    if (log != null) {
      Part needed =
          parts.stream()
              .filter(part -> part.greatestIndex > base.index())
              .findFirst()
              .orElse(parts.getLast());
      log.checkpoint(needed.segment);
    }
  }

  /**
   * Makes everything written durable, and deletes some of the segments that have no entry after an
   * index.
   *
   * @param last the last entry that is no longer needed. Those after the newest snapshot always
   *     stay
   * @return whether another call would delete further segments
   */
  public boolean release(long last) {
    sync(); // Until this fsync, the segments to delete may hold the only durable vote.
    long covered = Math.min(last, base.index());
    index.forget(covered);
    int released = 0;
    while (released < MAX_PARTS_PER_RELEASE && isFirstPartCoveredBy(covered)) {
      parts.removeFirst();
      released++;
    }
    if (log != null && released > 0) {
      log.release(parts.getFirst().segment);
    }
    return isFirstPartCoveredBy(covered);
  }

  private boolean isFirstPartCoveredBy(long covered) {
    return parts.size() > 1 && parts.getFirst().greatestIndex <= covered;
  }

  /** Closes the log. Idempotent. */
  @Override
  public void close() {
    if (log != null) {
      log.close();
    }
  }
}
