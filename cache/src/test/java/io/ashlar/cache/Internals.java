package io.ashlar.cache;

/** Gives the generated tests access to package-private code. */
public final class Internals {
  private Internals() {}

  public static CacheBuilder<Object, Object> seededBuilder(long seed) {
    return Cache.builder().seed(seed);
  }

  public static void verify(Cache<?, ?> cache) {
    ((BoundedCache<?, ?>) cache).verify();
  }

  public static long loadsInFlight(Cache<?, ?> cache) {
    return ((BoundedCache<?, ?>) cache).loadsInFlight();
  }

  public static <K, V> V peek(Cache<K, V> cache, K key) {
    return ((BoundedCache<K, V>) cache).peek(key);
  }
}
