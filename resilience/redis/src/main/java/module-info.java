/**
 * Rate limits that several processes share through Redis.
 *
 * <p><b>This module is a preview.</b> It is exempt from the compatibility promise, so any minor
 * release may change it.
 */
module io.ashlar.resilience.redis {
  requires transitive io.ashlar.resilience;
  requires lettuce.core;
  requires org.slf4j;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.resilience.redis;
}
