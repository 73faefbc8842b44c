package io.ashlar.benchmarks.suites.cache;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a cache under measurement: a bounded map from numbers to numbers. Each system
 * has one final class, so that the JIT compiler of a fork sees one receiver type and binds every
 * call statically.
 */
public interface CacheSubject {

  /**
   * Creates the cache, empty. Called once, before all other methods.
   *
   * @param capacity maximum number of entries
   * @param loader returns the value of an absent key; kept in the type that the system wants, so
   *     that no call pays for a conversion
   */
  void open(int capacity, Function<Long, Long> loader);

  /** Returns the value of the key, or null. */
  @Nullable Long get(Long key);

  /** Returns the value of the key, and loads it if it is absent. */
  Long getOrLoad(Long key);

  /** Sets the value of the key. May evict other keys. */
  void put(Long key, Long value);

  /** Returns the cache itself, whose object graph is measured. */
  Object cache();

  /** Returns a new adapter of the given class. */
  static CacheSubject named(String adapter) {
    return Adapters.create(adapter, CacheSubject.class);
  }
}
