package io.ashlar.storage.lsm.entry;

import io.ashlar.storage.log.CorruptionException;

/**
 * Reads the changes of a batch in place, without copying. Never reads beyond the end of the batch,
 * even if its content is corrupt. Not thread-safe. Can be reset for the next batch.
 */
public final class BatchReader {
  private static final byte[] NOTHING = {};

  private byte[] bytes = NOTHING;
  private int at;
  private int end;
  private long nextSequence;
  private int changesLeft;

  private long sequence;
  private int kind;
  private int keyOffset;
  private int keyLength;
  private int valueOffset;
  private int valueLength;

  /** Starts reading a batch. */
  public void reset(byte[] batch, int offset, int length) {
    if (length < BatchFormat.HEADER_LENGTH) {
      throw new CorruptionException("a batch of " + length + " bytes has no header");
    }
    bytes = batch;
    at = offset + BatchFormat.HEADER_LENGTH;
    end = offset + length;
    nextSequence = BatchFormat.longAt(batch, offset + BatchFormat.SEQUENCE);
    changesLeft = BatchFormat.intAt(batch, offset + BatchFormat.COUNT);
    if (changesLeft < 0 || nextSequence < 0 || nextSequence > Trailer.MAX_SEQUENCE - changesLeft) {
      throw new CorruptionException(
          "a batch has an invalid header: sequence=" + nextSequence + ", count=" + changesLeft);
    }
  }

  /** Moves to the next change. Returns false if there is none. */
  public boolean next() {
    if (changesLeft == 0) {
      if (at != end) {
        throw new CorruptionException("a batch has " + (end - at) + " bytes after its end");
      }
      return false;
    }
    changesLeft--;
    sequence = nextSequence++;
    kind = readByte();
    if (kind > Trailer.DELETE_RANGE) {
      throw new CorruptionException("a batch has a change of unknown kind " + kind);
    }
    keyLength = readLength();
    keyOffset = at;
    at += keyLength;
    valueLength = kind == Trailer.DELETE ? 0 : readLength();
    valueOffset = at;
    at += valueLength;
    if (kind == Trailer.PUT_UNTIL && valueLength < Long.BYTES) {
      throw new CorruptionException("a batch has an expiring value of " + valueLength + " bytes");
    }
    return true;
  }

  private int readByte() {
    if (at >= end) {
      throw new CorruptionException("a batch ends " + (changesLeft + 1) + " changes early");
    }
    return bytes[at++] & 0xFF;
  }

  private int readLength() {
    long value = 0;
    int shift = 0;
    int b;
    do {
      b = readByte();
      value |= (long) (b & 0x7F) << shift;
      shift += 7;
    } while (b > 0x7F && shift < 7 * BatchFormat.MAXIMUM_VARINT);
    if (b > 0x7F || value > end - at) {
      throw new CorruptionException(
          "a batch has a key or value of " + value + " bytes where " + (end - at) + " are left");
    }
    return (int) value;
  }

  /** Returns the array that contains the batch. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the change's sequence number. */
  public long sequence() {
    return sequence;
  }

  /** Returns the change's kind, one of those of {@link Trailer}. */
  public int kind() {
    return kind;
  }

  public int keyOffset() {
    return keyOffset;
  }

  public int keyLength() {
    return keyLength;
  }

  public int valueOffset() {
    return valueOffset;
  }

  public int valueLength() {
    return valueLength;
  }
}
