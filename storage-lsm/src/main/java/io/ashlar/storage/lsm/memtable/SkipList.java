package io.ashlar.storage.lsm.memtable;

import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A sorted list of entries with express lanes. Any number of threads can add entries without a lock
 * while others search and iterate.
 *
 * <p><b>Structure</b> (Pugh 1990). Every entry has a tower of one or more levels. The towers that
 * reach a level are linked on it in order. Level 0 links all of them, and each higher level links
 * about half as many as the level below. A search follows the highest level while the next key is
 * less than the target, then moves down one level, and so on. This takes about {@code log2 n} steps
 * to the right and as many down. The height of a tower is derived from the address of its entry,
 * which is as good as a random number and reproducible.
 *
 * <p><b>Waiting for memory</b> takes up most of the time of a search. Each step to the right leads
 * to a tower that may not be in the processor's cache, and that the processor cannot predict. A
 * step down costs almost nothing: the link below is adjacent to the one above, and contains
 * {@linkplain PartialKeys part of the key} to which it leads. Therefore half of the towers reach
 * the next level. A quarter is common in lists where a step down requires reading another key, but
 * would take 50% more steps to the right.
 *
 * <p><b>Concurrency.</b> Entries are never removed, which keeps the algorithm simple. A tower is
 * first linked on level 0, by one compare-and-set. At that moment the entry is in the list. The
 * links above are shortcuts, added from the bottom up, so a tower that a search finds on one level
 * is on all levels below as well. If a compare-and-set fails, another thread has just linked a
 * tower in this place. The thread then checks that tower and tries again. Readers need no checks:
 * the last tower before the target, together with its link on level 0, is the result as of the
 * moment when that link was read. Searches are therefore linearizable.
 *
 * <p><b>Memory.</b> Towers and entries are stored in {@link Towers} and {@link EntryBytes}: there
 * is no object per entry and no removal, and all memory is released at once. There are no backward
 * links. To find an entry's predecessor, the list searches for it, as LevelDB does. A backward link
 * could not be written in the same atomic step.
 *
 * <p><b>Ascending keys.</b> The list keeps the path to the last linked entry: the last tower before
 * it on each level, and the entry itself. If the next key belongs directly after it, the path is
 * already known and no search is needed. To add an entry, a thread borrows the path of its
 * {@linkplain Stripes stripe} and returns it afterwards.
 */
final class SkipList {
  /** Sufficient for a million entries. With more entries, searches slowly become longer. */
  static final int MAXIMUM_HEIGHT = 20;

  /**
   * The minimum number of entries from which a common prefix is derived. The entries at either end
   * may be outliers.
   */
  private static final int MIN_PREFIX_SAMPLE = 16;

  /** The number of towers that gives an estimate a standard error of about 4%. */
  private static final int ESTIMATE_SAMPLE = 512;

  private final KeyComparator order;
  private final MemTableAllocator allocator;
  private final PartialKeys partialKeys;
  private final EntryBytes entries;
  private final Towers towers;

  /** The tower before all entries, which has no key. */
  private final int root;

  /** The number of levels that have a tower, or soon will. Only increases. */
  private final AtomicInteger levels = new AtomicInteger(1);

  /** Paths that no thread is using. A thread that removes a path owns it. */
  private final AtomicReferenceArray<int @Nullable []> paths =
      new AtomicReferenceArray<>(Stripes.COUNT);

  SkipList(KeyComparator order, MemTableAllocator allocator) {
    this.order = order;
    this.allocator = allocator;
    partialKeys = new PartialKeys(order, allocator.expectedPrefix());
    entries = new EntryBytes(allocator);
    towers = new Towers(allocator);
    root =
        towers.add(
            /* partialKey= */ 0,
            /* trailer= */ 0,
            /* entry= */ 0,
            /* keyLength= */ 0,
            MAXIMUM_HEIGHT);
  }

