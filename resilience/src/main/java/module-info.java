/**
 * Guards around calls: circuit breakers, limiters, bulkheads, retries, time limits and load
 * shedding.
 *
 * <p>{@link io.ashlar.resilience.Guard} is the interface of all of them. Each has a package of its
 * own and works alone.
 */
module io.ashlar.resilience {
  requires org.slf4j;
  requires static com.google.errorprone.annotations;
  requires static context.propagation;
  requires static jakarta.persistence;
  requires static java.sql;
  requires static micrometer.core;
  requires static org.jspecify;
  requires static spring.jdbc;
  requires static spring.orm;
  requires static spring.tx;

  exports io.ashlar.resilience;
  exports io.ashlar.resilience.breaker;
  exports io.ashlar.resilience.bulkhead;
  exports io.ashlar.resilience.limiter;
  exports io.ashlar.resilience.metrics;
  exports io.ashlar.resilience.pipeline;
  exports io.ashlar.resilience.retry;
  exports io.ashlar.resilience.timeout;
  exports io.ashlar.resilience.call to
      io.ashlar.kv,
      io.ashlar.loadbalancer,
      io.ashlar.resilience.redis,
      io.ashlar.rpc,
      io.ashlar.spring;
  exports io.ashlar.resilience.concurrent to
      io.ashlar.coordination,
      io.ashlar.kv,
      io.ashlar.loadbalancer,
      io.ashlar.loadbalancer.proxy,
      io.ashlar.messaging,
      io.ashlar.raft,
      io.ashlar.raft.tool,
      io.ashlar.resilience.redis,
      io.ashlar.rpc,
      io.ashlar.rpc.grpc,
      io.ashlar.sharding,
      io.ashlar.spring;
  exports io.ashlar.resilience.meter to
      io.ashlar.coordination,
      io.ashlar.kv,
      io.ashlar.loadbalancer.proxy,
      io.ashlar.messaging,
      io.ashlar.raft,
      io.ashlar.resilience.redis,
      io.ashlar.rpc,
      io.ashlar.sharding;
}
