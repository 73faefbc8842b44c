package io.ashlar.kv.protocol;

import io.ashlar.loadbalancer.hash.Murmur3;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Comparator;

/**
 * The layout of a key as it is stored and sent. It begins with bits of its hash, so that a shard
 * and a leaf of its Merkle tree are ranges of keys.
 *
 * <pre>
 * offset  size  field
 *      0     4  bucket id; 0 for the node's own records
 *      4     2  partition, from the high half of the hash
 *      6     4  low half of the hash, whose first byte is the leaf
 *     10        the key as its codec has written it
 * </pre>
 */
public final class KeyLayout {
  /** The size of bucket id and partition, which identify a shard. */
  public static final int PREFIX_SIZE = 6;

  public static final int HEADER_SIZE = 10;
  public static final int MAX_KEY_BYTES = 32_768;
  public static final int MAX_PARTITIONS = 65_535;

  /** The right shift that turns the {@link #hash} of a key into its {@link #leaf}. */
  public static final int LEAF_SHIFT = 24;

  /** The order of stored keys. */
  public static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

  private static final int PARTITION_OFFSET = 4;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private KeyLayout() {}

  /** Returns the stored key for an encoded one. */
  public static byte[] of(int bucket, int partitions, byte[] encoded) {
    long hash = Murmur3.hash64(encoded);
    byte[] key = new byte[HEADER_SIZE + encoded.length];
    setPrefix(key, bucket, (int) (((hash >>> 32) * partitions) >>> 32));
    INTS.set(key, PREFIX_SIZE, (int) hash);
    System.arraycopy(encoded, 0, key, HEADER_SIZE, encoded.length);
    return key;
  }

  /** Returns the bytes with which all keys of a shard begin. */
  public static byte[] prefix(int bucket, int partition) {
    byte[] prefix = new byte[PREFIX_SIZE];
    setPrefix(prefix, bucket, partition);
    return prefix;
  }

  private static void setPrefix(byte[] key, int bucket, int partition) {
    INTS.set(key, 0, bucket);
    key[PARTITION_OFFSET] = (byte) (partition >>> 8);
    key[PARTITION_OFFSET + 1] = (byte) partition;
  }

  public static int bucket(byte[] key) {
    return (int) INTS.get(key, 0);
  }

  public static int partition(byte[] key) {
    return (key[PARTITION_OFFSET] & 0xFF) << 8 | (key[PARTITION_OFFSET + 1] & 0xFF);
  }

  /** Returns the leaf of a key, or 0 for a prefix. */
  public static int leaf(byte[] key) {
    return key.length > PREFIX_SIZE ? key[PREFIX_SIZE] & 0xFF : 0;
  }

  public static int hash(byte[] key) {
    return (int) INTS.get(key, PREFIX_SIZE);
  }

  /** Returns the key as its codec has written it. */
  public static byte[] encoded(byte[] key) {
    return Arrays.copyOfRange(key, HEADER_SIZE, key.length);
  }

  /**
   * Returns whether a stored key from an untrusted sender has the size and the hash that it must
   * have.
   */
  public static boolean isValid(byte[] key, int partitions) {
    return key.length >= HEADER_SIZE
        && key.length <= HEADER_SIZE + MAX_KEY_BYTES
        && Arrays.equals(key, of(bucket(key), partitions, encoded(key)));
  }
}