  void add(
      long trailer, byte[] source, int keyOffset, int keyLength, int valueOffset, int valueLength) {
    long partialKey = partialKeys.of(source, keyOffset, keyLength);
    int entry = entries.add(source, keyOffset, keyLength, valueOffset, valueLength);
    int height = height(entry);
    int tower = towers.add(partialKey, trailer, entry, keyLength, height);
    if (height > levels.get()) {
      levels.accumulateAndGet(height, Math::max);
    }

    int stripe = Stripes.current();
    int[] path = paths.getAndSet(stripe, null);
    if (path == null) {
      path = new int[MAXIMUM_HEIGHT];
      Arrays.fill(path, root);
    }
    if (!endsRightBefore(path, source, keyOffset, keyLength, partialKey, trailer)) {
      search(path, source, keyOffset, keyLength, partialKey, trailer);
    }
    long self = Towers.linkTo(tower, partialKey);
    for (int level = 0; level < height; level++) {
      int before = path[level];
      while (true) {
        long link = towers.link(before, level);
        if (leadsBefore(link, source, keyOffset, keyLength, partialKey, trailer)) {
          before = Towers.tower(link);
          continue;
        }
        towers.setLink(tower, level, link);
        if (towers.replaceLink(before, level, link, self)) {
          break;
        }
      }
      path[level] = tower;
    }
    paths.setRelease(stripe, path);
  }

  boolean get(byte[] key, int offset, int length, long seekTrailer, FoundEntry found) {
    long partialKey = partialKeys.of(key, offset, length);
    long link = search(null, key, offset, length, partialKey, seekTrailer);
    if (link == Towers.END) {
      return false;
    }
    int tower = Towers.tower(link);
    long[] words = towers.chunk(tower);
    int base = Towers.base(tower);
    if (Towers.partialKey(words, base) != partialKey) {
      return false;
    }
    int entry = Towers.entry(words, base);
    byte[] chunk = entries.chunk(entry);
    int keyOffset = EntryBytes.keyOffset(entry);
    int keyLength = Towers.keyLength(words, base);
    if (order.compare(chunk, keyOffset, keyLength, key, offset, length) != 0) {
      return false;
    }
    found.set(
        Towers.trailer(words, base),
        chunk,
        keyOffset + keyLength,
        EntryBytes.valueLength(chunk, keyOffset));
    return true;
  }

  /**
   * Finds the position of a key and trailer.
   *
   * @param path if not null, receives the last tower before that position on each level
   * @return the link to the first entry at or after the position
   */
  long search(
      int @Nullable [] path, byte[] key, int offset, int length, long partialKey, long trailer) {
    int before = root;
    long[] words = towers.chunk(before);
    int base = Towers.base(before);
    long link = Towers.END;
    for (int level = levels.get() - 1; level >= 0; level--) {
      link = Towers.link(words, base, level);
      while (leadsBefore(link, key, offset, length, partialKey, trailer)) {
        before = Towers.tower(link);
        words = towers.chunk(before);
        base = Towers.base(before);
        link = Towers.link(words, base, level);
      }
      if (path != null) {
        path[level] = before;
      }
    }
    return link;
  }

  long search(int @Nullable [] path, byte[] key, int offset, int length, long trailer) {
    return search(path, key, offset, length, partialKeys.of(key, offset, length), trailer);
  }

  /** Returns the link to the last entry, or {@link Towers#END} if there is none. */
  long last() {
    long last = Towers.END;
    int tower = root;
    for (int level = levels.get() - 1; level >= 0; level--) {
      for (long link = towers.link(tower, level);
          link != Towers.END;
          link = towers.link(tower, level)) {
        last = link;
        tower = Towers.tower(link);
      }
    }
    return last;
  }

  Towers towers() {
    return towers;
  }

  EntryBytes entries() {
    return entries;
  }

  KeyComparator order() {
    return order;
  }

  int root() {
    return root;
  }

  boolean isEmpty() {
    return towers.link(root, 0) == Towers.END;
  }

  long bytes() {
    return entries.bytes() + towers.bytes();
  }

  long allocatedBytes() {
    return entries.allocatedBytes() + towers.allocatedBytes();
  }

  /** Returns the approximate size of the keys and values. */
  long dataBytes() {
    return entries.bytes();
  }

