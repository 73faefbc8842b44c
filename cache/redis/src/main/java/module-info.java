/**
 * A near cache in front of Redis. See {@link io.ashlar.cache.redis.TieredCache}.
 *
 * <p>Micrometer is an optional dependency, which only {@link io.ashlar.cache.redis.TierMetrics}
 * uses.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.cache.redis {
  requires io.ashlar.cache;
  // Lettuce is an automatic module, so it cannot require the modules of Netty that it uses.
  requires io.netty.handler;
  requires io.netty.resolver.dns;
  requires lettuce.core;
  requires org.slf4j;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.cache.redis;
}
