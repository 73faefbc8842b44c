package io.ashlar.kv.protocol;

/**
 * What a {@code SCAN} lets a replica leave out.
 *
 * @param omitsValues whether a cell with a single value may be cut off after its type version
 * @param omitsTombstones whether a shard that has more tombstones than values may leave them out
 * @param lookAheadBytes if positive, the sender wants the shard only if it fits into about this
 *     size. Otherwise the response is an empty page that is not the last
 */
public record ScanOptions(boolean omitsValues, boolean omitsTombstones, int lookAheadBytes) {
  public static final ScanOptions ENTRIES =
      new ScanOptions(/* omitsValues= */ false, /* omitsTombstones= */ false, 0);
  public static final ScanOptions KEYS =
      new ScanOptions(/* omitsValues= */ true, /* omitsTombstones= */ false, 0);

  // The number field has these two flags, and lookAheadBytes in the bits between them.
  private static final long OMITS_VALUES = 1;
  private static final long OMITS_TOMBSTONES = 1 << 20;

  static ScanOptions of(long number) {
    return new ScanOptions(
        (number & OMITS_VALUES) != 0,
        (number & OMITS_TOMBSTONES) != 0,
        (int) Math.min(Entries.PAGE_BYTES, (number & (OMITS_TOMBSTONES - 1)) >>> 1));
  }

  /** Returns the number field of the message. */
  public long encode() {
    return (omitsTombstones ? OMITS_TOMBSTONES : 0)
        | (long) lookAheadBytes << 1
        | (omitsValues ? OMITS_VALUES : 0);
  }

  /** Returns these options with the permission to leave out tombstones. */
  public ScanOptions withoutTombstones() {
    return new ScanOptions(omitsValues, /* omitsTombstones= */ true, lookAheadBytes);
  }

  /** Returns these options for a shard that is requested before it is known to be needed. */
  public ScanOptions lookingAhead(int maxBytes) {
    return new ScanOptions(omitsValues, omitsTombstones, maxBytes);
  }

  public boolean looksAhead() {
    return lookAheadBytes > 0;
  }

  /** Returns the size beyond which a page is not extended. */
  public int pageBytes() {
    return looksAhead() ? lookAheadBytes : Entries.PAGE_BYTES;
  }

  /** Bounds the work for a page that leaves out most of what it reads, such as the values. */
  public int readableBytes() {
    return 16 * pageBytes();
  }
}
