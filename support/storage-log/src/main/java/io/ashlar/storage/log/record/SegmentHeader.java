package io.ashlar.storage.log.record;

import io.ashlar.storage.log.StorageException;
import java.nio.ByteBuffer;

/**
 * The header of a segment, which identifies the end of the previous one. Recovery can therefore
 * detect a missing or truncated segment even if its successors are intact.
 *
 * @param previous the number of the previous segment, or 0 if there is none
 * @param previousEnd the end of the last record in the previous segment
 * @param synced the position up to which the log was durable
 */
public record SegmentHeader(long previous, long previousEnd, long synced) {
  private static final byte VERSION = 1;
  private static final int BYTES = 1 + 3 * Long.BYTES;

  /** The offset at which the header ends in its segment. */
  public static final int END = LogLayout.HEADER_BYTES + BYTES;

  /** Returns the encoded header. */
  public byte[] encoded() {
    return ByteBuffer.allocate(BYTES)
        .put(VERSION)
        .putLong(previous)
        .putLong(previousEnd)
        .putLong(synced)
        .array();
  }

  /** Decodes the note at the beginning of a segment. Its checksum has been verified. */
  static SegmentHeader decode(String file, ByteBuffer note) {
    byte version = note.remaining() == 0 ? 0 : note.get();
    if (version != VERSION || note.remaining() != BYTES - 1) {
      throw new StorageException(
          file + " is a log of version " + version + ", this store reads version " + VERSION, null);
    }
    return new SegmentHeader(note.getLong(), note.getLong(), note.getLong());
  }
}
