package io.ashlar.storage.lsm.spi;

/**
 * Defines the order of the keys in a store. It must be a total order that never changes for a given
 * store. Its {@link #name()} is stored and checked each time the store is opened. It is called by
 * many threads concurrently, and many times per operation. It should therefore neither block nor
 * allocate, and must not retain or modify the arrays.
 *
 * <p>If it returns 0 for keys with different bytes, as a case-insensitive comparator does, the
 * store still treats them as different keys and orders them by their bytes. A write is rejected if
 * comparing its key with itself throws an exception. A key that passes this check must be
 * comparable with every other such key, so validate keys before any shortcut for equal ones.
 */
public interface KeyComparator {
  /**
   * Returns the name of the order, including a version, such as {@code "com.example.by-time.v1"}.
   *
   * @return a name that changes whenever the order does
   */
  String name();

  /**
   * Compares two keys in place.
   *
   * @param a the array that contains the first key
   * @param aOffset the index of its first byte
   * @param aLength its length in bytes
   * @param b the array that contains the second key
   * @param bOffset the index of its first byte
   * @param bLength its length in bytes
   * @return a negative number, zero or a positive number if the first key is less than, equal to or
   *     greater than the second
   */
  int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength);

  /**
   * Returns a key's <em>head</em>, also known as an abbreviated key: 64 bits whose unsigned order
   * never contradicts {@link #compare}. Two keys with different heads are ordered by their heads
   * alone, which avoids a cache miss in most comparisons. Keys with equal heads are compared in
   * full. Equal keys must have equal heads.
   *
   * @param key the array that contains the key
   * @param offset the index of its first byte
   * @param length its length in bytes
   * @return the head. The default of 0 for every key is always correct
   */
  default long head(byte[] key, int offset, int length) {
    return 0;
  }

  /**
   * Returns the default comparator, which orders keys lexicographically as unsigned bytes. If one
   * key is a prefix of another, the shorter one comes first.
   *
   * @return the order of {@link java.util.Arrays#compareUnsigned(byte[], byte[])}
   */
  static KeyComparator bytewise() {
    return BytewiseOrder.INSTANCE;
  }
}
