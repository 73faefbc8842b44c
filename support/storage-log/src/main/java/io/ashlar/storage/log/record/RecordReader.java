package io.ashlar.storage.log.record;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.file.ReadableFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads records in the order in which they were appended, up to the end of the file or a torn tail.
 *
 * <p>If the next record is invalid, the fragments after it decide what that means. If any of them
 * was written when the invalid record was already durable, no crash can have caused the corruption,
 * and the reader throws a {@link CorruptionException}. Otherwise it is a torn tail, and the records
 * end here.
 *
 * <p>Not thread-safe.
 */
public final class RecordReader {
  private final ReadableFile file;
  private final FragmentReader fragments;

  /** The end of the last valid record or note. */
  private long end;

  private long start;
  private byte[] bytes = {};
  private int offset;
  private int length;

  /** Holds a record that consists of several fragments. */
  private byte[] joined = {};

  /**
   * Creates a reader positioned before the first record.
   *
   * @param file the file, which the caller closes
   * @param number the file's number, as passed to its writer
   */
  public RecordReader(ReadableFile file, long number) {
    this(file, number, 0);
  }

  /**
   * Creates a reader positioned after a record.
   *
   * @param file the file, which the caller closes
   * @param number the file's number, as passed to its writer
   * @param end the end of that record, or 0 to begin with the first one
   */
  public RecordReader(ReadableFile file, long number, long end) {
    this.file = file;
    this.end = end;
    fragments = new FragmentReader(file, number);
  }

  /**
   * Moves to the next record.
   *
   * @return false if there is none
   * @throws CorruptionException if the next record is corrupted and was once durable
   */
  public boolean next() {
    if (advance()) {
      return true;
    }
    long synced = summarizeTail(end).synced();
    if (synced > end) {
      throw new CorruptionException(
          file + " is corrupted at byte " + end + ", and was durable up to byte " + synced);
    }
    return false;
  }

  /** Moves to the next record if it is valid. Returns false otherwise, without examining why. */
  public boolean advance() {
    long at = LogLayout.fragmentAt(end);
    while (fragments.read(at)) {
      start = at;
      switch (fragments.type()) {
        case LogLayout.FULL -> {
          bytes = fragments.bytes();
          offset = fragments.from();
          length = fragments.length();
          end = fragments.end();
          return true;
        }
        case LogLayout.FIRST -> {
          return join();
        }
        case LogLayout.NOTE -> {
          end = fragments.end();
          at = LogLayout.fragmentAt(end);
        }
        default -> {
          return false;
        }
      }
    }
    return false;
  }

  /**
   * Joins the fragments of a record. The array grows with the bytes found, not with a length that
   * the file claims.
   */
  private boolean join() {
    int size = 0;
    int type = fragments.type();
    while (true) {
      int part = fragments.length();
      if (joined.length - size < part) {
        joined = Arrays.copyOf(joined, Math.max(size + part, joined.length * 2));
      }
      System.arraycopy(fragments.bytes(), fragments.from(), joined, size, part);
      size += part;
      if (type == LogLayout.LAST) {
        break;
      }
      if (!fragments.read(LogLayout.fragmentAt(fragments.end()))) {
        return false;
      }
      type = fragments.type();
      if (type != LogLayout.MIDDLE && type != LogLayout.LAST) {
        return false;
      }
    }
    bytes = joined;
    offset = 0;
    length = size;
    end = fragments.end();
    return true;
  }

  /** Returns the header note of a segment, or null if there is no valid one. */
  public @Nullable SegmentHeader header() {
    return fragments.read(0) && fragments.type() == LogLayout.NOTE
        ? SegmentHeader.decode(
            file.toString(),
            ByteBuffer.wrap(fragments.bytes(), fragments.from(), fragments.length()))
        : null;
  }

  /** Returns the end of the last record. */
  public long end() {
    return end;
  }

  /** Returns the offset up to which the file was durable when the current record was written. */
  public long synced() {
    return fragments.synced();
  }

  /** Returns whether the file ends cleanly after the last record, as opposed to a torn tail. */
  public boolean isAtEnd() {
    return fragments.isEnd(LogLayout.fragmentAt(end));
  }

  /**
   * Summarizes the valid fragments that follow a given offset in the file.
   *
   * @param records whether there is any part of a record
   * @param synced the highest offset up to which, according to the fragments found, the file was
   *     durable
   */
  public record TailSummary(boolean records, long synced) {}

  /** Examines everything from an offset to the end of the file. */
  public TailSummary summarizeTail(long from) {
    boolean records = false;
    long synced = 0;
    for (long at = fragments.find(from); at >= 0; at = fragments.find(fragments.end())) {
      records |= fragments.type() != LogLayout.NOTE;
      synced = Math.max(synced, fragments.synced());
    }
    return new TailSummary(records, synced);
  }

  /** Skips corrupted data. Returns false if no record begins after it. */
  public boolean skip() {
    long from = end;
    for (long at = fragments.find(from); at >= 0; at = fragments.find(from)) {
      int type = fragments.type();
      if (at > end && (type == LogLayout.FULL || type == LogLayout.FIRST)) {
        end = at;
        return true;
      }
      from = fragments.end();
    }
    return false;
  }

  /**
   * Returns the array that contains the record.
   *
   * @return the array, which may be read until the next move and must not be modified
   */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the index in {@link #bytes()} at which the record begins. */
  public int offset() {
    return offset;
  }

  /** Returns the record's length in bytes. */
  public int length() {
    return length;
  }

  /** Returns the offset in the file at which the record begins. */
  public long position() {
    return start;
  }
}
