package io.ashlar.storage.lsm.cache;

import io.ashlar.storage.lsm.entry.FoundEntry;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The view of the {@link BlockCache} for single entries of one open table, which are found by their
 * keys. Each key must have only one entry in the table. Thread-safe.
 *
 * <p>A row's id is derived from the hash of its key, so closing the table cannot find its rows. It
 * marks them as obsolete, and the cache removes them in a sweep.
 */
public final class CachedRows {
  /** A copy of one entry of a table. Immutable. */
  public static final class Row extends CacheEntry {
    /**
     * The approximate size of this object, of its array's header, and of its place in the cache.
     */
    private static final int OBJECT_BYTES = 120;

    private final CachedRows table;
    private final long trailer;
    private final int keyLength;

    /** The key, followed by the value. */
    private final byte[] bytes;

    private Row(CachedRows table, long trailer, int keyLength, byte[] bytes) {
      this.table = table;
      this.trailer = trailer;
      this.keyLength = keyLength;
      this.bytes = bytes;
    }

    public long trailer() {
      return trailer;
    }

    /** Makes a result refer to this entry. */
    public void read(FoundEntry found) {
      found.set(trailer, bytes, keyLength, bytes.length - keyLength);
    }

    @Override
    public int memoryBytes() {
      return OBJECT_BYTES + bytes.length;
    }

    @Override
    boolean isObsolete() {
      return table.closed;
    }
  }

  private final BlockCache cache;

  /** Keeps the same key in two tables from having the same id. */
  private final long salt;

  /** The memory of all rows offered so far, of which some may have been evicted. */
  private final LongAdder offeredBytes = new LongAdder();

  private volatile boolean closed;

  CachedRows(BlockCache cache, long salt) {
    this.cache = cache;
    this.salt = salt;
  }

  /**
   * Returns the entry of a key if it is cached, and records the use.
   *
   * @param hash the key's {@link io.ashlar.storage.lsm.entry.KeyHash}
   */
  public @Nullable Row get(byte[] key, int offset, int length, long hash) {
    long id = id(hash);
    if (cache.shard(id).find(id) instanceof Row row
        && row.table == this
        && Arrays.equals(row.bytes, 0, row.keyLength, key, offset, offset + length)) {
      row.use();
      cache.countHit();
      return row;
    }
    return null;
  }

  /** Copies an entry that was read after a cache miss, and offers it. The cache may reject it. */
  public Row add(byte[] key, int offset, int length, long hash, FoundEntry entry) {
    byte[] bytes = new byte[length + entry.length()];
    System.arraycopy(key, offset, bytes, 0, length);
    System.arraycopy(entry.value(), entry.offset(), bytes, length, entry.length());
    Row row = new Row(this, entry.trailer(), length, bytes);
    row.id = id(hash);
    offeredBytes.add(row.memoryBytes());
    cache.countMiss();
    cache.shard(row.id).add(row);
    return row;
  }

  /**
   * Returns a spare block for the exclusive use of the caller, usually the one it has used last.
   */
  public SpareBlock takeSpare() {
    return Objects.requireNonNullElseGet(cache.spares.take(), SpareBlock::new);
  }

  /** Returns a spare block, which the caller must not use again. */
  public void give(SpareBlock spare) {
    cache.spares.give(spare);
  }

  /** The ids of rows are negative, and those of blocks positive. */
  private long id(long hash) {
    return (hash + salt) | Long.MIN_VALUE;
  }

  /** Marks the table's rows as obsolete. */
  public void close() {
    closed = true;
    cache.addObsolete(offeredBytes.sum());
  }
}
