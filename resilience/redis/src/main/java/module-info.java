/** Rate limits that several processes share through Redis. */
module io.ashlar.resilience.redis {
  requires transitive io.ashlar.resilience;
  requires lettuce.core;
  requires org.slf4j;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.resilience.redis;
}
