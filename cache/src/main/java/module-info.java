/**
 * A bounded, thread-safe cache with loading.
 *
 * <p>The public API is in {@link io.ashlar.cache}. {@link io.ashlar.cache.policy} contains the
 * eviction policies, and {@link io.ashlar.cache.protection} protects the store from overload.
 *
 * <p>Micrometer is an optional dependency, which only {@link io.ashlar.cache.CacheMetrics} uses.
 */
module io.ashlar.cache {
  requires org.slf4j;
  requires static com.google.errorprone.annotations;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.cache;
  exports io.ashlar.cache.adapter to
      io.ashlar.cache.jcache;
  exports io.ashlar.cache.policy;
  exports io.ashlar.cache.protection;
  exports io.ashlar.cache.concurrent to
      io.ashlar.cache.jcache,
      io.ashlar.cache.redis;
}
