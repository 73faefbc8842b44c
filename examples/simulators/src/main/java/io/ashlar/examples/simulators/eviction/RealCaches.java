package io.ashlar.examples.simulators.eviction;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.cache.CacheBuilder;
import io.ashlar.cache.Cache;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Real caches of a maximum size, as predicates: each gets a key, puts it if it is absent, and
 * returns whether it was a hit.
 */
final class RealCaches {
  private RealCaches() {}

  /** Returns our cache with its default settings. */
  static LongPredicate ashlar(int size) {
    Cache<Long, Long> cache = Cache.builder().maximumSize(size).build();
    return requests(cache::get, cache::put);
  }

  /**
   * Returns a Caffeine cache. Its maintenance runs on the calling thread, so an eviction is
   * complete before the next request.
   */
  static LongPredicate caffeine(int size) {
    var builder = Caffeine.newBuilder().executor(Runnable::run);
    var cache = builder.initialCapacity(size).maximumSize(size).<Long, Long>build();
    return requests(cache::getIfPresent, cache::put);
  }

  /** Returns Guava's cache with its default settings: an LRU in each of four segments. */
  static LongPredicate guava(int size) {
    var builder = CacheBuilder.newBuilder();
    var cache = builder.initialCapacity(size).maximumSize(size).<Long, Long>build();
    return requests(cache::getIfPresent, cache::put);
  }

  private static LongPredicate requests(
      Function<Long, @Nullable Long> get, BiConsumer<Long, Long> put) {
    return number -> {
      Long key = number;
      boolean isHit = get.apply(key) != null;
      if (!isHit) {
        put.accept(key, key);
      }
      return isHit;
    };
  }
}
