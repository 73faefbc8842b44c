package io.ashlar.benchmarks.cache;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A cache as applications configure it: with a bound, a loader, statistics and an expiration time.
 * Each library has a class of its own, so that a fork loads no other library.
 */
interface MeasuredCache {
  /** Long enough that no entry expires in a run. Each request must still check the time. */
  Duration TIME_TO_LIVE = Duration.ofMinutes(10);

  static MeasuredCache of(String library, int capacity, UnaryOperator<Long> loader) {
    return of(library, capacity, Expiration.DEFAULT, loader);
  }

  static MeasuredCache of(
      String library, int capacity, Expiration expiration, UnaryOperator<Long> loader) {
    return switch (library) {
      case "ashlar", "lru", "lfu" -> new AshlarCache(library, capacity, expiration, loader);
      case "caffeine" -> new CaffeineCache(capacity, expiration, loader);
      case "cache2k" -> new Cache2kCache(capacity, expiration, loader);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Returns the value of the key, and loads it after a miss. */
  Long get(Long key);

  /** Returns the values of several keys, and loads the missing ones. */
  Map<Long, Long> getAll(List<Long> keys);

  /** Returns the cache as a concurrent map. */
  Map<Long, Long> asMap();
}
