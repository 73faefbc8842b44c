package io.ashlar.cache.policy;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Least frequently used (LFU): evicts the entry with the fewest uses since it was added. Among
 * entries with equally many uses, it evicts the one whose last use is the oldest.
 *
 * <h2>Why every operation is O(1)</h2>
 *
 * A heap ordered by count needs O(log n) per use. But a use raises a count by exactly one, so the
 * entry's new place is always adjacent to its old one (Shah, Mitra and Matani 2010, "An O(1)
 * algorithm for implementing the LFU cache eviction scheme"). Entries with equal counts share a
 * bucket, and the buckets form a list sorted by count. A use moves the entry to the next bucket,
 * which is created if it does not exist. Empty buckets are removed.
 *
 * <pre>
 *   fewest -> [1: D C] - [2: A] - [7: B]      C is used:   [1: D] - [2: C A] - [7: B]
 * </pre>
 *
 * The victim is the oldest entry of the first bucket. A new entry has count 1, so its bucket is the
 * first one or is inserted before it. No operation has to search.
 *
 * <h2>When to use it</h2>
 *
 * LFU is optimal for requests sampled independently from a fixed distribution, and scans do not
 * harm it. But it never forgets: keys that were popular last week keep their place although they
 * are no longer requested, and new entries evict each other. The default policy, TinyLFU, corrects
 * both.
 */
final class Lfu implements EvictionPolicy {

  /**
   * The entries with the same count. Rings in the index arrays, as in {@link EntryLists}, would
   * need one sentinel per count.
   */
  private static final class Bucket {
    final long count;
    int newest = EntryLists.NONE;
    int oldest = EntryLists.NONE;
    @Nullable Bucket fewer;
    @Nullable Bucket more;

    Bucket(long count) {
      this.count = count;
    }
  }

  /** The bucket with the lowest count, or null if there are no entries. */
  private @Nullable Bucket fewest;

  private @Nullable Bucket[] bucketOf = new Bucket[0];
  private int[] newer = new int[0];
  private int[] older = new int[0];

  /**
   * Creates a policy without entries.
   *
   * @param capacity ignored by this policy
   */
  public Lfu(long capacity) {}

  @Override
  public String name() {
    return "LFU";
  }

  @Override
  public void use(int id) {
    Bucket from = bucket(id);
    Bucket next = from.more;
    Bucket to = next != null && next.count == from.count + 1 ? next : insertAfter(from);
    remove(id);
    append(to, id);
  }

  @Override
  public void prepare(long fingerprint) {}

  @Override
  public int evict() {
    if (fewest == null) {
      throw new IllegalStateException("nothing to evict");
    }
    int victim = fewest.oldest;
    remove(victim);
    return victim;
  }

  @Override
  public void add(int id, long fingerprint, int weight) {
    if (id >= newer.length) {
      int entries = Math.max(16, Math.max(id + 1, newer.length + (newer.length >> 1)));
      bucketOf = Arrays.copyOf(bucketOf, entries);
      newer = Arrays.copyOf(newer, entries);
      older = Arrays.copyOf(older, entries);
    }
    append(fewest != null && fewest.count == 1 ? fewest : insertAfter(null), id);
  }

  @Override
  public void remove(int id) {
    Bucket from = bucket(id);
    int after = newer[id];
    int before = older[id];
    if (after == EntryLists.NONE) {
      from.newest = before;
    } else {
      older[after] = before;
    }
    if (before == EntryLists.NONE) {
      from.oldest = after;
    } else {
      newer[before] = after;
    }
    bucketOf[id] = null;
    if (from.newest == EntryLists.NONE) {
      unlink(from);
    }
  }

  @Override
  public void clear() {
    fewest = null;
    Arrays.fill(bucketOf, null);
  }

  private Bucket bucket(int id) {
    Bucket bucket = bucketOf[id];
    if (bucket == null) {
      throw new IllegalStateException("id=" + id + ", is not tracked by this policy");
    }
    return bucket;
  }

  private void append(Bucket to, int id) {
    older[id] = to.newest;
    newer[id] = EntryLists.NONE;
    if (to.newest == EntryLists.NONE) {
      to.oldest = id;
    } else {
      newer[to.newest] = id;
    }
    to.newest = id;
    bucketOf[id] = to;
  }

  /**
   * Inserts a bucket after the given one, with a count that is higher by one. If the given bucket
   * is null, inserts a bucket with the count 1 at the front.
   */
  private Bucket insertAfter(@Nullable Bucket before) {
    Bucket bucket = new Bucket(before == null ? 1 : before.count + 1);
    Bucket after = before == null ? fewest : before.more;
    bucket.fewer = before;
    bucket.more = after;
    if (before == null) {
      fewest = bucket;
    } else {
      before.more = bucket;
    }
    if (after != null) {
      after.fewer = bucket;
    }
    return bucket;
  }

  private void unlink(Bucket bucket) {
    if (bucket.fewer == null) {
      fewest = bucket.more;
    } else {
      bucket.fewer.more = bucket.more;
    }
    if (bucket.more != null) {
      bucket.more.fewer = bucket.fewer;
    }
  }
}
