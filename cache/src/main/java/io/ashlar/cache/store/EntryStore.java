package io.ashlar.cache.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.Weigher;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.cache.store.EvictionOrder.ExpiryLayout;
import io.ashlar.cache.table.Entry;
import io.ashlar.cache.table.HashTable;
import io.ashlar.cache.table.Hashing;
import io.ashlar.cache.table.WeakKey;
import java.lang.ref.ReferenceQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a cache and everything that determines how long they stay: a {@link HashTable}, an
 * {@link EvictionOrder}, {@link ExpirationPolicy}, and one lock.
 *
 * <p>Every change is one critical section: it makes room, changes the table and queues the removal
 * notifications. So no other thread ever observes more entries than the bound. Methods that are not
 * marked as guarded by the {@link #lock} are called without it.
 *
 * <p>While a remapping function works on a value, its entry is <em>pinned</em>: eviction and
 * expiration pass over it. It still counts towards the bound, so a new entry that finds all space
 * pinned is evicted itself.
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
 * to 58.2%. (Small caches lose; from 25,000 entries on, shards do as well as the whole.) If your
 * write rate exceeds one lock, shard in your own code: keep several caches and pick one by the
 * key's hash.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class EntryStore<K, V> {
  /** The number of expired entries that one operation removes along the way. */
  private static final int EXPIRED_PER_OPERATION = 64;

  /** Passed as the maximum number of entries to remove, to remove all that are due. */
  private static final int ALL_EXPIRED = Integer.MAX_VALUE;

  /** The number of expired entries that a thread removes before it releases the lock. */
  private static final int EXPIRED_IN_BATCH = 1024;

  /** The number of entries that a search for one expired entry examines. */
  private static final int EXPIRY_SCAN_LIMIT = 256;

  public final ReentrantLock lock = new SpinThenParkLock();

  private final RemovalRecorder<K, V> removalRecorder;
  private final HashTable<K, V> table;

  @GuardedBy("lock")
  private final EvictionOrder<K, V> order;

  private final EntryReader<K, V> reader;

  /** Null if every entry weighs 1. */
  private final @Nullable Weigher<? super K, ? super V> weigher;

  /** Receives the {@link WeakKey}s whose keys were collected. Null if keys are held strongly. */
  private final @Nullable ReferenceQueue<Object> collected;

  /** Null if entries neither expire nor become stale. */
  private final @Nullable ExpirationPolicy<K, V> lifetimes;

  /** Null if no scheduler removes expired entries. */
  private final @Nullable ExpiryTimer timer;

  /**
   * The pinned entries. The value is true if the entry expired while it was pinned, and has
   * therefore left the timer wheel.
   */
  @GuardedBy("lock")
  private final IdentityHashMap<Entry<K, V>, Boolean> pinned = new IdentityHashMap<>(1);

  @GuardedBy("lock")
  private long pinnedWeight;

  @GuardedBy("lock")
  private long maximum;

  @GuardedBy("lock")
  private long weight;

  @GuardedBy("lock")
  private long puts;

  /** The latest time at which a thread has held the lock. */
  @GuardedBy("lock")
  private long latest;

  public EntryStore(StoreOptions<K, V> options) {
    weigher = options.weigher();
    maximum = options.maximum();
    removalRecorder = options.removalRecorder();
    lifetimes = options.lifetimes();
    timer =
        options.scheduler() == null || lifetimes == null
            ? null
            : new ExpiryTimer(options.name(), options.scheduler(), this);
    RandomGenerator random = new SplittableRandom(options.seed());
    Hashing hashing = options.weakKeys() ? new Hashing.OfIdentity(random) : new Hashing(random);
    collected = options.weakKeys() ? new ReferenceQueue<>() : null;
    table = new HashTable<>(lock, weigher == null ? maximum : 1);
    PolicyFactory policy = options.policy();
    ExpiryLayout layout = lifetimes == null ? ExpiryLayout.NONE : lifetimes.layout();
    order =
        policy == null
            ? new ClockOrder<>(maximum, weigher != null, layout, random.nextLong())
            : new PolicyOrder<>(policy.create(maximum));
    reader = new EntryReader<>(lock, hashing, table, order, lifetimes);
  }

  public EntryReader<K, V> reader() {
    return reader;
  }

  public boolean hasWeakKeys() {
    return collected != null;
  }

  public long pendingRemovals() {
    return removalRecorder.pendingRemovals();
  }

  /** Returns the object that represents a key in a table: the key itself, or a {@link WeakKey}. */
  @SuppressWarnings("unchecked") // only the table uses it as a key
  public K held(K key, int hash) {
    return collected == null ? key : (K) new WeakKey(key, hash, collected);
  }

  /** Converts a reading of the ticker to the time of {@link EntryReader#now}. */
  public long timeOf(long tickerNanos) {
    return lifetimes == null ? 0 : lifetimes.at(tickerNanos);
  }

  /**
   * Takes the lock, and returns the time to use while it is held. That time never goes back from
   * one holder to the next, however long a thread has waited. Otherwise a thread could still see a
   * value that has expired for the thread before it.
   *
   * @param now the current time. The caller reads it first, because the ticker is user code and
   *     must not run under the lock
   */
  @SuppressWarnings(
      "GuardedBy") // the checker recognizes only a lock that is released in the same method
  public long lockAt(long now) {
    lock.lock();
    latest = Math.max(latest, now);
    return latest;
  }

  /** Runs an action under the lock, for operations that need neither the time nor speed. */
  public <T> T withLock(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  /** Determines the weight and the lifetime of a value. */
  public PreparedValue<V> prepare(K key, V value) {
    int valueWeight = weigh(key, value);
    Lifetime lifetime = lifetimes == null ? Lifetime.FOREVER : lifetimes.lifetime(key, value);
    return new PreparedValue<>(value, valueWeight, lifetime);
  }

  /** Determines the weight of a value with {@linkplain #acceptsOwnLifetimes its own lifetime}. */
  public PreparedValue<V> prepare(K key, V value, Duration timeToLive) {
    int valueWeight = weigh(key, value);
    Lifetime lifetime = Objects.requireNonNull(lifetimes).lifetime(key, value, timeToLive);
    return new PreparedValue<>(value, valueWeight, lifetime);
  }

  private int weigh(K key, V value) {
    int valueWeight = weigher == null ? 1 : weigher.weigh(key, value);
    if (valueWeight < 0) {
      throw new IllegalArgumentException("weight=" + valueWeight + ", must be >= 0");
    }
    return valueWeight;
  }

  /** Returns whether a write may choose the time to live of its value. */
  public boolean acceptsOwnLifetimes() {
    return lifetimes != null && lifetimes.acceptsOwnLifetimes();
  }

  /** Returns the time that an entry has left, or empty if there is none or it never expires. */
  public Optional<Duration> expiresIn(K key, int hash) {
    long now = lockAt(reader.now()); // Without the lock, a replaced entry could seem to be absent.
    try {
      Entry<K, V> entry = table.find(key, hash);
      long end = entry == null ? now : entry.expiresAt();
      return end <= now || end >= ExpirationPolicy.MAX_LIFETIME
          ? Optional.empty()
          : Optional.of(Duration.ofNanos(end - now));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Removes the entry of a key if it has expired, and reports that. A thread does this before it
   * claims the key, because a listener may save the old value for the loader, or request the key.
   */
  public void removeIfExpired(K key, int hash) {
    Entry<K, V> entry = lifetimes == null ? null : table.find(key, hash);
    if (entry == null || !reader.hasExpired(entry, reader.now())) {
      return;
    }
    long now = lockAt(reader.now());
    try {
      findLive(key, hash, now);
    } finally {
      lock.unlock();
    }
    report();
  }

  /**
   * Removes all expired entries, and reads a number, such as the size, before it releases the lock.
   */
  public long withoutExpired(LongSupplier number) {
    long begun = reader.now();
    long result = 0;
    boolean complete = false;
    while (!complete) { // in batches, so that other threads get the lock in between
      long now = lockAt(begun);
      try {
        complete = expire(now, EXPIRED_IN_BATCH) + removeCollected(EXPIRED_IN_BATCH) == 0;
        if (complete) {
          expireAll(now); // usually only those that have expired within the last millisecond
          result = number.getAsLong();
        }
      } finally {
        lock.unlock();
      }
      report();
    }
    return result;
  }

  /**
   * Replaces the content of two lists with the next batch of entries for an iterator; see {@link
   * HashTable#collect}.
   *
   * @param keys receives the key of each entry, or null if it was collected. An entry drops its key
   *     when it is removed, and the iterator needs the key to find a replacement entry
   */
  public long collect(long position, List<Entry<K, V>> entries, List<@Nullable K> keys) {
    entries.clear();
    keys.clear();
    lock.lock();
    try {
      long next = table.collect(position, entries);
      for (Entry<K, V> entry : entries) {
        keys.add(entry.reachableKey());
      }
      return next;
    } finally {
      lock.unlock();
    }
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

  /** Removes expired entries in batches. Called by the timer. */
  void wake(long at) {
    ExpiryTimer expiryTimer = Objects.requireNonNull(timer);
    lock.lock();
    try {
      expiryTimer.woken(at);
    } finally {
      lock.unlock();
    }
    int removed;
    do {
      long now = lockAt(reader.now());
      try {
        removed = expire(now, EXPIRED_IN_BATCH);
        if (removed < EXPIRED_IN_BATCH) {
          expiryTimer.expect(Objects.requireNonNull(lifetimes).firstDue());
        }
      } finally {
        lock.unlock();
      }
      report();
    } while (removed == EXPIRED_IN_BATCH);
  }

  /**
   * Returns the entry of a key, or null if there is none or it has expired. Removes an expired
   * entry unless it is pinned.
   */
  @GuardedBy("lock")
  public @Nullable Entry<K, V> findLive(K key, int hash, long now) {
    Entry<K, V> entry = table.findUnderLock(key, hash);
    if (entry == null || !reader.hasExpired(entry, now)) {
      return entry;
    }
    if (!isPinned(entry)) {
      removalRecorder.evict(entry, RemovalCause.EXPIRED);
      delete(entry);
    }
    return null;
  }

  /** Returns whether a key has an entry, expired or not. */
  @GuardedBy("lock")
  public boolean contains(K key, int hash) {
    return table.findUnderLock(key, hash) != null;
  }

  /**
   * Sets or removes the value of a key whose entry is not pinned.
   *
   * @param value the new value, or null to remove the key
   * @return the previous value, or null
   */
  @GuardedBy("lock")
  public @Nullable V write(K key, int hash, @Nullable PreparedValue<V> value, long now) {
    tidy(now);
    Entry<K, V> old = findLive(key, hash, now);
    V before = old == null ? null : old.value();
    replace(old, key, hash, value, now);
    return before;
  }

  /**
   * Replaces an entry that is not pinned, while keeping the bound. The old value counts as replaced
   * or removed even if it has expired since the caller found it.
   *
   * @param old the entry of the key, or null if it has none
   * @param value the new value, or null to remove the key
   */
  @GuardedBy("lock")
  public void replace(
      @Nullable Entry<K, V> old, K key, int hash, @Nullable PreparedValue<V> value, long now) {
    if (value == null) {
      if (old != null) {
        removalRecorder.remove(old, RemovalCause.EXPLICIT);
        delete(old);
      }
      return;
    }
    puts++;
    if (old == null) {
      insert(newEntry(key, hash, value, now), now);
    } else if (canUpdateInPlace(old, value, now)) {
      removalRecorder.replace(old, value.value());
      old.setValue(value.value());
      order.use(old);
      setExpiration(old, value, now);
    } else {
      Entry<K, V> entry = newEntry(key, hash, value, now);
      removalRecorder.replace(old, value.value());
      entry.inheritUses(old);
      // From here on the old entry can no longer be evicted and does not take up space. It is still
      // linked, so that a reader that finds it waits for the lock instead of reporting that the key
      // is absent.
      forget(old);
      insert(entry, now);
      unlink(old);
    }
  }

  /** Does what {@link #replace} does, but keeps the end of an entry's own lifetime. */
  @GuardedBy("lock")
  public void update(
      @Nullable Entry<K, V> old, K key, int hash, @Nullable PreparedValue<V> value, long now) {
    if (lifetimes == null || old == null || value == null || !old.hasOwnLifetime()) {
      replace(old, key, hash, value, now);
    } else {
      Lifetime rest = lifetimes.restOfOwnLifetime(old, value.lifetime(), now);
      replace(old, key, hash, new PreparedValue<>(value.value(), value.weight(), rest), now);
    }
  }

  /** Reports a loaded value that is not stored, unless the key already has that very object. */
  @SuppressWarnings("ReferenceEquality")
  @GuardedBy("lock")
  public void discard(K key, int hash, V value, RemovalCause cause) {
    Entry<K, V> entry = table.findUnderLock(key, hash);
    if (entry == null || entry.value() != value) {
      removalRecorder.discard(key, value, cause);
    }
  }

  /** Makes eviction and expiration pass over an entry, until {@link #unpin}. */
  @GuardedBy("lock")
  public void pin(Entry<K, V> entry) {
    pinned.put(entry, false);
    pinnedWeight += entry.weight();
  }

  /** Subjects an entry to eviction and expiration again. */
  @GuardedBy("lock")
  public void unpin(Entry<K, V> entry) {
    pinnedWeight -= entry.weight();
    if (Objects.requireNonNull(pinned.remove(entry))) {
      scheduleExpiry(entry);
    }
  }

  /** Removes all entries. None may be pinned. */
  @GuardedBy("lock")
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
    weight = 0;
  }

  /** Changes the maximum, and evicts entries as {@link #tidy} does. */
  @GuardedBy("lock")
  public void setMaximum(long newMaximum, long now) {
    maximum = newMaximum;
    order.resize(newMaximum);
    tidy(now);
  }

  /**
   * Removes some expired entries, and evicts until the rest fits under the maximum or is pinned.
   * Only a maximum that was lowered while entries were pinned can be exceeded.
   */
  @GuardedBy("lock")
  public void tidy(long now) {
    expire(now, EXPIRED_PER_OPERATION);
    removeCollected(EXPIRED_PER_OPERATION);
    if (weight > maximum) {
      makeRoom(Math.max(maximum, pinnedWeight), now).forEach(this::readmit);
    }
  }

  @GuardedBy("lock")
  public long size() {
    return table.size();
  }

  @GuardedBy("lock")
  public long weight() {
    return weight;
  }

  @GuardedBy("lock")
  public long maximum() {
    return maximum;
  }

  /** Returns the number of values put or loaded. */
  @GuardedBy("lock")
  public long puts() {
    return puts;
  }

  @GuardedBy("lock")
  public long evictions() {
    return removalRecorder.evictions();
  }

  @GuardedBy("lock")
  public long evictedWeight() {
    return removalRecorder.evictedWeight();
  }

  /** Returns the policy, the size and the bound. */
  @GuardedBy("lock")
  public String describe() {
    String bound =
        weigher == null
            ? "maximumSize=" + maximum
            : "weightedSize=" + weight + ", maximumWeight=" + maximum;
    return "policy=" + order.name() + ", size=" + size() + ", " + bound;
  }

  @GuardedBy("lock")
  private boolean isPinned(Entry<K, V> entry) {
    return !pinned.isEmpty() && pinned.containsKey(entry);
  }

  /** Returns whether the new value can be stored in the existing entry. */
  @GuardedBy("lock")
  private boolean canUpdateInPlace(Entry<K, V> entry, PreparedValue<V> value, long now) {
    return entry.weight() == value.weight()
        && !reader.hasExpired(entry, now)
        && (lifetimes == null || !lifetimes.wouldEndSooner(entry, now, value.lifetime()));
  }

  @GuardedBy("lock")
  private Entry<K, V> newEntry(K key, int hash, PreparedValue<V> value, long now) {
    Entry<K, V> entry = order.newEntry(held(key, hash), hash, value.value(), value.weight());
    setExpiration(entry, value, now);
    return entry;
  }

  @GuardedBy("lock")
  private void setExpiration(Entry<K, V> entry, PreparedValue<V> value, long now) {
    if (lifetimes != null) {
      lifetimes.setExpiration(entry, now, value.lifetime());
    }
  }

  /** Adds a new entry after making room for it, or evicts it if it is not admitted. */
  @GuardedBy("lock")
  private void insert(Entry<K, V> entry, long now) {
    int entryWeight = entry.weight();
    if (entryWeight > 0) {
      if (entryWeight > maximum - pinnedWeight || !tryAdmit(entry, now)) {
        removalRecorder.evict(entry, RemovalCause.SIZE);
        return;
      }
      List<Entry<K, V>> spared = makeRoom(maximum - entryWeight, now);
      order.add(entry);
      if (!spared.isEmpty()) {
        spared.forEach(this::readmit);
      }
    }
    table.add(entry);
    weight += entryWeight;
    scheduleExpiry(entry);
  }

  @GuardedBy("lock")
  private void scheduleExpiry(Entry<K, V> entry) {
    if (lifetimes != null) {
      lifetimes.add(entry);
      if (timer != null) {
        timer.expect(entry.expiresAt());
      }
    }
  }

  /**
   * Records the request for a new entry with the policy, and returns whether the entry is admitted.
   * An entry of weight 1 is always admitted. A heavier one may displace several others, so expired
   * entries are removed first, and if it still does not fit, the policy decides.
   */
  @GuardedBy("lock")
  private boolean tryAdmit(Entry<K, V> entry, long now) {
    order.prepare(entry.hash());
    if (entry.weight() == 1) {
      return true;
    }
    long maxOtherWeight = maximum - entry.weight();
    while (weight > maxOtherWeight && expire(now, 1) > 0) {}
    return weight <= maxOtherWeight || order.admits(entry, weight - maxOtherWeight);
  }

  /**
   * Evicts entries until the total weight is at most {@code remaining}. Expired entries go first.
   *
   * @return the pinned entries that the policy has chosen, which the caller has to give back to it
   */
  @GuardedBy("lock")
  private List<Entry<K, V>> makeRoom(long remaining, long now) {
    while (weight > remaining && expire(now, 1) > 0) {}
    List<Entry<K, V>> spared = List.of();
    while (weight > remaining) {
      Entry<K, V> victim = Objects.requireNonNull(order.evict(Math.max(0, maximum - remaining)));
      if (isPinned(victim)) {
        spared = spared.isEmpty() ? new ArrayList<>() : spared;
        spared.add(victim);
        continue;
      }
      removalRecorder.evict(
          victim, reader.hasExpired(victim, now) ? RemovalCause.EXPIRED : RemovalCause.SIZE);
      weight -= victim.weight();
      victim.markRemoved();
      if (lifetimes != null) {
        lifetimes.removed();
      }
      unlink(victim);
    }
    return spared;
  }

  @GuardedBy("lock")
  private void readmit(Entry<K, V> entry) {
    order.prepare(entry.hash());
    order.add(entry);
  }

  @GuardedBy("lock")
  private void expireAll(long now) {
    expire(now, ALL_EXPIRED);
    removeCollected(ALL_EXPIRED);
  }

  /**
   * Removes at most {@code maxEntries} expired entries.
   *
   * @return the number of entries removed
   */
  @GuardedBy("lock")
  private int expire(long now, int maxEntries) {
    if (lifetimes == null) {
      return 0;
    }
    int removed = 0;
    while (removed < maxEntries) {
      Entry<K, V> entry =
          maxEntries == ALL_EXPIRED
              ? lifetimes.pollExactly(now)
              : lifetimes.poll(now, EXPIRY_SCAN_LIMIT);
      if (entry == null) {
        break;
      }
      if (isPinned(entry)) {
        // Note that the entry has left the timer wheel, so that unpin() schedules it again.
        pinned.put(entry, true);
        continue;
      }
      removed++;
      removalRecorder.evict(entry, RemovalCause.EXPIRED);
      entry.markRemoved();
      if (entry.weight() > 0) {
        order.removed(entry);
        weight -= entry.weight();
      }
      unlink(entry);
    }
    return removed;
  }

  /**
   * Removes at most {@code maxEntries} entries whose keys were garbage-collected.
   *
   * @return the number of such keys
   */
  @SuppressWarnings("unchecked") // the table holds it in place of a key
  @GuardedBy("lock")
  private int removeCollected(int maxEntries) {
    if (collected == null) {
      return 0;
    }
    for (int removed = 0; removed < maxEntries; removed++) {
      Object gone = collected.poll();
      if (gone == null) {
        return removed;
      }
      Entry<K, V> entry = table.findUnderLock((K) gone, gone.hashCode());
      if (entry != null) {
        removalRecorder.remove(entry, RemovalCause.COLLECTED);
        delete(entry);
      }
    }
    return maxEntries;
  }

  @GuardedBy("lock")
  private void delete(Entry<K, V> entry) {
    forget(entry);
    unlink(entry);
  }

  @GuardedBy("lock")
  private void unlink(Entry<K, V> entry) {
    table.remove(entry);
    entry.releaseKey();
  }

  /** Marks an entry as removed, but leaves it in its chain. */
  @GuardedBy("lock")
  private void forget(Entry<K, V> entry) {
    entry.markRemoved();
    if (entry.weight() > 0) {
      order.removed(entry);
      weight -= entry.weight();
    }
    if (lifetimes != null) {
      lifetimes.removed();
    }
  }

  /** Returns the number of scheduled wake-ups; for tests. */
  @GuardedBy("lock")
  public int outstandingWakes() {
    return timer == null ? 0 : timer.outstanding();
  }

  /** Checks every invariant. O(n), for tests. */
  @GuardedBy("lock")
  public void verify() {
    table.verify();
    List<Entry<K, V>> entries = new ArrayList<>();
    table.forEach(entries::add);
    long sum = entries.stream().mapToLong(Entry::weight).sum();
    order.verify(entries.stream().filter(entry -> entry.weight() > 0).count(), sum);
    if (lifetimes != null) {
      lifetimes.verify(table.size() - Collections.frequency(pinned.values(), true));
    }
    if (weight != sum || weight > Math.max(maximum, pinnedWeight)) {
      throw new IllegalStateException("weight=" + weight + ", sum=" + sum + ", maximum=" + maximum);
    }
  }
}
