package io.ashlar.raft.storage;

import io.ashlar.raft.core.Entry;
import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.WriteAheadLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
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
 * <p>Used by one thread at a time: first by the one that opens it, then by the disk thread.
 */
public final class MemberStorage implements AutoCloseable {

  /** A record of entries is not much longer, unless a single entry is. */
  private static final int RECORD_BYTES = 1 << 18;

  /** Null for a member whose log is in memory only. */
  private final @Nullable WriteAheadLog log;

  private final int segmentBytes;
  private @Nullable StoredState stored;

  /** The segments with entries, oldest first. The last one is being written. */
  private final Deque<Part> parts = new ArrayDeque<>();

  private @Nullable MemberRecord member;
  private RecordFormat.Vote vote;
  private RecordFormat.Base base;
  private byte[] buffer = new byte[1 << 12];
  private long written;

  /** Some segments, as one for those of earlier runs, and the greatest index in them. */
  private static final class Part {
    final long segment;
    long greatestIndex;

    Part(long segment, long greatestIndex) {
      this.segment = segment;
      this.greatestIndex = greatestIndex;
    }
  }

  private MemberStorage(@Nullable WriteAheadLog log, int segmentBytes, Recovery recovery) {
    this.log = log;
    this.segmentBytes = segmentBytes;
    member = recovery.member();
    vote = recovery.vote();
    // Each new segment repeats the base. It must not replace the entries that follow it again.
    base = new RecordFormat.Base(recovery.base().index(), recovery.base().term(), false);
    stored = recovery.state();
    parts.add(new Part(0, recovery.greatestIndex()));
  }

  /**
   * Opens the log, and reads what it holds.
   *
   * @param directory created if it does not exist
   * @param segmentBytes the size at which the next segment begins
   * @throws io.ashlar.storage.log.StorageException if the directory is in use or corrupt
   */
  public static MemberStorage open(Path directory, int segmentBytes) {
    Recovery recovery = new Recovery();
    LogOptions usual = LogOptions.synced().withSegmentBytes(LogOptions.NO_ROLLING);
    LogOptions options = usual.withStepBytes(Math.min(usual.stepBytes(), segmentBytes));
    WriteAheadLog log = WriteAheadLog.open(directory, options, recovery::accept);
    try {
      return new MemberStorage(log, segmentBytes, recovery);
    } catch (Throwable e) {
      log.close();
      throw e;
    }
  }

  /** Returns an empty storage that discards all writes. */
  public static MemberStorage none() {
    return new MemberStorage(null, 0, new Recovery());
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
    return Objects.requireNonNull(stored, "the stored state was taken");
  }

  /**
   * Returns the same as {@link #stored}, for the last time. Otherwise these entries would stay in
   * memory for as long as the storage is open.
   *
   * @return the state with which the core starts
   */
  public StoredState takeStored() {
    StoredState taken = stored();
    stored = null;
    return taken;
  }

  /**
   * Writes a record about the members. It is durable after {@link #sync}.
   *
   * @param next replaces the present one
   */
  public void write(MemberRecord next) {
    member = next;
    append(RecordFormat.encode(next));
  }

  /**
   * Writes that a snapshot of this member covers the beginning of the log. The snapshot must be
   * durable. The mark is durable after {@link #sync}, and {@link #release} frees the space.
   *
   * @param snapshot the last entry that the snapshot covers
   */
  public void write(SnapshotMark snapshot) {
    if (snapshot.index() > base.index()) {
      startAfter(new RecordFormat.Base(snapshot.index(), snapshot.term(), false));
    }
  }

  private void startAfter(RecordFormat.Base next) {
    append(RecordFormat.encode(next));
    base = new RecordFormat.Base(next.index(), next.term(), false);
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
      startAfter(new RecordFormat.Base(snapshot.index(), snapshot.term(), true));
    }
    List<Entry> entries = persist.entries();
    for (int begin = 0; begin < entries.size(); ) {
      int end = endOfRecord(entries, begin);
      append(entries.subList(begin, end), encoded);
      begin = end;
    }
  }

  /** One system call writes a whole record, so entries share one up to a moderate size. */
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
    append(buffer, size);
    Part part = parts.getLast();
    part.greatestIndex = Math.max(part.greatestIndex, entries.get(entries.size() - 1).index());
  }

  private void append(byte[] record) {
    append(record, record.length);
  }

  private void append(byte[] record, int length) {
    if (log == null) {
      return;
    } else if (written == 0) {
      begin(log, log.segment()); // the log has begun it when it was opened
    } else if (LogPosition.offset(written) > segmentBytes) {
      begin(log, log.roll());
    }
    written = log.append(record, 0, length);
  }

  /** Begins a segment with all that would be lost with the ones before. */
  private void begin(WriteAheadLog log, long segment) {
    parts.add(new Part(segment, 0));
    if (member != null) {
      written = log.append(RecordFormat.encode(member));
    }
    written = log.append(RecordFormat.encode(vote));
    if (base.index() > 0) {
      written = log.append(RecordFormat.encode(base));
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
      log.sync(written);
    }
  }

  /**
   * Makes everything written durable, and deletes the segments whose entries the newest snapshot
   * covers.
   */
  public void release() {
    sync(); // before that, the segments to delete can have the only durable vote
    long needed = 0;
    while (parts.size() > 1 && parts.getFirst().greatestIndex <= base.index()) {
      parts.removeFirst();
      needed = parts.getFirst().segment;
    }
    if (log != null && needed > 0) {
      log.release(needed);
    }
  }

  /** Closes the log. Idempotent. */
  @Override
  public void close() {
    if (log != null) {
      log.close();
    }
  }
}
