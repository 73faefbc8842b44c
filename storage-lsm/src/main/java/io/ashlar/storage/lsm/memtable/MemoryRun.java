package io.ashlar.storage.lsm.memtable;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A run of sorted entries in memory, as used by readers and flushes. Thread-safe.
 *
 * <p>The memory of a run is recycled when it is no longer needed. A reader therefore calls {@link
 * #acquire()} before it reads, and {@link #release()} once it no longer uses any cursor, key or
 * value from the run. The owner, which created the run, needs no {@code acquire} and finally calls
 * {@link #retire()}.
 */
public sealed interface MemoryRun permits MemTable, SortedBatch {
  /**
   * Returns whether a search for a key is worthwhile. Range tombstones may cover the key in either
   * case.
   *
   * @param keyHash the {@link KeyHash} of the key, or of a prefix that the store's extractor finds
   * @return false if no entry with this key or prefix was added
   */
  boolean mayContain(long keyHash);

  /**
   * Finds the newest entry of a key that a reader may see, whatever its kind. Ignores range
   * tombstones. Allocates nothing and takes O(log n) time.
   *
   * @param key the array that contains the key
   * @param offset the index of its first byte
   * @param length its length in bytes
   * @param head the key's head, as defined by the store's comparator
   * @param seekTrailer {@link Trailer#seek} of the reader's sequence number
   * @param found receives the entry if there is one, and is unchanged otherwise
   * @return whether there is one
   */
  boolean get(byte[] key, int offset, int length, long head, long seekTrailer, FoundEntry found);

  /** Returns a new cursor over all entries. It includes entries added during the iteration. */
  Cursor cursor();

  /**
   * Returns the range tombstones in the order in which they were added.
   *
   * @return an immutable list. The same instance is returned until another range tombstone is added
   */
  List<RangeTombstone> rangeTombstones();

  /** Returns the memory used by the run's content in bytes, including overhead. */
  long bytes();

  /** Returns the memory that the run holds, which includes the unused ends of its chunks. */
  long allocatedBytes();

  /** Returns the approximate size of all keys and values in bytes. */
  long dataBytes();

  /**
   * Estimates the number of entries in a range, in O(log n) time.
   *
   * @param from the first key, inclusive
   * @param to the end of the range, exclusive, or null for no upper bound
   */
  long estimateEntries(byte[] from, byte @Nullable [] to);

  /** Returns the number of entries, excluding range tombstones. */
  int entries();

  /** Returns whether there is neither an entry nor a range tombstone. */
  boolean isEmpty();

  /**
   * Registers a reader.
   *
   * @return false if the owner has retired the run, whose entries are then available elsewhere
   */
  boolean acquire();

  /** Unregisters a reader after a successful {@link #acquire()}. Any thread may call it. */
  void release();

  /** Declares that the owner no longer needs the run. Idempotent. */
  void retire();
}
