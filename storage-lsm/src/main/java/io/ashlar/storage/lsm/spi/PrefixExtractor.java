package io.ashlar.storage.lsm.spi;

/**
 * Finds the prefix of a key, for example the user in a key that consists of a user and a time. The
 * store adds the prefixes to its Bloom filters. A scan of {@linkplain
 * io.ashlar.storage.lsm.ReadOptions#exactPrefix one prefix} then skips the memtables and tables
 * that have no key with it.
 *
 * <p>The result may depend on any part of the key, including its length, but on nothing else. Must
 * be thread-safe. If an extractor throws an exception or returns a length beyond the key, that key
 * has no prefix, and the store logs a warning.
 */
public interface PrefixExtractor {
  /** The result for a key without a prefix. No scan of one prefix returns such a key. */
  int NO_PREFIX = -1;

  /**
   * Returns the name of the extractor, including a version. Each table stores the name with which
   * it was written, and its filter serves scans only while the store has an extractor of that name.
   *
   * @return a name that changes whenever the prefix of any key does. Otherwise scans miss keys
   */
  String name();

  /**
   * Returns the length of a key's prefix.
   *
   * @param key the array that contains the key; must not be retained or modified
   * @param offset the index of the key's first byte
   * @param length the key's length in bytes
   * @return a number of bytes from 0 to {@code length}, or {@link #NO_PREFIX}
   */
  int prefixLength(byte[] key, int offset, int length);

  /**
   * {@return an extractor that takes the first bytes of each key} A shorter key has no prefix.
   *
   * @param bytes the length of a prefix, at least 1
   * @throws IllegalArgumentException if the length is less than 1
   */
  static PrefixExtractor fixedLength(int bytes) {
    return new FixedLengthPrefix(bytes);
  }

  /**
   * {@return an extractor that takes all but the last bytes of each key} This suits keys that end
   * with a timestamp. A key that is shorter than the suffix has no prefix.
   *
   * @param bytes the length of the suffix, at least 1
   * @throws IllegalArgumentException if the length is less than 1
   */
  static PrefixExtractor withoutSuffix(int bytes) {
    return new SuffixlessPrefix(bytes);
  }
}