  /**
   * Estimates the number of entries in a range. Each level is a random sample of half of the level
   * below it, so this counts the highest level that has enough towers in the range.
   */
  long estimateEntries(byte[] from, byte @Nullable [] to) {
    long newest = Trailer.seek(Trailer.MAX_SEQUENCE);
    long partialTo = to == null ? 0 : partialKeys.of(to, 0, to.length);
    int[] path = new int[MAXIMUM_HEIGHT];
    Arrays.fill(path, root);
    int level = levels.get(); // The search fills at least these levels.
    search(path, from, 0, from.length, partialKeys.of(from, 0, from.length), newest);
    long count;
    do {
      level--;
      count = 0;
      for (long link = towers.link(path[level], level);
          to == null ? link != Towers.END : leadsBefore(link, to, 0, to.length, partialTo, newest);
          link = towers.link(Towers.tower(link), level)) {
        count++;
      }
    } while (count < ESTIMATE_SAMPLE && level > 0);
    return count << level;
  }

  /**
   * Returns the memory to the pool, and records the prefix that the next memtable should expect.
   */
  void recycle() {
    int[] sample = {};
    for (int level = levels.get() - 1; level >= 0 && sample.length < MIN_PREFIX_SAMPLE; level--) {
      sample = towersOn(level);
    }
    if (sample.length >= MIN_PREFIX_SAMPLE) {
      int outliers = sample.length / MIN_PREFIX_SAMPLE;
      byte[] from = key(sample[outliers]);
      byte[] to = key(sample[sample.length - 1 - outliers]);
      allocator.expectPrefix(PartialKeys.expectedPrefix(from, to));
    }
    entries.recycle();
    towers.recycle();
  }

  private int[] towersOn(int level) {
    return LongStream.iterate(
            towers.link(root, level),
            link -> link != Towers.END,
            link -> towers.link(Towers.tower(link), level))
        .mapToInt(Towers::tower)
        .toArray();
  }

  private byte[] key(int tower) {
    long[] words = towers.chunk(tower);
    int entry = Towers.entry(words, Towers.base(tower));
    int offset = EntryBytes.keyOffset(entry);
    int end = offset + Towers.keyLength(words, Towers.base(tower));
    return Arrays.copyOfRange(entries.chunk(entry), offset, end);
  }

  /** Returns whether the new entry belongs directly after the last tower of the path. */
  private boolean endsRightBefore(
      int[] path, byte[] key, int offset, int length, long partialKey, long trailer) {
    int last = path[0];
    return (last == root || isBefore(last, key, offset, length, partialKey, trailer))
        && !leadsBefore(towers.link(last, 0), key, offset, length, partialKey, trailer);
  }

  /**
   * Returns whether a link leads to an entry before the target. Usually the link alone suffices to
   * decide.
   */
  private boolean leadsBefore(
      long link, byte[] key, int offset, int length, long partialKey, long trailer) {
    long firstHalf = Towers.firstHalf(partialKey);
    return Long.compareUnsigned(link, firstHalf) < 0
        || (Towers.firstHalf(link) == firstHalf
            && link != Towers.END
            && isBefore(Towers.tower(link), key, offset, length, partialKey, trailer));
  }

  private boolean isBefore(
      int tower, byte[] key, int offset, int length, long partialKey, long trailer) {
    long[] words = towers.chunk(tower);
    int base = Towers.base(tower);
    long other = Towers.partialKey(words, base);
    if (other != partialKey) {
      return Long.compareUnsigned(other, partialKey) < 0;
    }
    int entry = Towers.entry(words, base);
    int byKey =
        order.compare(
            entries.chunk(entry),
            EntryBytes.keyOffset(entry),
            Towers.keyLength(words, base),
            key,
            offset,
            length);
    return byKey != 0 ? byKey < 0 : Long.compareUnsigned(Towers.trailer(words, base), trailer) > 0;
  }

  /** Computes the height of a tower. Each further level has a probability of one half. */
  private static int height(int entry) {
    // Mixes the address with the finalizer of MurmurHash3, so that its bits are pseudorandom.
    int bits = entry * 0x9E3779B9;
    bits = (bits ^ bits >>> 16) * 0x85EBCA6B;
    bits = (bits ^ bits >>> 13) * 0xC2B2AE35;
    bits ^= bits >>> 16;
    return 1 + Integer.numberOfTrailingZeros(bits | (1 << (MAXIMUM_HEIGHT - 1)));
  }
}
