/**
 * A replicated key-value store without a leader.
 *
 * <p>{@link io.ashlar.kv} has the nodes, the clients and their buckets. {@link io.ashlar.kv.clock}
 * and {@link io.ashlar.kv.placement} can be used alone. Micrometer is optional: it is needed only
 * by {@link io.ashlar.kv.KvMetrics}.
 */
module io.ashlar.kv {
  requires transitive io.ashlar.loadbalancer;
  requires transitive io.ashlar.resilience;
  requires transitive io.ashlar.network;
  requires transitive io.ashlar.storage.log;
  requires io.ashlar.raft;
  requires io.ashlar.storage.lsm;
  requires org.slf4j;
  requires static micrometer.core;
  requires static org.jspecify;
  requires static com.google.errorprone.annotations;

  exports io.ashlar.kv;
  exports io.ashlar.kv.clock;
  exports io.ashlar.kv.placement;
}
