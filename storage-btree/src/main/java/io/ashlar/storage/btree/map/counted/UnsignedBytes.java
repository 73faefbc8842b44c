package io.ashlar.storage.btree.map.counted;

import io.ashlar.storage.btree.map.KeyPrefixComparator;
import java.util.Arrays;

/**
 * Orders byte arrays by their unsigned bytes. The prefix consists of the first eight bytes,
 * big-endian.
 */
public enum UnsignedBytes implements KeyPrefixComparator<byte[]> {
  ORDER;

  @Override
  public long prefix(byte[] key) {
    long prefix = 0;
    for (int i = 0; i < Math.min(key.length, Long.BYTES); i++) {
      prefix |= (key[i] & 0xFFL) << (56 - 8 * i);
    }
    return prefix ^ Long.MIN_VALUE; // Prefixes are compared as signed numbers.
  }

  @Override
  public int compare(byte[] left, byte[] right) {
    return Arrays.compareUnsigned(left, right);
  }

  @Override
  public String toString() {
    return "unsigned bytes";
  }
}
