/**
 * Rate limits that several processes share through Redis.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.resilience.redis {
  requires transitive io.ashlar.resilience;
  // Lettuce is an automatic module, so it cannot require the modules of Netty that it uses.
  requires io.netty.handler;
  requires io.netty.resolver.dns;
  requires lettuce.core;
  requires org.slf4j;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.resilience.redis;
}
