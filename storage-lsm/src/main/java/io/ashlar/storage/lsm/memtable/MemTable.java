package io.ashlar.storage.lsm.memtable;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The sorted run that receives the store's writes. Any number of threads can add and read entries
 * concurrently, without a lock: see {@link SkipList} for the algorithm.
 *
 * <p>An entry becomes visible by the time {@code add} returns. Which entries a reader
 * <em>should</em> see is determined by sequence numbers, not by this class. All writers must have
 * finished before the owner retires the table. Later writes, and any use after the last reader has
 * left, throw {@link IllegalStateException}.
 */
public final class MemTable implements MemoryRun {
  private final MemTableAllocator allocator;
  private final SkipList list;
  private final RangeDeletions deletions = new RangeDeletions();
  private final LongAdder entries = new LongAdder();
  private final ReaderCount readers;

  /** Null until the first entry, so that an idle store holds no filter. Set under the lock. */
  private volatile @Nullable MemTableFilter keyFilter;

  /**
   * Creates an empty memtable.
   *
   * @param order the store's comparator
   * @param allocator supplies and takes back the memory
   */
  public MemTable(KeyComparator order, MemTableAllocator allocator) {
    this.allocator = allocator;
    list = new SkipList(order, allocator);
    readers = new ReaderCount(this::recycle);
  }

  private void recycle() {
    allocator.expectSize(entries.sum(), list.bytes());
    MemTableFilter filter = keyFilter;
    if (filter != null) {
      filter.recycle();
    }
    list.recycle();
  }

  /**
   * Allocates the filter in advance, so that running out of memory fails a write before it reaches
   * the log.
   */
  public void prepare() {
    filter();
  }

  private MemTableFilter filter() {
    MemTableFilter filter = keyFilter;
    return filter != null ? filter : createFilter();
  }

  private synchronized MemTableFilter createFilter() {
    MemTableFilter filter = keyFilter;
    if (filter == null) {
      filter = new MemTableFilter(allocator, allocator.expectedKeys());
      keyFilter = filter;
    }
    return filter;
  }

  /**
   * Adds an entry, copying its key and value. Takes O(log n) time, or O(1) for ascending keys.
   *
   * @param trailer sequence number and kind, unique among the entries of a key
   * @param source the array that contains the key and the value
   * @param keyOffset the index of the key's first byte
   * @param keyLength its length in bytes
   * @param valueOffset the index of the value's first byte
   * @param valueLength its length in bytes, 0 if there is no value
   * @throws IllegalStateException if the memtable was retired, or is full, which happens at 2 GiB
   *     at the earliest
   */
  public void add(
      long trailer, byte[] source, int keyOffset, int keyLength, int valueOffset, int valueLength) {
    requireNotRetired();
    filter().add(KeyHash.of(source, keyOffset, keyLength));
    list.add(trailer, source, keyOffset, keyLength, valueOffset, valueLength);
    entries.increment();
  }

  /** Adds the hash of a prefix to the filter. Must precede the entry whose key has the prefix. */
  public void addPrefix(long prefixHash) {
    requireNotRetired();
    filter().add(prefixHash);
  }

  /**
   * Adds a range tombstone.
   *
   * @param tombstone the range tombstone, which is retained without copying
   * @throws IllegalStateException if the memtable was retired
   */
  public void deleteRange(RangeTombstone tombstone) {
    requireNotRetired();
    deletions.add(tombstone);
  }

  @Override
  public boolean mayContain(long keyHash) {
    requireNotRecycled();
    MemTableFilter filter = keyFilter;
    return filter != null && filter.mayContain(keyHash);
  }

  @Override
  public boolean get(
      byte[] key, int offset, int length, long head, long seekTrailer, FoundEntry found) {
    requireNotRecycled();
    return list.get(key, offset, length, seekTrailer, found);
  }

  @Override
  public Cursor cursor() {
    requireNotRecycled();
    return new SkipListCursor(list);
  }

  @Override
  public List<RangeTombstone> rangeTombstones() {
    return deletions.list();
  }

  @Override
  public long bytes() {
    return list.bytes() + filterBytes() + deletions.bytes();
  }

  @Override
  public long allocatedBytes() {
    return list.allocatedBytes() + filterBytes() + deletions.bytes();
  }

  private long filterBytes() {
    MemTableFilter filter = keyFilter;
    return filter == null ? 0 : filter.bytes();
  }

  @Override
  public long dataBytes() {
    return list.dataBytes();
  }

  @Override
  public long estimateEntries(byte[] from, byte @Nullable [] to) {
    requireNotRecycled();
    return Math.min(list.estimateEntries(from, to), entries());
  }

  @Override
  public int entries() {
    return entries.intValue();
  }

  @Override
  public boolean isEmpty() {
    return list.isEmpty() && deletions.list().isEmpty();
  }

  @Override
  public boolean acquire() {
    return readers.acquire();
  }

  @Override
  public void release() {
    readers.release();
  }

  @Override
  public void retire() {
    readers.retire();
  }

  private void requireNotRetired() {
    if (readers.isRetired()) {
      throw new IllegalStateException("the memtable was retired; it accepts no more writes");
    }
  }

  private void requireNotRecycled() {
    if (readers.isUnused()) {
      throw new IllegalStateException("the memtable was retired and its last reader has left");
    }
  }
}
