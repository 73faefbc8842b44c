package io.ashlar.kv.protocol;

import io.ashlar.loadbalancer.hash.Murmur3;

/**
 * The layout of a key as it is stored and sent. All keys of a partition lie next to each other.
 *
 * <pre>
 * offset  size  field
 *      0     2  partition; 65,535 for what the node keeps about itself
 *      2     4  bucket
 *      6        the key as its codec has written it
 * </pre>
 */
public final class KeyLayout {
  public static final int HEADER_SIZE = 6;
  public static final int MAX_PARTITIONS = 65_535;

  private KeyLayout() {}

  /** Returns a key without its partition, which depends on the hash of the rest. */
  public static byte[] withoutPartition(int bucket, byte[] encoded) {
    byte[] key = new byte[HEADER_SIZE + encoded.length];
    for (int i = 0; i < Integer.BYTES; i++) {
      key[2 + i] = (byte) (bucket >>> (24 - 8 * i));
    }
    System.arraycopy(encoded, 0, key, HEADER_SIZE, encoded.length);
    return key;
  }

  public static void setPartition(byte[] key, int partition) {
    key[0] = (byte) (partition >>> 8);
    key[1] = (byte) partition;
  }

  public static int partition(byte[] key) {
    return (key[0] & 0xFF) << 8 | (key[1] & 0xFF);
  }

  public static int bucket(byte[] key) {
    return key[2] << 24 | (key[3] & 0xFF) << 16 | (key[4] & 0xFF) << 8 | (key[5] & 0xFF);
  }

  /** Returns the hash that decides the partition. */
  public static long hash(byte[] key) {
    return Murmur3.hash64(key, 2, key.length);
  }
}
