package io.ashlar.cache.store;

import io.ashlar.cache.table.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Determines which entry the cache evicts next: the default policy's clocks, or any {@link
 * io.ashlar.cache.policy.EvictionPolicy}. Entries of weight 0 are never passed to it, except to
 * {@link #use}, which ignores them.
 *
 * <p>Methods are called with the cache's lock held, except {@link #use} if {@link #useNeedsLock}
 * returns false.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
sealed interface EvictionOrder<K, V> permits ClockOrder, PolicyOrder {

  /** The number of expiration times that an entry stores. */
  enum ExpiryLayout {
    /** None: entries do not expire. */
    NONE,
    /** One, counted from the last write or the last use. */
    ONE,
    /** Two, one counted from the last write and one from the last use. */
    TWO,
    /** Two, and the time at which the value becomes stale. */
    TWO_AND_REFRESH
  }

  /** Returns the policy's name. */
  String name();

  /** Returns whether a hit needs the lock. */
  boolean useNeedsLock();

  /** Creates an entry of the class that this order requires. */
  Entry<K, V> newEntry(K key, int hash, V value, int weight);

  /**
   * Records that a request found the entry or gave it a new value of the same weight. May be
   * skipped if the entry reports that it does not notice uses.
   */
  void use(Entry<K, V> entry);

  /** Prepares for a new entry. Called once for each, before room is made for it. */
  void prepare(int hash);

  /** Adds the new entry. */
  void add(Entry<K, V> entry);

  /**
   * Returns whether a new entry is worth the entries that would have to be evicted for it. Called
   * only for entries heavier than 1, after {@link #prepare}.
   *
   * @param missing the weight of the entries to evict, more than 0
   */
  boolean admits(Entry<K, V> newcomer, long missing);

  /**
   * Chooses the entry to evict and forgets it; null if there is none.
   *
   * @param newcomer the weight of the new entry that needs the space, or 0
   */
  @Nullable Entry<K, V> evict(long newcomer);

  /** Changes the maximum. */
  void resize(long maximum);

  /** Records that an entry was removed that this order did not choose. */
  void removed(Entry<K, V> entry);

  /** Forgets all entries. */
  void clear();

  /**
   * Checks that this order holds the given number of entries with the given total weight. O(n), for
   * tests.
   */
  void verify(long entries, long weight);
}
