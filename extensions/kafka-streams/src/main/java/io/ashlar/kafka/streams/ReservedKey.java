package io.ashlar.kafka.streams;

import java.nio.ByteBuffer;

/**
 * The keys that hold a store's own metadata. They sort after all data, next to the newest windows.
 * If they sorted first, each new table would span all keys, and overlap all old tables.
 */
enum ReservedKey {
  IN_USE('u'),
  OFFSETS('o'),
  POSITION('p'),
  SEGMENT_LENGTH('s');

  private final byte suffix;

  ReservedKey(char suffix) {
    this.suffix = (byte) suffix;
  }

  /** Returns the exclusive upper bound of all data keys: eight bytes of 0xFF. */
  static byte[] endOfData() {
    return ByteBuffer.allocate(Long.BYTES).putLong(-1).array();
  }

  byte[] bytes() {
    return ByteBuffer.allocate(Long.BYTES + 1).put(endOfData()).put(suffix).array();
  }
}
