package io.ashlar.storage.lsm.version;

import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Range tombstones, prepared for lookups by key. Thread-safe.
 *
 * <p>Range tombstones may overlap in any way. For almost all readers only the newest one that
 * covers a key matters. The keys are therefore divided wherever another tombstone becomes the
 * newest, and one binary search finds the result for a key, regardless of how many tombstones cover
 * it. The memory grows with the number of tombstones, not with the depth of their overlap. For
 * example, if a log is truncated repeatedly, each tombstone covers all previous ones, and together
 * they form a single range.
 *
 * <p>RocksDB stores all tombstones for each fragment (A. Kryczka and A. Giurgiu,
 * <i>DeleteRange</i>, 2018), which takes quadratic memory in this example. Here, a reader that does
 * not see the newest tombstone searches all of them. For many lookups it should instead create a
 * set of those that it sees: {@link #asOf}.
 */
public final class RangeTombstones {
  /** The sequence number that stands for no tombstone. It is less than every real one. */
  private static final long NONE = -1;

  /**
   * The maximum number of tombstones that are added one by one. For more, it is faster to start
   * from scratch.
   */
  private static final int MAX_INCREMENTAL_ADDITIONS = 16;

  /** Bounds the memory for the snapshots that {@link #asOf} remembers. */
  private static final int MAX_PASTS = 4;

  private final KeyComparator order;
  private final List<RangeTombstone> all;
  private final long newestSequence;

  /** The keys at which another tombstone, or none, becomes the newest. */
  private final byte[][] cuts;

  /**
   * The newest tombstone's sequence number between each cut and the next. There is none after the
   * last cut.
   */
  private final long[] newest;

  /** The tombstones that readers see from one sequence number up to, but not including, another. */
  private record Past(long from, long to, RangeTombstones tombstones) {}

  /** The latest results of {@link #asOf}, newest first. A lost update only repeats the work. */
  private volatile List<Past> pasts = List.of();

  private RangeTombstones(
      KeyComparator order, List<RangeTombstone> all, long newestSequence, Cuts cuts) {
    this.order = order;
    this.all = all;
    this.newestSequence = newestSequence;
    this.cuts = Arrays.copyOf(cuts.keys, cuts.count);
    this.newest = Arrays.copyOf(cuts.newest, cuts.count);
  }

  /** Collects cuts in ascending order, and omits those at which nothing changes. */
  private static final class Cuts {
    private final byte[][] keys;
    private final long[] newest;
    private int count;

    Cuts(int capacity) {
      keys = new byte[capacity][];
      newest = new long[capacity];
    }

    void add(byte[] key, long sequence) {
      if (sequence != (count == 0 ? NONE : newest[count - 1])) {
        keys[count] = key;
        newest[count++] = sequence;
      }
    }
  }

  /**
   * Prepares range tombstones.
   *
   * @param order the store's comparator
   * @param all the tombstones in any order, which may include empty ranges; not copied
   * @return the prepared tombstones
   */
  public static RangeTombstones of(KeyComparator order, List<RangeTombstone> all) {
    TreeMap<byte[], List<RangeTombstone>> beginning =
        new TreeMap<>((a, b) -> order.compare(a, 0, a.length, b, 0, b.length));
    for (RangeTombstone tombstone : all) {
      if (compare(order, tombstone.from(), tombstone.to()) < 0) {
        beginning.computeIfAbsent(tombstone.from(), key -> new ArrayList<>()).add(tombstone);
        beginning.computeIfAbsent(tombstone.to(), key -> new ArrayList<>());
      }
    }
    PriorityQueue<RangeTombstone> newestFirst =
        new PriorityQueue<>(Comparator.comparingLong(RangeTombstone::sequence).reversed());
    Cuts cuts = new Cuts(beginning.size());
    beginning.forEach((key, tombstones) -> {
      newestFirst.addAll(tombstones);
      while (!newestFirst.isEmpty() && compare(order, newestFirst.element().to(), key) <= 0) {
        newestFirst.remove();
      }
      cuts.add(key, newestFirst.isEmpty() ? NONE : newestFirst.element().sequence());
    });
    long newestSequence = all.stream().mapToLong(RangeTombstone::sequence).max().orElse(NONE);
    return new RangeTombstones(order, all, newestSequence, cuts);
  }

  private static int compare(KeyComparator order, byte[] a, byte[] b) {
    return order.compare(a, 0, a.length, b, 0, b.length);
  }

  /**
   * Adds range tombstones. Faster than starting from scratch if they are few.
   *
   * @param grown the current tombstones in the same order, followed by new ones
   * @return the prepared tombstones
   */
  public RangeTombstones grownTo(List<RangeTombstone> grown) {
    RangeTombstones result =
        grown.size() - all.size() > MAX_INCREMENTAL_ADDITIONS ? of(order, grown) : withEach(grown);
    result.pasts = pasts; // The new tombstones are newer than what any of those readers saw.
    return result;
  }

  private RangeTombstones withEach(List<RangeTombstone> grown) {
    RangeTombstones result = this;
    for (int i = all.size(); i < grown.size(); i++) {
      result = result.with(grown.get(i), grown);
    }
    return result;
  }

  private RangeTombstones with(RangeTombstone added, List<RangeTombstone> grown) {
    byte[] from = added.from();
    byte[] to = added.to();
    Cuts next = new Cuts(cuts.length + 2);
    if (compare(order, from, to) >= 0) {
      add(next, 0, cuts.length, NONE);
    } else {
      int first = lastCut(from, 0, from.length);
      int last = lastCut(to, 0, to.length);
      add(next, 0, isCut(first, from) ? first : first + 1, NONE);
      next.add(from, Math.max(newestAfter(first), added.sequence()));
      add(next, first + 1, isCut(last, to) ? last : last + 1, added.sequence());
      next.add(to, newestAfter(last));
      add(next, last + 1, cuts.length, NONE);
    }
    return new RangeTombstones(order, grown, Math.max(newestSequence, added.sequence()), next);
  }

  /** Adds some of the existing cuts, which are covered by a tombstone that may be newer. */
  private void add(Cuts target, int begin, int end, long sequence) {
    for (int cut = begin; cut < end; cut++) {
      target.add(cuts[cut], Math.max(newest[cut], sequence));
    }
  }

  private boolean isCut(int cut, byte[] key) {
    return cut >= 0 && compare(order, cuts[cut], key) == 0;
  }

  /** Returns the last cut at or before a key, or -1 if the key is before all cuts. */
  private int lastCut(byte[] key, int offset, int length) {
    int low = 0;
    int high = cuts.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (order.compare(cuts[middle], 0, cuts[middle].length, key, offset, length) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  private long newestAfter(int cut) {
    return cut < 0 ? NONE : newest[cut];
  }

  /**
   * Returns the range tombstones for a reader that does not see the newest ones.
   *
   * @param snapshotSequence the last sequence number that the reader sees
   * @return the tombstones up to that number
   */
  public RangeTombstones asOf(long snapshotSequence) {
    if (newestSequence <= snapshotSequence) {
      return this;
    }
    Past known = past(snapshotSequence);
    if (known != null) {
      return known.tombstones;
    }
    RangeTombstones older =
        of(order, all.stream().filter(t -> t.sequence() <= snapshotSequence).toList());
    Past added = new Past(older.newestSequence, snapshotSequence + 1, older);
    pasts = Stream.concat(Stream.of(added), pasts.stream()).limit(MAX_PASTS).toList();
    return older;
  }

  private @Nullable Past past(long snapshotSequence) {
    for (Past past : pasts) {
      if (past.from <= snapshotSequence && snapshotSequence < past.to) {
        return past;
      }
    }
    return null;
  }

  /** Returns the original range tombstones. */
  public List<RangeTombstone> all() {
    return all;
  }

  /** Returns whether no key is deleted. */
  public boolean isEmpty() {
    return cuts.length == 0;
  }

  /**
   * Returns the newest range tombstone that covers a key and that a reader sees. An entry of the
   * key is deleted if its sequence number is less.
   *
   * @param key the array that contains the key
   * @param offset the index of its first byte
   * @param length its length in bytes
   * @param snapshotSequence the last sequence number that the reader sees
   * @return the tombstone's sequence number, or -1 if there is none
   */
  public long newestCovering(byte[] key, int offset, int length, long snapshotSequence) {
    long sequence = newestAfter(lastCut(key, offset, length));
    return sequence <= snapshotSequence
        ? sequence
        : newestOfAll(key, offset, length, snapshotSequence);
  }

  /**
   * Returns the same as {@link #newestCovering}, for a reader that is likely to look up more keys
   * as of the same sequence number.
   */
  public long newestCoveringForReader(byte[] key, long snapshotSequence) {
    long sequence = newestAfter(lastCut(key, 0, key.length));
    return sequence <= snapshotSequence
        ? sequence
        : asOf(snapshotSequence).newestCovering(key, 0, key.length, snapshotSequence);
  }

  private long newestOfAll(byte[] key, int offset, int length, long snapshotSequence) {
    long found = NONE;
    for (RangeTombstone t : all) {
      if (t.sequence() > found
          && t.sequence() <= snapshotSequence
          && order.compare(t.from(), 0, t.from().length, key, offset, length) <= 0
          && order.compare(t.to(), 0, t.to().length, key, offset, length) > 0) {
        found = t.sequence();
      }
    }
    return found;
  }

  /**
   * Returns the end of the contiguous deleted range around a key, so that a reader can skip it.
   *
   * @param key the array that contains the key
   * @param offset the index of its first byte
   * @param length its length in bytes
   * @return the first following key that no tombstone covers, or null if the key itself is not
   *     covered
   */
  public byte @Nullable [] endOfCovered(byte[] key, int offset, int length) {
    int cut = lastCut(key, offset, length);
    if (newestAfter(cut) == NONE) {
      return null;
    }
    do {
      cut++;
    } while (newest[cut] != NONE);
    return cuts[cut];
  }

  /**
   * Returns the beginning of the contiguous deleted range around a key.
   *
   * @param key the array that contains the key
   * @param offset the index of its first byte
   * @param length its length in bytes
   * @return the first key of the range, or null if the key itself is not covered
   */
  public byte @Nullable [] startOfCovered(byte[] key, int offset, int length) {
    int cut = lastCut(key, offset, length);
    if (newestAfter(cut) == NONE) {
      return null;
    }
    while (newestAfter(cut - 1) != NONE) {
      cut--;
    }
    return cuts[cut];
  }

  /**
   * Returns the sequence number below which all entries in a range are deleted.
   *
   * @param range the keys
   * @return the sequence number, or -1 if some key in the range is not covered
   */
  public long newestCoveringAll(KeyRange range) {
    byte[] smallest = range.smallest();
    int cut = lastCut(smallest, 0, smallest.length);
    long sequence = newestAfter(cut);
    while (++cut < cuts.length && !range.endsBefore(cuts[cut], order)) {
      sequence = Math.min(sequence, newest[cut]);
    }
    return sequence;
  }

  /** Returns the effective range tombstones as disjoint ranges, sorted by key. */
  public List<RangeTombstone> fragments() {
    List<RangeTombstone> fragments = new ArrayList<>();
    for (int cut = 0; cut < cuts.length; cut++) {
      if (newest[cut] != NONE) {
        fragments.add(new RangeTombstone(cuts[cut], cuts[cut + 1], newest[cut]));
      }
    }
    return fragments;
  }

  @Override
  public String toString() {
    return "RangeTombstones" + Arrays.toString(newest);
  }
}
