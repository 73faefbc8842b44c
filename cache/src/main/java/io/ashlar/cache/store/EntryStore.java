package io.ashlar.cache.store;

import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.Tagger;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.cache.store.EvictionOrder.ExpiryLayout;
import io.ashlar.cache.table.Entry;
import io.ashlar.cache.table.HashTable;
import io.ashlar.cache.table.Hashing;
import io.ashlar.cache.table.WeakKey;
import java.lang.ref.ReferenceQueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a cache and everything that determines how long they stay: a {@link HashTable}, an
 * {@link EvictionOrder}, {@link ExpirationPolicy}, and one lock.
 *
 * <p>Every change is one critical section: it makes room, changes the table and queues the removal
 * notifications. So no other thread ever observes more entries than the bound. Methods whose names
 * end in {@code UnderLock}, and those documented that way, are called with {@link #lock} held; all
 * others by any thread.
 *
 * <h2>Why one lock is enough on many cores</h2>
 *
 * Hits take no lock, so it limits only misses and writes. A put that evicts holds it for about a
 * tenth of a microsecond, and longer if the entries it works on are in another core's cache. That
 * allows three to eight million such puts per second, however many cores there are. But every miss
 * is followed by a load. Sixteen cores that do nothing but miss reach that limit only if a load
 * takes less than two to five microseconds, while a request to a Redis on the same machine takes
 * ninety.
 *
 * <p>Sharding the cache internally, with one lock per shard, would cost every cache something. The
 * bound, {@code size} and {@code invalidateAll} would no longer hold at one instant. One shard
 * could be full while another has space. And each shard would learn from its own requests only:
 * with sixteen shards, the mean hit ratio over sixteen published traces and sizes falls from 61.6
 * to 58.2 %. (Small caches lose; from 25,000 entries on, shards do as well as the whole.) If your
 * write rate exceeds one lock, shard in your own code: keep several caches and pick one by the
 * key's hash.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class EntryStore<K, V> {
  /** The number of entries that an inspection visits without releasing the lock. */
  private static final int MAX_ENTRIES_AT_ONCE = 4096;

  /** The number of expired entries that one operation removes along the way. */
  private static final int EXPIRED_PER_OPERATION = 64;

  private static final int ALL_EXPIRED = Integer.MAX_VALUE;

  /** The number of expired entries that a thread removes before it releases the lock. */
  private static final int EXPIRED_IN_BATCH = 1024;

  /** The number of entries that a search for one expired entry examines. */
  private static final int EXPIRY_SCAN_LIMIT = 256;

  public final ReentrantLock lock = new SpinThenParkLock();

  private final RemovalRecorder<K, V> removalRecorder;
  private final Hashing hashing;
  private final HashTable<K, V> table;
  private final EvictionOrder<K, V> order;
  private final EntryReader<K, V> reader;

  /**
   * Receives the {@link WeakKey}s whose keys were garbage-collected. Null if keys are held
   * strongly.
   */
  private final @Nullable ReferenceQueue<Object> collected;

  /** Null if entries do not expire. */
  private final @Nullable ExpirationPolicy<K, V> lifetimes;

  /** Null if values carry no tags. */
  private final @Nullable TagIndex<K, V> tags;

  private final @Nullable Tagger<? super K, ? super V> tagger;

  /** Null if no scheduler removes expired entries. */
  private final @Nullable ExpiryTimer timer;

  // Guarded by the lock.
  private long maximum;
  private long weight;
  private long puts;

  public EntryStore(StoreOptions<K, V> options) {
    boolean weighted = options.weighted();
    maximum = options.maximum();
    removalRecorder = options.removalRecorder();
    lifetimes = options.lifetimes();
    timer =
        options.scheduler() == null || lifetimes == null
            ? null
            : new ExpiryTimer(options.name(), options.scheduler(), this);
    tagger = options.tagger();
    tags = tagger == null ? null : new TagIndex<>();
    RandomGenerator random = new SplittableRandom(options.seed());
    hashing = options.weakKeys() ? new Hashing.OfIdentity(random) : new Hashing(random);
    collected = options.weakKeys() ? new ReferenceQueue<>() : null;
    table = new HashTable<>(lock, weighted ? 1 : maximum);
    PolicyFactory policy = options.policy();
    order =
        policy == null
            ? new ClockOrder<>(maximum, weighted, ends(lifetimes), random.nextLong())
            : new PolicyOrder<>(policy.create(maximum));
    reader = new EntryReader<>(lock, hashing, table, order, lifetimes);
  }

  /** Returns the reader of the entries. */
  public EntryReader<K, V> reader() {
    return reader;
  }

  private static ExpiryLayout ends(@Nullable ExpirationPolicy<?, ?> lifetimes) {
    return lifetimes == null ? ExpiryLayout.NONE : lifetimes.ends();
  }

  public int hash(Object key) {
    return hashing.hash(key);
  }

  /** Returns the object that represents a key in a table: the key itself, or a {@link WeakKey}. */
  @SuppressWarnings("unchecked") // only the table uses it as a key
  public K held(K key, int hash) {
    return collected == null ? key : (K) new WeakKey(key, hash, collected);
  }

  /** Returns whether keys are compared by identity. */
  public boolean comparesByIdentity() {
    return collected != null;
  }

  /**
   * Returns the nanoseconds since the cache was created, or 0 if entries do not expire. Called
   * without the lock.
   */
  public long now() {
    return lifetimes == null ? 0 : lifetimes.now();
  }

  /** Converts a time that was read from the ticker earlier. */
  public long at(long tickerNanos) {
    return lifetimes == null ? 0 : lifetimes.at(tickerNanos);
  }

  /** Returns how long a value may live. Runs user functions, so it is called without the lock. */
  public Lifetime lifetime(K key, V value) {
    return lifetimes == null ? Lifetime.FOREVER : lifetimes.lifetime(key, value);
  }

  /**
   * Returns the expiration time that a new value of a key inherits from the present one, or {@link
   * ExpirationPolicy#FOREVER}. Called with the lock held.
   */
  public long inheritedEnd(K key, int hash) {
    if (lifetimes == null) {
      return ExpirationPolicy.FOREVER;
    }
    return lifetimes.inheritedEnd(Objects.requireNonNull(table.findUnderLock(key, hash)));
  }

  /** Returns the tags of a value. Runs a user function, so it is called without the lock. */
  public Set<?> tags(K key, V value) {
    return tagger == null ? Set.of() : Set.copyOf(tagger.tags(key, value));
  }

  /** Removes a key and returns its value, or null. Called with the lock held. */
  public @Nullable V removeUnderLock(K key, int hash, long now) {
    Entry<K, V> entry = table.findUnderLock(key, hash);
    return entry == null ? null : remove(entry, now);
  }

  /**
   * Removes an entry and returns its value, or null if it had expired. Called with the lock held.
   */
  public @Nullable V remove(Entry<K, V> entry, long now) {
    V before = null;
    if (reader.isOver(entry, now)) {
      removalRecorder.evict(entry, RemovalCause.EXPIRED);
    } else {
      before = entry.value();
      removalRecorder.remove(entry, RemovalCause.EXPLICIT);
    }
    remove(entry);
    return before;
  }

  /** Returns whether values carry tags. */
  public boolean isTagged() {
    return tags != null;
  }

  /**
   * Returns the entries that carry a tag, which the caller then removes. Called with the lock held.
   */
  public List<Entry<K, V>> takeTagged(Object tag) {
    return Objects.requireNonNull(tags).take(tag);
  }

  /**
   * Sets the value of a key while keeping the bound, and returns the previous value, or null.
   * Called with the lock held.
   */
  public @Nullable V store(
      K key, int hash, V value, int newWeight, Set<?> valueTags, long now, Lifetime newLifetime) {
    puts++;
    expireSome(now);
    Entry<K, V> old = table.findUnderLock(key, hash);
    if (old != null && reader.isOver(old, now)) {
      removalRecorder.evict(old, RemovalCause.EXPIRED);
      remove(old);
      old = null;
    }
    V before = old == null ? null : old.value();
    Lifetime lifetime =
        old == null || lifetimes == null
            ? newLifetime
            : lifetimes.lifetimeAfter(old, now, newLifetime);
    if (old != null && mayStay(old, newWeight, now, lifetime)) {
      removalRecorder.replace(old, value);
      old.setValue(value);
      order.use(old);
      if (lifetimes != null) {
        lifetimes.date(old, now, lifetime);
      }
      return before;
    }
    Entry<K, V> entry = order.newEntry(held(key, hash), hash, value, newWeight);
    if (lifetimes != null) {
      lifetimes.date(entry, now, lifetime);
    }
    if (old != null) {
      removalRecorder.replace(old, value);
      entry.inheritUses(old);
      // From here on the old entry can no longer be evicted and does not take up space. It is still
      // linked, so that a reader that finds it waits for the lock instead of reporting that the key
      // is absent.
      forget(old);
    }
    if (newWeight > maximum || (newWeight > 0 && !admits(entry, hash, newWeight, now))) {
      removalRecorder.evict(entry, RemovalCause.SIZE);
    } else {
      if (newWeight > 0) {
        makeRoom(maximum - newWeight, now);
        order.add(entry);
      }
      table.add(entry);
      weight += newWeight;
      if (tags != null) {
        tags.add(entry, valueTags);
      }
      if (lifetimes != null) {
        lifetimes.add(entry);
        if (timer != null) {
          timer.expect(entry.expiresAt());
        }
      }
    }
    if (old != null) {
      unlink(old);
    }
    return before;
  }

  /**
   * Prepares the policy for a new entry, and returns whether the entry is worth those that have to
   * make room for it. Only one heavier than 1 can replace several others and has to prove that.
   */
  private boolean admits(Entry<K, V> entry, int hash, int newWeight, long now) {
    order.prepare(hash);
    if (newWeight == 1) {
      return true;
    }
    long room = maximum - newWeight;
    while (weight > room && expire(now, 1) > 0) {}
    return weight <= room || order.admits(entry, weight - room);
  }

  /**
   * Removes some entries that have expired or whose keys were collected. Called with the lock held.
   */
  public void expireSome(long now) {
    expire(now, EXPIRED_PER_OPERATION);
    removeCollected(EXPIRED_PER_OPERATION);
  }

  /**
   * Removes a batch of the entries that have expired or whose keys were collected. Called with the
   * lock held, repeatedly, so that other threads get the lock between two batches.
   *
   * @return whether no such entry is left
   */
  public boolean expireBatch(long now) {
    if (expire(now, EXPIRED_IN_BATCH) + removeCollected(EXPIRED_IN_BATCH) > 0) {
      return false;
    }
    expireAll(now); // usually only those that have expired within the last millisecond
    return true;
  }

  /** Does the same for all such entries at once. */
  private void expireAll(long now) {
    expire(now, ALL_EXPIRED);
    removeCollected(ALL_EXPIRED);
  }

  /** Removes all entries. Called with the lock held. */
  public void clear(long now) {
    expireAll(now);
    table.clear(entry -> {
      removalRecorder.remove(entry, RemovalCause.EXPLICIT);
      entry.markRemoved();
      entry.releaseKey();
    });
    order.clear();
    if (lifetimes != null) {
      lifetimes.clear();
    }
    if (tags != null) {
      tags.clear();
    }
    weight = 0;
  }

  /** Changes the maximum and evicts entries that exceed it. Called with the lock held. */
  public void setMaximum(long newMaximum, long now) {
    maximum = newMaximum;
    order.resize(newMaximum);
    makeRoom(newMaximum, now);
  }

  /** Removes expired entries in batches. Called by the timer, without the lock. */
  void wake(long at) {
    ExpiryTimer alarm = Objects.requireNonNull(timer);
    lock.lock();
    try {
      alarm.woken(at);
    } finally {
      lock.unlock();
    }
    int removed;
    do {
      long now = now();
      lock.lock();
      try {
        removed = expire(now, EXPIRED_IN_BATCH);
        if (removed < EXPIRED_IN_BATCH) {
          alarm.expect(Objects.requireNonNull(lifetimes).firstDue());
        }
      } finally {
        lock.unlock();
      }
      report();
    } while (removed == EXPIRED_IN_BATCH);
  }

  /**
   * Collects some entries for an iteration over all; see {@link HashTable#collect}.
   *
   * @param keys receives the key of each entry. A removed entry has none, but the key may have got
   *     another entry
   */
  public long collect(long position, Collection<Entry<K, V>> entries, Collection<K> keys) {
    List<Entry<K, V>> some = new ArrayList<>();
    lock.lock();
    try {
      long next = table.collect(position, some);
      for (Entry<K, V> entry : some) {
        K key = entry.reachableKey();
        if (key != null) {
          entries.add(entry);
          keys.add(key);
        }
      }
      return next;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the entries in eviction order, followed by those that are never evicted. Called without
   * the lock. It is held for one slice at a time in a large cache with the default policy, and
   * otherwise for O(n), but never while the entries are sorted.
   */
  public List<Entry<K, V>> coldestFirst() {
    if (order instanceof ClockOrder<K, V> clock && isLarge()) {
      return leastUsedFirst(clock);
    }
    List<Entry<K, V>> pinned = new ArrayList<>();
    Supplier<List<Entry<K, V>>> unpinned;
    lock.lock();
    try {
      unpinned = order.coldestFirst();
      table.forEach(entry -> {
        if (entry.weight() == 0) {
          pinned.add(entry);
        }
      });
    } finally {
      lock.unlock();
    }
    List<Entry<K, V>> entries = new ArrayList<>(unpinned.get());
    entries.addAll(pinned);
    return entries;
  }

  private boolean isLarge() {
    lock.lock();
    try {
      return size() > MAX_ENTRIES_AT_ONCE;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Ranks the entries slice by slice, so that writers never wait for long. Unlike the clocks, it
   * does not break ties by age.
   */
  private List<Entry<K, V>> leastUsedFirst(ClockOrder<K, V> clock) {
    Map<Integer, List<Entry<K, V>>> byUses = new TreeMap<>();
    List<Entry<K, V>> slice = new ArrayList<>();
    long position = 0;
    do {
      int[] uses;
      slice.clear();
      lock.lock();
      try {
        position = table.collect(position, slice);
        uses =
            slice.stream()
                .mapToInt(
                    entry -> entry.weight() == 0 ? Integer.MAX_VALUE : clock.estimatedUses(entry))
                .toArray();
      } finally {
        lock.unlock();
      }
      for (int i = 0; i < uses.length; i++) {
        byUses.computeIfAbsent(uses[i], none -> new ArrayList<>()).add(slice.get(i));
      }
    } while (position != HashTable.END);
    return byUses.values().stream().flatMap(List::stream).toList();
  }

  /** Returns whether there is an entry for the key, expired or not. Called with the lock held. */
  public boolean contains(K key, int hash) {
    return table.findUnderLock(key, hash) != null;
  }

  /** Returns the number of entries. Called with the lock held. */
  public long size() {
    return table.size();
  }

  /** Returns the total weight of the entries. Called with the lock held. */
  public long weight() {
    return weight;
  }

  /** Returns the maximum total weight. Called with the lock held. */
  public long maximum() {
    return maximum;
  }

  public String policyName() {
    return order.name();
  }

  /** Returns the number of values put or loaded. Called with the lock held. */
  public long puts() {
    return puts;
  }

  /** Returns the number of entries that the cache evicted. Called with the lock held. */
  public long evictions() {
    return removalRecorder.evictions();
  }

  /** Returns the total weight of the evicted entries. Called with the lock held. */
  public long evictedWeight() {
    return removalRecorder.evictedWeight();
  }

  public long pendingRemovals() {
    return removalRecorder.pendingRemovals();
  }

  /**
   * Notifies the listeners of removals and schedules the removal of entries that will expire.
   * Called without the lock, after every operation that may have changed something.
   */
  public void report() {
    removalRecorder.report();
    if (timer != null) {
      timer.schedule();
    }
  }

  /** Returns whether the new value can be stored in the existing entry. */
  private boolean mayStay(Entry<K, V> entry, int newWeight, long now, Lifetime lifetime) {
    return entry.weight() == newWeight
        && tags == null
        && (lifetimes == null || !lifetimes.wouldEndSooner(entry, now, lifetime));
  }

  /**
   * Evicts entries until the total weight is at most {@code remaining}. Expired entries go first.
   */
  private void makeRoom(long remaining, long now) {
    while (weight > remaining && expire(now, 1) > 0) {}
    while (weight > remaining) {
      Entry<K, V> victim = Objects.requireNonNull(order.evict(maximum - remaining));
      removalRecorder.evict(
          victim, reader.isOver(victim, now) ? RemovalCause.EXPIRED : RemovalCause.SIZE);
      weight -= victim.weight();
      victim.markRemoved();
      if (lifetimes != null) {
        lifetimes.removed();
      }
      untag();
      unlink(victim);
    }
  }

  /**
   * Removes at most {@code most} expired entries.
   *
   * @return the number of entries removed
   */
  private int expire(long now, int most) {
    if (lifetimes == null) {
      return 0;
    }
    int removed = 0;
    while (removed < most) {
      Entry<K, V> entry =
          most == ALL_EXPIRED ? lifetimes.pollExactly(now) : lifetimes.poll(now, EXPIRY_SCAN_LIMIT);
      if (entry == null) {
        break;
      }
      removed++;
      removalRecorder.evict(entry, RemovalCause.EXPIRED);
      entry.markRemoved();
      if (entry.weight() > 0) {
        order.removed(entry);
        weight -= entry.weight();
      }
      untag();
      unlink(entry);
    }
    return removed;
  }

  /**
   * Removes at most {@code most} entries whose keys were garbage-collected.
   *
   * @return the number of such keys
   */
  @SuppressWarnings("unchecked") // the table holds it in place of a key
  private int removeCollected(int most) {
    if (collected == null) {
      return 0;
    }
    for (int removed = 0; removed < most; removed++) {
      Object gone = collected.poll();
      if (gone == null) {
        return removed;
      }
      Entry<K, V> entry = table.findUnderLock((K) gone, gone.hashCode());
      if (entry != null) {
        removalRecorder.remove(entry, RemovalCause.COLLECTED);
        remove(entry);
      }
    }
    return most;
  }

  private void remove(Entry<K, V> entry) {
    forget(entry);
    unlink(entry);
  }

  private void unlink(Entry<K, V> entry) {
    table.remove(entry);
    entry.releaseKey();
  }

  /** Marks an entry as removed, but leaves it in its chain. */
  private void forget(Entry<K, V> entry) {
    entry.markRemoved();
    if (entry.weight() > 0) {
      order.removed(entry);
      weight -= entry.weight();
    }
    if (lifetimes != null) {
      lifetimes.removed();
    }
    untag();
  }

  /** Updates the tag index after an entry was removed. */
  private void untag() {
    if (tags != null) {
      tags.removed();
    }
  }

  /**
   * Returns the number of references from tags to entries; for tests. Called with the lock held.
   */
  public long taggedReferences() {
    return tags == null ? 0 : tags.references();
  }

  /** Returns the number of scheduled wake-ups; for tests. Called with the lock held. */
  public int outstandingWakes() {
    return timer == null ? 0 : timer.outstanding();
  }

  /** Checks every invariant. Called with the lock held. O(n), for tests. */
  public void verify() {
    table.verify();
    long[] unpinned = new long[2];
    table.forEach(entry -> {
      unpinned[0] += entry.weight() > 0 ? 1 : 0;
      unpinned[1] += entry.weight();
    });
    order.verify(unpinned[0], unpinned[1]);
    if (lifetimes != null) {
      lifetimes.verify(table.size());
    }
    if (tags != null) {
      tags.verify();
    }
    if (weight != unpinned[1] || weight > maximum) {
      throw new IllegalStateException(
          "weight=" + weight + ", sum=" + unpinned[1] + ", maximum=" + maximum);
    }
  }
}
