package io.ashlar.storage.lsm.table;

/**
 * Collects the entries of one {@link Block} and encodes them: numbers in columns of minimum width,
 * then the keys, then the values. Not thread-safe. Can be reused for the next block.
 */
final class BlockBuilder {
  /** The maximum size of a block's fields before its columns. */
  private static final int MAX_HEADER_BYTES = 40;

  private final int restartShift;
  private final ByteSink keys;
  private final ByteSink values;
  private final Column shared = new Column();
  private final Column suffixes = new Column();
  private final Column valueLengths = new Column();
  private final Column trailers = new Column();

  /** All columns, in their order in the block. */
  private final Column[] columns = {shared, suffixes, valueLengths, trailers};

  /**
   * Creates a builder.
   *
   * @param restartShift every 2^restartShift-th key is stored whole
   * @param keys an empty buffer for the exclusive use of this builder, like {@code values}
   */
  BlockBuilder(int restartShift, ByteSink keys, ByteSink values) {
    this.restartShift = restartShift;
    this.keys = keys;
    this.values = values;
  }

  boolean isEmpty() {
    return count() == 0;
  }

  private int count() {
    return trailers.count();
  }

  /** Returns the approximate size of the encoded block, with one byte per entry in each column. */
  long bytes() {
    return (long) keys.size() + values.size() + (long) columns.length * count();
  }

  /**
   * Adds an entry.
   *
   * @param common the length of the prefix that its key shares with the previous one. It must be
   *     exact, because searches rely on it
   */
  void add(
      int common,
      byte[] key,
      int keyOffset,
      int keyLength,
      long trailer,
      byte[] value,
      int valueOffset,
      int valueLength) {
    boolean isRestart = (count() & ((1 << restartShift) - 1)) == 0;
    int omittedBytes = isRestart ? 0 : common;
    shared.add(omittedBytes);
    suffixes.add(keyLength - omittedBytes);
    valueLengths.add(valueLength);
    trailers.add(PackedTrailer.pack(trailer));
    keys.put(key, keyOffset + omittedBytes, keyLength - omittedBytes);
    values.put(value, valueOffset, valueLength);
  }

  /** Encodes the block and starts the next one. */
  void finish(ByteSink out) {
    int width = 0;
    for (Column column : columns) {
      width += column.width();
    }
    out.reserve(MAX_HEADER_BYTES + count() * width + Long.BYTES + keys.size() + values.size());

    out.putVarint(count());
    out.putByte(restartShift);
    out.putByte(shared.width()); // Without a base, because restarts share nothing.
    out.putByte(suffixes.width());
    out.putVarint(suffixes.base());
    out.putByte(valueLengths.width());
    out.putVarint(valueLengths.base());
    out.putByte(trailers.width());
    out.putVarint(trailers.base());
    for (Column column : columns) {
      column.write(out);
      column.clear();
    }
    out.put(keys.array(), 0, keys.size());
    out.put(values.array(), 0, values.size());
    keys.truncate(0);
    values.truncate(0);
  }
}
