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
 * <p>A memtable only grows, so its readers repeat some work that a flush would end: they skip the
 * entries that a range tombstone deletes, fold merge operands, and copy the index for each new
 * range tombstone. Once these steps have cost more time than a flush, the memtable is flushed
 * early.
 */
public final class MemorySource {
  /** This many steps take about as long as a small flush. */
  private static final long MAX_WASTED_STEPS = 500_000;

  /**
   * A read may fold or copy this many operands or tombstones for free, because a flush has its
   * price too.
   */
  private static final int FREE_STEPS = 64;

  /** The result of {@link #newestKindOf} for a key that the memtable does not change. */
  public static final int NO_WRITE = -1;

  /** The value of {@link #since} for a memtable from the log, which is older than any snapshot. */
  static final long REPLAYED = Long.MAX_VALUE;

  public final MemoryRun entries;

  /**
   * The last sequence number assigned before this memtable's first write. No older memtable or
   * table contains a greater one.
   */
  public final long since;

  /**
   * The search index of the range tombstones. A reader that finds it outdated replaces it. The race
   * between two such readers is harmless, because each call checks the index again.
   */
  private volatile RangeTombstones tombstoneIndex;

  /** The steps of readers that a flush would have saved. */
  private final AtomicLong wastedSteps = new AtomicLong();

  /**
   * Creates a source for a memtable.
   *
   * @param since the last sequence number assigned before its first write
   */
  public MemorySource(KeyComparator order, MemoryRun entries, long since) {
    this.entries = entries;
    this.since = since;
    tombstoneIndex = RangeTombstones.of(order, entries.rangeTombstones());
  }

  /** Returns whether a reader at a sequence number sees none of the writes. */
  boolean isNewerThan(long snapshot) {
    return since >= snapshot && since != REPLAYED;
  }

  /** Records that a read has folded some of this memtable's operands. */
  public void recordFolded(int operands) {
    recordWastedSteps(operands - FREE_STEPS);
  }

  /** Records steps that a flush would have saved. */
  public void recordWastedSteps(long count) {
    if (count > 0) {
      wastedSteps.addAndGet(count);
    }
  }

  /** Returns whether wasted steps have cost more time than a flush would. */
  public boolean needsEarlyFlush() {
    return wastedSteps.get() > MAX_WASTED_STEPS;
  }

  /** Returns the range tombstones written so far. */
  public RangeTombstones rangeTombstones() {
    List<RangeTombstone> written = entries.rangeTombstones();
    RangeTombstones index = tombstoneIndex;
    if (written.size() > index.all().size()) {
      index = index.grownTo(written);
      tombstoneIndex = index;
      recordWastedSteps(written.size() - FREE_STEPS);
    }
    return index;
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
