package io.ashlar.storage.lsm.table;

/**
 * The layout of a table's file, version 3. {@code docs/formats/lsm-table.md} describes it in
 * detail. Numbers are little-endian.
 */
final class TableLayout {
  /** The bytes "ASHLSTAB" in the file. */
  static final long MAGIC = 0x4241_5453_4C48_5341L;

  static final int VERSION = 3;

  /** Magic, version, unique id, checksum. */
  static final int HEADER_BYTES = 8 + 4 + 8 + 4;

  /** The header of each block: compressed length, decompressed length, kind, codec, checksum. */
  static final int BLOCK_HEADER_BYTES = 4 + 4 + 1 + 1 + 4;

  static final int BLOCK_LENGTH = 0;
  static final int BLOCK_UNPACKED_LENGTH = 4;
  static final int BLOCK_KIND = 8;
  static final int BLOCK_CODEC = 9;
  static final int BLOCK_CHECKSUM = 10;

  /** Sorted entries. */
  static final byte DATA = 1;

  /** Range tombstones. */
  static final byte TOMBSTONES = 2;

  /** A partition's index: the length of each data block and the fence before it. */
  static final byte FENCES = 3;

  /** A page of a partition's Bloom filter. */
  static final byte FILTER = 4;

  /** Statistics about the table's content. */
  static final byte PROPERTIES = 5;

  /** The top level of the index, which lists the partitions. */
  static final byte TOP_LEVEL = 6;

  /** A random sample of the entries. */
  static final byte SAMPLE = 7;

  /** The locations of four blocks, unique id, version, checksum, magic. */
  static final int FOOTER_BYTES = 4 * 12 + 8 + 4 + 4 + 8;

  private TableLayout() {}
}
