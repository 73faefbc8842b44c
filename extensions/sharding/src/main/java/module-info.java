/**
 * Sharding, read-write splitting and sagas for PostgreSQL databases.
 *
 * <p>Start with {@link io.ashlar.sharding.ShardedDatabase}.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.sharding {
  requires transitive io.ashlar.resilience;
  requires transitive java.sql;
  requires org.slf4j;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.sharding;
  exports io.ashlar.sharding.metrics;
  exports io.ashlar.sharding.replica;
  exports io.ashlar.sharding.transaction;
}
