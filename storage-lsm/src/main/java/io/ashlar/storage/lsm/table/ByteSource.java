package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Reads data written by a {@link ByteSink}. The caller has already verified a checksum. Any
 * remaining inconsistency is reported as a {@link CorruptionException}. Not thread-safe.
 */
final class ByteSource {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final byte[] array;
  private final int end;
  private int position;

  ByteSource(byte[] array, int position, int end) {
    this.array = array;
    this.position = position;
    this.end = end;
  }

  int position() {
    return position;
  }

  int remaining() {
    return end - position;
  }

  int readByte() {
    return array[take(1)];
  }

  int readInt() {
    return (int) INT.get(array, take(Integer.BYTES));
  }

  long readLong() {
    return (long) LONG.get(array, take(Long.BYTES));
  }

  /** Reads as many numbers as the array holds. */
  void readLongs(long[] target) {
    int length = Math.multiplyExact(target.length, Long.BYTES);
    ByteBuffer bytes = ByteBuffer.wrap(array, take(length), length).slice();
    bytes.order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(target);
  }

  long readVarint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      long next = readByte();
      value |= (next & 0x7F) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new CorruptionException("varint exceeds 64 bits before byte " + position);
  }

  /** Reads a number that is a count or a size in memory. */
  int readCount() {
    long value = readVarint();
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw new CorruptionException("count " + value + " is out of range before byte " + position);
    }
    return (int) value;
  }

  /** Copies bytes into a sink. */
  void readInto(ByteSink sink, int length) {
    sink.put(array, take(length), length);
  }

  byte[] readLengthPrefixed() {
    int length = readCount();
    int from = take(length);
    return Arrays.copyOfRange(array, from, from + length);
  }

  /** Skips bytes and returns the position at which they begin. */
  int take(int length) {
    if (length > end - position) {
      throw new CorruptionException(
          "cannot read " + length + " bytes at " + position + ": the data ends at " + end);
    }
    int from = position;
    position += length;
    return from;
  }
}
