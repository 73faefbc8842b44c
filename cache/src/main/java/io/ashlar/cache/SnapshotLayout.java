package io.ashlar.cache;

/**
 * The binary layout of a snapshot, version 1, as specified in {@code
 * docs/formats/cache-snapshot.md}. Numbers are big-endian.
 */
final class SnapshotLayout {
  /** "ASHLCSNP". */
  static final long MAGIC = 0x4153_484C_4353_4E50L;

  static final int VERSION = 1;

  /** Magic, version, reserved, time of writing, checksum. */
  static final int HEADER_BYTES = 8 + 2 + 2 + 8 + 4;

  /**
   * The header of a block: length of its entries, their number, and a checksum of the first two
   * fields and the entries.
   */
  static final int BLOCK_HEADER_BYTES = 4 + 4 + 4;

  /** The header of an entry: length of the key, length of the value, remaining time to live. */
  static final int ENTRY_HEADER_BYTES = 4 + 4 + 8;

  /** The size at which a block is written. */
  static final int BLOCK_TARGET_BYTES = 64 << 10;

  static final int MAXIMUM_KEY_BYTES = 16 << 20;
  static final int MAXIMUM_VALUE_BYTES = 256 << 20;

  /** The maximum length of a block: one just below the target size, plus the longest entry. */
  static final int MAXIMUM_BLOCK_BYTES =
      BLOCK_TARGET_BYTES + ENTRY_HEADER_BYTES + MAXIMUM_KEY_BYTES + MAXIMUM_VALUE_BYTES;

  /** The remaining time to live of an entry that does not expire. */
  static final long FOREVER = Long.MAX_VALUE;

  private SnapshotLayout() {}
}
