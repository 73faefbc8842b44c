/**
 * A bounded, thread-safe cache with loading.
 *
 * <p>The public API is in {@link io.ashlar.cache}. {@link io.ashlar.cache.policy} contains the
 * eviction policies, {@link io.ashlar.cache.update} keeps a cache and its store consistent, {@link
 * io.ashlar.cache.protection} protects the store from overload, and {@link io.ashlar.cache.tier}
 * adds a second level that several processes share.
 *
 * <p>Optional dependencies are Micrometer (used only by the classes named {@code ...Metrics}) and
 * Lettuce (used only by {@link io.ashlar.cache.tier.RedisStore}).
 */
module io.ashlar.cache {
  requires org.slf4j;
  requires static lettuce.core;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.cache;
  exports io.ashlar.cache.policy;
  exports io.ashlar.cache.protection;
  exports io.ashlar.cache.tier;
  exports io.ashlar.cache.update;
  exports io.ashlar.cache.task to
      io.ashlar.cache.jcache;
}
