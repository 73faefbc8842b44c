package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.spi.KeyComparator;

/** A user's order, in which neighbors need not begin alike: by the last byte first. */
enum ReverseOrder implements KeyComparator {
  INSTANCE;

  @Override
  public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
    int common = Math.min(aLength, bLength);
    for (int i = 1; i <= common; i++) {
      int difference = (a[aOffset + aLength - i] & 0xFF) - (b[bOffset + bLength - i] & 0xFF);
      if (difference != 0) {
        return difference;
      }
    }
    return aLength - bLength;
  }

  @Override
  public long head(byte[] key, int offset, int length) {
    return length == 0 ? 0 : key[offset + length - 1] & 0xFFL;
  }
}
