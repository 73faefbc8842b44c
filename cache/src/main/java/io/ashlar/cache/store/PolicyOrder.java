package io.ashlar.cache.store;

import io.ashlar.cache.policy.EvictionPolicy;
import io.ashlar.cache.table.Entry;
import io.ashlar.cache.tinylfu.ClockNode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a policy set by the user. The policy identifies entries by numbers that this class
 * assigns. Numbers of removed entries are reused, the most recently freed first.
 */
final class PolicyOrder<K, V> implements EvictionOrder<K, V> {
  private static final int INITIAL_IDS = 16;

  private final EvictionPolicy policy;

  /**
   * The entries by number. Numbers below {@link #issued} that have no entry are on the stack of
   * free numbers.
   */
  private Entry.@Nullable Numbered<K, V>[] entries = newEntries(INITIAL_IDS);

  private int issued;
  private int[] free = new int[INITIAL_IDS];
  private int freeCount;

  PolicyOrder(EvictionPolicy policy) {
    this.policy = policy;
  }

  @Override
  public String name() {
    return policy.name();
  }

  @Override
  public boolean useNeedsLock() {
    return true;
  }

  @Override
  public Entry<K, V> newEntry(K key, int hash, V value, int weight) {
    return new Entry.Numbered<>(key, hash, value, weight);
  }

  @Override
  public void use(Entry<K, V> entry) {
    if (entry.weight() > 0) {
      policy.use(numbered(entry).id);
    }
  }

  /**
   * Passes the fingerprint of the new entry, as {@link #add} does: the part of the hash that an
   * entry stores.
   */
  @Override
  public void prepare(int hash) {
    policy.prepare(hash & ClockNode.HASH_BITS);
  }

  @Override
  public void add(Entry<K, V> entry) {
    Entry.Numbered<K, V> numbered = numbered(entry);
    numbered.id = takeId();
    entries[numbered.id] = numbered;
    policy.add(numbered.id, entry.hash(), entry.weight());
  }

  /** Returns true, because a policy decides about an entry only after it was added. */
  @Override
  public boolean admits(Entry<K, V> newcomer, long missing) {
    return true;
  }

  @Override
  public @Nullable Entry<K, V> evict(long newcomer) {
    return freeCount == issued ? null : release(policy.evict());
  }

  @Override
  public void resize(long maximum) {
    policy.resize(maximum);
  }

  @Override
  public void removed(Entry<K, V> entry) {
    int id = numbered(entry).id;
    policy.remove(id);
    release(id);
  }

  @Override
  public void clear() {
    policy.clear();
    entries = newEntries(INITIAL_IDS);
    free = new int[INITIAL_IDS];
    issued = 0;
    freeCount = 0;
  }

  @Override
  public void verify(long live, long liveWeight) {
    long found = 0;
    long weight = 0;
    for (int id = 0; id < issued; id++) {
      Entry.Numbered<K, V> entry = entries[id];
      if (entry != null) {
        found += entry.id == id && !entry.isGone() ? 1 : 0;
        weight += entry.weight();
      }
    }
    if (found != live || weight != liveWeight || issued - freeCount != live) {
      throw new IllegalStateException(
          "numbered=%d of %d, weight=%d of %d".formatted(found, live, weight, liveWeight));
    }
  }

  private int takeId() {
    if (freeCount > 0) {
      return free[--freeCount];
    }
    if (issued == entries.length) {
      entries = Arrays.copyOf(entries, issued + (issued >> 1));
    }
    return issued++;
  }

  private Entry.@Nullable Numbered<K, V> release(int id) {
    Entry.Numbered<K, V> entry = entries[id];
    entries[id] = null;
    if (freeCount == free.length) {
      free = Arrays.copyOf(free, freeCount + (freeCount >> 1));
    }
    free[freeCount++] = id;
    return entry;
  }

  /** Casts an entry. All entries of a cache are created by its order's {@link #newEntry}. */
  private static <K, V> Entry.Numbered<K, V> numbered(Entry<K, V> entry) {
    return (Entry.Numbered<K, V>) entry;
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private static <K, V> Entry.@Nullable Numbered<K, V>[] newEntries(int length) {
    return (Entry.Numbered<K, V>[]) new Entry.Numbered[length];
  }
}
