package io.ashlar.cache.store;

import io.ashlar.cache.table.Entry;
import io.ashlar.cache.tinylfu.TinyLfuClocks;
import org.jspecify.annotations.Nullable;

/** The default policy. The entries themselves are the nodes of its clocks. */
final class ClockOrder<K, V> implements EvictionOrder<K, V> {
  private final TinyLfuClocks<Entry<K, V>> clocks;
  private final boolean weighted;

  /**
   * Determines with the next two fields which kind of entry is created: whether entries expire,
   * whether they store two expiration times, and whether each stores when it becomes stale.
   */
  private final boolean expires;

  private final boolean capped;
  private final boolean refreshed;

  ClockOrder(long maximum, boolean weighted, ExpiryLayout layout, long seed) {
    this.clocks = new TinyLfuClocks<>(maximum, seed);
    this.weighted = weighted;
    this.expires = layout != ExpiryLayout.NONE;
    this.capped = layout == ExpiryLayout.TWO;
    this.refreshed = layout == ExpiryLayout.TWO_AND_REFRESH;
  }

  @Override
  public String name() {
    return "AdaptiveTinyLFU";
  }

  @Override
  public boolean useNeedsLock() {
    return false;
  }

  @Override
  public Entry<K, V> newEntry(K key, int hash, V value, int weight) {
    if (refreshed) {
      return new Entry.Refreshed<>(key, hash, value, weight);
    }
    if (capped) {
      return weighted
          ? new Entry.CappedWeighted<>(key, hash, value, weight)
          : new Entry.Capped<>(key, hash, value);
    }
    if (expires) {
      return weighted
          ? new Entry.ExpiringWeighted<>(key, hash, value, weight)
          : new Entry.Expiring<>(key, hash, value);
    }
    return weighted
        ? new Entry.Weighted<>(key, hash, value, weight)
        : new Entry<>(key, hash, value);
  }

  @Override
  public void use(Entry<K, V> entry) {
    // Avoids the virtual call when there are no weights, because a process may have many classes of
    // entries.
    if (!weighted || entry.weight() > 0) {
      clocks.use(entry);
    }
  }

  @Override
  public void prepare(int hash) {
    clocks.prepare(hash);
  }

  @Override
  public void add(Entry<K, V> entry) {
    clocks.add(entry);
  }

  @Override
  public boolean admits(Entry<K, V> newcomer, long missing) {
    return clocks.admits(newcomer, missing);
  }

  @Override
  public @Nullable Entry<K, V> evict(long newcomer) {
    return clocks.evict(newcomer);
  }

  @Override
  public void resize(long maximum) {
    clocks.resize(maximum);
  }

  @Override
  public void removed(Entry<K, V> entry) {
    clocks.removed();
  }

  @Override
  public void clear() {
    clocks.clear();
  }

  @Override
  public void verify(long entries, long weight) {
    clocks.verify(entries, weight);
  }
}
