package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.memtable.MemoryRun;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.version.RangeTombstones;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A memtable together with a search index for its range tombstones. A reader that finds new range
 * tombstones updates the index. This is rare, because most stores have none, and the check is
 * cheap.
 *
 * <p>Entries that a range tombstone deletes stay in the memtable, and iterators have to skip them
 * repeatedly. Once the skipping has cost more time than a flush, the memtable is flushed early.
 * After a flush there is nothing left to skip.
 */
public final class MemorySource {
  /** The number of skipped entries that takes about as long as a small flush. */
  private static final long MAX_STEPS = 500_000;

  /** The result of {@link #newestKindOf} for a key that the memtable does not change. */
  public static final int NO_WRITE = -1;

  public final MemoryRun entries;

  /**
   * The last sequence number assigned before the first write. No older source has a greater one.
   */
  public final long since;

  /**
   * Replaced by any reader that finds it outdated. Two readers may do so concurrently, with the
   * same result.
   */
  private volatile RangeTombstones arranged;

  /**
   * Creates a source for a memtable.
   *
   * @param since the last sequence number assigned before its first write
   */
  public MemorySource(KeyComparator order, MemoryRun entries, long since) {
    this.entries = entries;
    this.since = since;
    arranged = RangeTombstones.of(order, entries.rangeTombstones());
  }

  /** The number of entries that iterators have skipped because a range tombstone deletes them. */
  private final AtomicLong steps = new AtomicLong();

  /** Adds the number of entries that an iterator has skipped. */
  public void steppedOver(long entries) {
    if (entries > 0) {
      steps.addAndGet(entries);
    }
  }

  public boolean needsEarlyFlush() {
    return steps.get() > MAX_STEPS;
  }

  /** Returns the range tombstones written so far. */
  public RangeTombstones rangeTombstones() {
    List<RangeTombstone> made = entries.rangeTombstones();
    RangeTombstones known = arranged;
    if (made.size() > known.all().size()) {
      known = known.grownTo(made);
      arranged = known;
    }
    return known;
  }

  /** Returns whether the memtable overwrites or deletes a key. */
  public boolean hides(byte[] key, KeyComparator order) {
    long head = order.head(key, 0, key.length);
    FoundEntry found = new FoundEntry();
    return rangeTombstones().newestCovering(key, 0, key.length, Trailer.MAX_SEQUENCE) >= 0
        || (entries.get(key, 0, key.length, head, Trailer.seek(Trailer.MAX_SEQUENCE), found)
            && Trailer.kind(found.trailer()) != Trailer.MERGE);
  }

  /**
   * Returns the {@linkplain Trailer#kind kind} of a key's newest write, or {@link #NO_WRITE}. A
   * range tombstone counts as {@link Trailer#DELETE}.
   */
  public int newestKindOf(byte[] key, KeyComparator order) {
    long deletedAt = rangeTombstones().newestCovering(key, 0, key.length, Trailer.MAX_SEQUENCE);
    FoundEntry found = new FoundEntry();
    long newest = Trailer.seek(Trailer.MAX_SEQUENCE);
    if (entries.mayContain(KeyHash.of(key, 0, key.length))
        && entries.get(key, 0, key.length, order.head(key, 0, key.length), newest, found)
        && Trailer.sequence(found.trailer()) > deletedAt) {
      return Trailer.kind(found.trailer());
    }
    return deletedAt >= 0 ? Trailer.DELETE : NO_WRITE;
  }
}
