package io.ashlar.cache.protection;

import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A Bloom filter of the existing keys, in about ten bits per key. It allows a cache to serve
 * requests for most nonexistent keys without querying the store.
 *
 * <pre>{@code
 * BloomGuard<Long> exists = BloomGuard.of(1_000_000, 0.01);
 * exists.rebuild(repository.allIds(), 1_000_000);
 * GuardedCache.builder().mightExist(exists)
 * ...
 * repository.insert(user); // first the store,
 * exists.add(user.id()); // then the guard,
 * users.invalidate(user.id()); // then the cache, which may have stored its absence
 * }</pre>
 *
 * <p>{@link #test} returns false only for keys that were never added. A small fraction of the
 * nonexistent keys passes, namely the configured one as long as no more keys are added than
 * expected. Deleted keys also pass until the next {@link #rebuild}.
 *
 * <h2>Adding keys during a rebuild</h2>
 *
 * A rebuild fills a new filter by reading all keys, which takes a while. The reading may miss a key
 * that is created meanwhile. If that key were added to the old filter only, it would be lost when
 * the new filter takes over, and requests for it would be rejected indefinitely although it exists.
 * Two rules prevent this:
 *
 * <ul>
 *   <li>The new filter is published before the first key is read, and from then on {@link #add}
 *       adds to both filters.
 *   <li>A key is added after the store contains it, not before. So either {@code add} sees the new
 *       filter, or it came before the publication. In that case the store already contained the
 *       key, and the reading finds it.
 * </ul>
 *
 * <p>Keys are hashed by their {@code hashCode}, whose bits are then mixed. The guard cannot
 * distinguish keys with equal hash codes, so with n keys, a fraction of n / 2<sup>32</sup> of the
 * other keys passes for that reason. For more than some ten million keys, or if {@code hashCode} is
 * poor, provide a 64-bit hash function.
 *
 * <p>Thread-safe. No method blocks.
 *
 * @param <K> type of the keys
 */
public final class BloomGuard<K> implements Predicate<K> {
  private final double falsePositives;
  private final ToLongFunction<? super K> hash;
  private final AtomicBoolean rebuilding = new AtomicBoolean();

  /** Written by the constructor and by the thread that rebuilds. */
  private volatile Filters filters;

  /** The filter used for lookups, and the one being filled, if there is one. */
  private record Filters(BlockedBloomFilter current, @Nullable BlockedBloomFilter next) {}

  private BloomGuard(long expectedKeys, double falsePositives, ToLongFunction<? super K> hash) {
    this.falsePositives = falsePositives;
    this.hash = hash;
    this.filters = new Filters(BlockedBloomFilter.of(expectedKeys, falsePositives), null);
  }

  /**
   * Creates an empty guard, which rejects every key.
   *
   * @param expectedKeys the expected number of keys, 0 or more; up to about six billion at 1%
   * @param falsePositives the fraction of nonexistent keys that pass when the guard contains the
   *     expected number of keys, from 0.000001 to 0.5
   * @param <K> type of the keys
   * @return a new guard
   * @throws IllegalArgumentException if an argument is out of range
   */
  public static <K> BloomGuard<K> of(long expectedKeys, double falsePositives) {
    return of(expectedKeys, falsePositives, Object::hashCode);
  }

  /**
   * Creates an empty guard with a custom hash function.
   *
   * @param expectedKeys the expected number of keys, 0 or more
   * @param falsePositives the fraction of nonexistent keys that pass when the guard contains the
   *     expected number of keys, from 0.000001 to 0.5
   * @param hash returns a number for each key, equal for equal keys. Its bits are mixed here, so
   *     the numbers need not be evenly distributed, only different
   * @param <K> type of the keys
   * @return a new guard
   * @throws IllegalArgumentException if an argument is out of range
   */
  public static <K> BloomGuard<K> of(
      long expectedKeys, double falsePositives, ToLongFunction<? super K> hash) {
    requireNotNegative(expectedKeys);
    if (!(falsePositives >= 1e-6 && falsePositives <= 0.5)) {
      throw new IllegalArgumentException(
          "falsePositives=" + falsePositives + ", must be >= 0.000001 and <= 0.5");
    }
    return new BloomGuard<>(expectedKeys, falsePositives, Objects.requireNonNull(hash, "hash"));
  }

  private static void requireNotNegative(long expectedKeys) {
    if (expectedKeys < 0) {
      throw new IllegalArgumentException("expectedKeys=" + expectedKeys + ", must be >= 0");
    }
  }

  /**
   * Returns whether a key might exist.
   *
   * @param key the key
   * @return false only if the key was never added
   */
  @Override
  public boolean test(K key) {
    return filters.current.mightContain(spread(key));
  }

  /**
   * Adds a key. Call this after the store contains the key and before any caller learns that it
   * exists.
   *
   * @param key the key
   */
  public void add(K key) {
    Filters both = filters;
    long spread = spread(key);
    both.current.add(spread);
    if (both.next != null) {
      both.next.add(spread);
    }
  }

  /**
   * Fills a new filter and replaces the old one with it. Keys deleted from the store since the last
   * rebuild are no longer included. Other threads may add and test keys meanwhile.
   *
   * @param keys all keys of the store. They must be read after this call has begun, so pass an
   *     iterable that queries the store when it is iterated, not a list created earlier
   * @param expectedKeys the expected number of keys for the new filter, 0 or more
   * @throws IllegalArgumentException if {@code expectedKeys} is negative
   * @throws IllegalStateException if a rebuild is already in progress. Exceptions thrown by the
   *     iteration also reach the caller, and the old filter stays
   */
  public void rebuild(Iterable<? extends K> keys, long expectedKeys) {
    Objects.requireNonNull(keys, "keys");
    requireNotNegative(expectedKeys);
    if (!rebuilding.compareAndSet(false, true)) {
      throw new IllegalStateException("the guard is already being rebuilt");
    }
    BlockedBloomFilter current = filters.current;
    BlockedBloomFilter installed = current;
    try {
      BlockedBloomFilter next = BlockedBloomFilter.of(expectedKeys, falsePositives);
      filters = new Filters(current, next);
      for (Iterator<? extends K> all = keys.iterator(); all.hasNext(); ) {
        next.add(spread(all.next()));
      }
      installed = next;
    } finally {
      filters = new Filters(installed, null);
      rebuilding.set(false);
    }
  }

  /**
   * Returns the fraction of nonexistent keys that currently pass, calculated from the number of
   * bits set. If it is well above the configured one, {@link #rebuild} the guard for more keys.
   * O(size of the filter).
   *
   * @return a fraction from 0 to 1
   */
  public double falsePositives() {
    return filters.current.falsePositives();
  }

  /**
   * Returns the size of the filter used for lookups.
   *
   * @return the size in bits
   */
  public long bits() {
    return filters.current.bits();
  }

  /**
   * Mixes the bits of a hash with the finalizer of SplitMix64 (Steele, Lea and Flood 2014), so that
   * similar hashes end up far apart.
   */
  private long spread(K key) {
    long z = hash.applyAsLong(key) + 0x9e3779b97f4a7c15L;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
