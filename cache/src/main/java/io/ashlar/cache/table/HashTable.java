package io.ashlar.cache.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A hash table whose nodes are the cache's entries. Any thread reads it without a lock; one thread
 * at a time writes it, under the cache's lock.
 *
 * <h2>Buckets</h2>
 *
 * An entry stores 24 bits of its hash. The number of buckets is a power of two, and the upper bits
 * of the hash select the bucket. When the table doubles, the entries of bucket b move to 2b and 2b
 * + 1. The key's {@code hashCode} is never called again: entries are moved and unlinked by their
 * stored bits. The table doubles when there is one entry per bucket, so a cache that is full has
 * between one and two buckets per entry. (With any other length, finding the bucket would take a
 * multiplication instead of a shift: 2 of the 20 ns of a hit.) Beyond 2^24 entries the chains grow
 * longer instead. The table halves when there are eight buckets per entry, so that a cache that has
 * shrunk neither keeps nor iterates the buckets of its former size. Halving waits if it would make
 * a chain long: an iterator that removes entries does so in the order of their hashes, and leaves
 * the others in neighboring buckets.
 *
 * <h2>Why a reader needs no lock</h2>
 *
 * A new entry is linked in front of its chain, doubling preserves the order within a chain, and
 * halving appends one chain to another. However links change during a read, three things hold:
 *
 * <ul>
 *   <li>A scan ends, because the links never form a cycle.
 *   <li>Entries are fully visible. A writer issues a release before it links to an entry, and a
 *       reader follows each link with an acquire.
 *   <li>A removed entry still leads to all entries behind it. (Its own link no longer changes, even
 *       if a reader has reached the entry.)
 * </ul>
 *
 * A scan can go astray while the table doubles. If the reader has reached an entry that moves to
 * another chain, it follows that chain and misses the rest of its own. It never returns a wrong
 * entry, because keys are compared, but it may find none. Therefore a flag is set before doubling
 * changes the first link, and doubling ends by installing a new bucket array. A reader that found
 * nothing checks both. If either has changed, the scan is inconclusive and the reader repeats it
 * under the lock. Hits do not pay for this. Halving needs no flag, because it cuts no chain.
 *
 * <p>There is a second way to miss a key that is present. Its entry is replaced: the new entry is
 * linked in front after the reader has passed that point, and the old one is unlinked before the
 * reader reaches it. So the reader also checks whether the chain still begins with the same entry.
 *
 * <h2>The cost of a hit</h2>
 *
 * A hit reads three places in memory that may not be in the processor's cache: the bucket, the
 * entry and its key. A processor executes ahead and fetches them for several requests at once, as
 * many as fit into its window of a few hundred instructions. The time of a hit is therefore
 * determined by the number of instructions between one request and the next: half as many
 * instructions take half the time, although each of them is nearly free. That is why {@link #find}
 * reads nothing that only a miss needs.
 *
 * <h2>Colliding keys</h2>
 *
 * The mapping from hash codes to buckets is secret (see {@link Hashing}), so an attacker cannot
 * choose keys with different hash codes that share a chain. Keys with the same {@code hashCode} do
 * share one. Once there are {@value #MAX_IN_CHAIN} of them, further ones go to {@link
 * CollisionIndex}, which finds them in a logarithmic number of steps. This requires keys that are
 * comparable, or collections. All others stay in the chain, whose search then takes as many calls
 * of {@code equals} as there are keys with that hash; a warning in the log names their class.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class HashTable<K, V> {
  /**
   * The maximum number of keys with the same hash in one chain. Additional keys go to the collision
   * index.
   */
  static final int MAX_IN_CHAIN = 8;

  /** The number of keys with the same hash at which a slow-lookup warning is logged. */
  private static final int SLOW_CHAIN = 64;

  private static final Logger LOG = LoggerFactory.getLogger("io.ashlar.cache.Cache");

  /** The position after the last entry. */
  public static final long END = 1L << 24;

  private static final int BUCKETS_PER_BATCH = 32;

  /** The first batch is small, because many iterators are asked for only one entry. */
  private static final int BUCKETS_IN_FIRST_BATCH = 4;

  /** Far from the one bucket per entry at which the table doubles, so that it cannot oscillate. */
  private static final int MAX_BUCKETS_PER_ENTRY = 8;

  /**
   * Random hashes practically never reach this length in a table that is sparse enough to halve.
   */
  private static final int MAX_CHAIN_AFTER_HALVING = 8;

  private static final int KEPT_BITS = 24;

  /** The number of lower bits of a hash that an entry does not store. */
  static final int UNUSED_BITS = 32 - KEPT_BITS;

  private static final int MAX_BUCKETS = 1 << KEPT_BITS;

  /**
   * Two, because with one bucket the hash would be shifted by 32 bits, which Java treats as a shift
   * by zero.
   */
  private static final int MIN_BUCKETS = 2;

  private static final int MAX_INITIAL_BUCKETS = 16;

  private static final VarHandle BUCKET = MethodHandles.arrayElementVarHandle(Entry[].class);

  private final ReentrantLock lock;

  /** A byte makes this object one word smaller, and each cache has two of them. */
  private final byte initialBuckets;

  private volatile @Nullable Entry<K, V>[] buckets;

  /** Whether links between chains are being changed. */
  private volatile boolean doubling;

  private boolean warned;

  /** The entries that are not in a chain; null as long as no hash has too many keys. */
  private volatile @Nullable CollisionIndex<K, V> collisions;

  private long size;

  /** The size below which the next attempt to halve the table is made. */
  private int halvingThreshold;

  /**
   * Creates an empty table.
   *
   * @param lock held by the caller of every method except {@link #find}
   * @param expected the expected number of entries
   */
  public HashTable(ReentrantLock lock, long expected) {
    this.lock = lock;
    int length = MIN_BUCKETS;
    while (length < MAX_INITIAL_BUCKETS && length < expected) {
      length *= 2;
    }
    initialBuckets = (byte) length;
    buckets = newBuckets(length);
  }

  /**
   * Returns the entry of a key, or null if there is none. Called by any thread. Takes the lock only
   * if the scan was inconclusive.
   */
  @SuppressWarnings(
      "ReferenceEquality") // the same object is the common case, and equals may be slow
  public @Nullable Entry<K, V> find(K key, int hash) {
    @Nullable Entry<K, V>[] table = buckets;
    Entry<K, V> first = first(table, bucket(hash, table.length));
    Entry<K, V> entry = first;
    while (entry != null) {
      if (entry.hasHash(hash)) {
        K storedKey = entry.key; // null if the entry was removed after the scan had reached it
        if (storedKey == key || (storedKey != null && storedKey.equals(key))) {
          return entry;
        }
      }
      entry = entry.next;
      VarHandle.acquireFence(); // orders this link before the next entry, and the checks below
    }
    CollisionIndex<K, V> others = collisions;
    if (others != null) {
      entry = others.find(key, hash);
      if (entry != null) {
        return entry;
      }
    }
    return doubling || buckets != table || first(table, bucket(hash, table.length)) != first
        ? lockAndFind(key, hash)
        : null;
  }

  private @Nullable Entry<K, V> lockAndFind(K key, int hash) {
    lock.lock();
    try {
      return findUnderLock(key, hash);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the entry of a key, or null. Called with the lock held.
   *
   * <p>This loop is separate from the loop in {@link #find} because the JIT compiler optimizes a
   * loop for the cases it has seen. Writers mostly look for absent keys, which would make the
   * readers' call of {@code equals} look rare.
   */
  @SuppressWarnings("ReferenceEquality") // as above
  public @Nullable Entry<K, V> findUnderLock(K key, int hash) {
    @Nullable Entry<K, V>[] table = buckets;
    Entry<K, V> entry = table[bucket(hash, table.length)];
    int others = 0;
    while (entry != null) {
      if (entry.hasHash(hash)) {
        K storedKey = entry.key;
        if (storedKey == key || (storedKey != null && storedKey.equals(key))) {
          return entry;
        }
        others++;
      }
      entry = entry.next;
    }
    return others < MAX_IN_CHAIN && collisions == null
        ? null
        : findInCollisionIndex(key, hash, others);
  }

  /**
   * Looks for a key that is not in its chain, and prepares for adding it.
   *
   * @param others the number of other keys with this hash in the chain
   */
  private @Nullable Entry<K, V> findInCollisionIndex(K key, int hash, int others) {
    CollisionIndex<K, V> index = collisions;
    if (others >= MAX_IN_CHAIN && CollisionIndex.canIndex(key)) {
      if (index == null) {
        index = new CollisionIndex<>();
        collisions = index;
      }
      index.markCrowded(hash);
    }
    if (others >= SLOW_CHAIN && !warned) {
      warned = true;
      LOG.warn(
          "{} keys of {} share one hashCode, so each request for one compares it with all of them;"
              + " mix hashCode better or implement Comparable",
          others,
          key.getClass());
    }
    return index == null ? null : index.find(key, hash);
  }

  /** Adds an entry. Its key must be absent, or its predecessor about to be removed. */
  public void add(Entry<K, V> entry) {
    if (size >= buckets.length && buckets.length < MAX_BUCKETS) {
      grow();
    }
    size++;
    CollisionIndex<K, V> others = collisions;
    if (others != null && others.add(entry, Objects.requireNonNull(entry.key))) {
      return;
    }
    @Nullable Entry<K, V>[] table = buckets;
    int bucket = bucket(entry.hash(), table.length);
    entry.next = table[bucket];
    BUCKET.setRelease(table, bucket, entry);
  }

  /**
   * Removes exactly this entry.
   *
   * @return whether it was present
   */
  @SuppressWarnings("ReferenceEquality") // removes exactly this entry
  public boolean remove(Entry<K, V> entry) {
    @Nullable Entry<K, V>[] table = buckets;
    int bucket = bucket(entry.hash(), table.length);
    Entry<K, V> before = null;
    Entry<K, V> current = table[bucket];
    while (current != null && current != entry) {
      before = current;
      current = current.next;
    }
    if (current == null) {
      CollisionIndex<K, V> others = collisions;
      boolean removed = others != null && others.remove(entry, Objects.requireNonNull(entry.key));
      size -= removed ? 1 : 0;
      return removed;
    }
    // Leaves the entry's own link unchanged, since a reader may have reached it.
    if (before == null) {
      BUCKET.setRelease(table, bucket, entry.next);
    } else {
      VarHandle.releaseFence(); // a reader that misses this entry sees its replacement
      before.next = entry.next;
    }
    size--;
    while (size < halvingThreshold) {
      shrink();
    }
    return true;
  }

  /** Removes all entries at one instant, then visits each of them. */
  public void clear(Consumer<Entry<K, V>> visitor) {
    @Nullable Entry<K, V>[] old = buckets;
    CollisionIndex<K, V> others = collisions;
    if (others != null) {
      // Both tables have to be empty at one instant. Until the second one is, a reader that finds
      // nothing repeats the search under the lock.
      doubling = true;
      collisions = null;
    }
    install(newBuckets(initialBuckets));
    doubling = false;
    size = 0;
    visit(old, visitor);
    if (others != null) {
      others.forEach(visitor);
    }
  }

  /**
   * Collects some entries, ordered by hash. A position is a hash, so it keeps its meaning even if
   * the table is resized between two calls. Each entry that is present throughout is collected
   * exactly once.
   *
   * @param position 0 for the first call, then the result of the previous call
   * @return the position of the next entries, or {@link #END}
   */
  public long collect(long position, Collection<Entry<K, V>> into) {
    @Nullable Entry<K, V>[] table = buckets;
    int bucket = (int) ((position * table.length) >>> KEPT_BITS);
    int batch = position == 0 ? BUCKETS_IN_FIRST_BATCH : BUCKETS_PER_BATCH;
    int end = Math.min(table.length, bucket + batch);
    while (bucket < end) {
      for (Entry<K, V> e = table[bucket]; e != null; e = e.next) {
        if (e.hash() >>> UNUSED_BITS >= position) {
          into.add(e);
        }
      }
      bucket++;
    }
    // The first hash of the next bucket.
    long next = Math.ceilDiv((long) bucket * MAX_BUCKETS, table.length);
    CollisionIndex<K, V> others = collisions;
    if (others != null) {
      others.collect(position, next, into);
    }
    return next;
  }

  /** Visits every entry in unspecified order. */
  public void forEach(Consumer<Entry<K, V>> visitor) {
    visit(buckets, visitor);
    CollisionIndex<K, V> others = collisions;
    if (others != null) {
      others.forEach(visitor);
    }
  }

  private static <K, V> void visit(@Nullable Entry<K, V>[] table, Consumer<Entry<K, V>> visitor) {
    for (Entry<K, V> first : table) {
      for (Entry<K, V> entry = first; entry != null; entry = entry.next) {
        visitor.accept(entry);
      }
    }
  }

  public long size() {
    return size;
  }

  /** Returns the number of buckets; for tests. */
  int buckets() {
    return buckets.length;
  }

  /** Returns the number of hashes that have entries outside of their chain; for tests. */
  int crowdedHashes() {
    CollisionIndex<K, V> others = collisions;
    return others == null ? 0 : others.hashes();
  }

  private void grow() {
    @Nullable Entry<K, V>[] old = buckets;
    @Nullable Entry<K, V>[] grown = newBuckets(2 * old.length);
    doubling = true;
    VarHandle.fullFence(); // sets the flag before the first link changes
    for (int bucket = 0; bucket < old.length; bucket++) {
      redistribute(old[bucket], grown);
    }
    install(grown);
    doubling = false;
  }

  private void shrink() {
    @Nullable Entry<K, V>[] old = buckets;
    if (wouldHalvingMakeALongChain(old)) {
      halvingThreshold = (int) size / 2; // Each attempt reads all buckets, so there must be few.
      return;
    }
    @Nullable Entry<K, V>[] halved = newBuckets(old.length / 2);
    VarHandle.releaseFence(); // a reader that follows a new link sees the entries behind it
    for (int bucket = 0; bucket < halved.length; bucket++) {
      halved[bucket] = concatenate(old[2 * bucket], old[2 * bucket + 1]);
    }
    install(halved);
  }

  private void install(@Nullable Entry<K, V>[] table) {
    halvingThreshold = table.length > initialBuckets ? table.length / MAX_BUCKETS_PER_ENTRY : 0;
    buckets = table;
  }

  private boolean wouldHalvingMakeALongChain(@Nullable Entry<K, V>[] table) {
    for (int bucket = 0; bucket < table.length; bucket += 2) {
      if (length(table[bucket]) + length(table[bucket + 1]) > MAX_CHAIN_AFTER_HALVING) {
        return true;
      }
    }
    return false;
  }

  private int length(@Nullable Entry<K, V> chain) {
    int length = 0;
    for (Entry<K, V> entry = chain; entry != null; entry = entry.next) {
      length++;
    }
    return length;
  }

  private @Nullable Entry<K, V> concatenate(@Nullable Entry<K, V> low, @Nullable Entry<K, V> high) {
    if (low == null) {
      return high;
    }
    Entry<K, V> last = low;
    while (last.next != null) {
      last = last.next;
    }
    last.next = high;
    return low;
  }

  /** Appends each entry of a chain to its new chain, which keeps their order. */
  private void redistribute(@Nullable Entry<K, V> chain, @Nullable Entry<K, V>[] grown) {
    Entry<K, V> lastLow = null;
    Entry<K, V> lastHigh = null;
    int low = -1;
    Entry<K, V> next;
    for (Entry<K, V> entry = chain; entry != null; entry = next) {
      next = entry.next;
      int bucket = bucket(entry.hash(), grown.length);
      if (low < 0) {
        low = bucket & ~1;
      }
      Entry<K, V> last = bucket == low ? lastLow : lastHigh;
      if (last == null) {
        grown[bucket] = entry;
      } else {
        last.next = entry;
      }
      if (bucket == low) {
        lastLow = entry;
      } else {
        lastHigh = entry;
      }
    }
    if (lastLow != null) {
      lastLow.next = null;
    }
    if (lastHigh != null) {
      lastHigh.next = null;
    }
  }

  @SuppressWarnings("unchecked")
  private @Nullable Entry<K, V> first(@Nullable Entry<K, V>[] table, int bucket) {
    return (Entry<K, V>) BUCKET.getAcquire(table, bucket);
  }

  private static int bucket(int hash, int length) {
    return hash >>> Integer.numberOfLeadingZeros(length - 1);
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private static <K, V> @Nullable Entry<K, V>[] newBuckets(int length) {
    return (Entry<K, V>[]) new Entry[length];
  }

  /** Checks every chain; O(n), for tests. */
  public void verify() {
    long[] found = new long[1];
    for (int bucket = 0; bucket < buckets.length; bucket++) {
      for (Entry<K, V> e = buckets[bucket]; e != null; e = e.next) {
        require(bucket(e.hash(), buckets.length) == bucket, "entry in the wrong bucket", e);
      }
    }
    forEach(entry -> {
      require(!entry.isGone(), "an entry that is gone", entry);
      require(isFound(entry), "entry not found by its key", entry);
      require(++found[0] <= size, "more entries in chains than size", entry);
    });
    require(found[0] == size, "fewer entries in chains than size", null);
    require(!doubling, "still doubling", null);
  }

  @SuppressWarnings("ReferenceEquality") // the entry itself has to be found
  private boolean isFound(Entry<K, V> entry) {
    return findUnderLock(Objects.requireNonNull(entry.key), entry.hash()) == entry;
  }

  private void require(boolean holds, String violation, @Nullable Entry<K, V> at) {
    if (!holds) {
      throw new IllegalStateException(
          violation + ", size=" + size + (at == null ? "" : ", key=" + at.key));
    }
  }
}
