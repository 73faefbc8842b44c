package io.ashlar.storage.lsm.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A growing byte array to which numbers and byte ranges are appended. Not thread-safe. */
final class ByteSink {
  private static final int MAX_VARINT_BYTES = 10;
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private byte[] array;
  private int size;

  ByteSink(int capacity) {
    array = new byte[capacity];
  }

  /**
   * Returns the array, with valid content from 0 to {@link #size()}. It is replaced when the sink
   * grows.
   */
  byte[] array() {
    return array;
  }

  int size() {
    return size;
  }

  /** Reduces the size. The bytes after it are not cleared. */
  void truncate(int newSize) {
    size = newSize;
  }

  /** Increases the size after bytes were written directly into the array. */
  void advance(int length) {
    size += length;
  }

  /** Ensures space for more bytes after the current size. */
  void reserve(int more) {
    int needed = Math.addExact(size, more);
    if (needed > array.length) {
      array = Arrays.copyOf(array, Math.max(needed, (int) Math.min(2L * array.length, 1 << 30)));
    }
  }

  void putByte(int value) {
    reserve(1);
    array[size++] = (byte) value;
  }

  void putInt(int value) {
    reserve(Integer.BYTES);
    INT.set(array, size, value);
    size += Integer.BYTES;
  }

  void putLong(long value) {
    reserve(Long.BYTES);
    LONG.set(array, size, value);
    size += Long.BYTES;
  }

  /** Writes only the lowest bytes of a number. */
  void putLowest(long value, int bytes) {
    reserve(Long.BYTES);
    LONG.set(array, size, value);
    size += bytes;
  }

  /**
   * Writes a varint: seven bits per byte, lowest first. The high bit is set if more bytes follow.
   */
  void putVarint(long value) {
    reserve(MAX_VARINT_BYTES);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      array[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    array[size++] = (byte) rest;
  }

  void put(byte[] source, int offset, int length) {
    reserve(length);
    System.arraycopy(source, offset, array, size, length);
    size += length;
  }

  /** Writes the length of an array and then its bytes. */
  void putLengthPrefixed(byte[] source) {
    putVarint(source.length);
    put(source, 0, source.length);
  }
}
