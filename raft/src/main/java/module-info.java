/**
 * Leader election and replicated state machines by the Raft consensus algorithm.
 *
 * <p>Begin with {@link io.ashlar.raft.RaftNode}. {@link io.ashlar.raft.core} is the algorithm
 * alone, without I/O, threads or clocks. {@link io.ashlar.raft.simulation} tests state machines in
 * whole clusters. Micrometer and {@code io.ashlar.testkit} are optional.
 */
module io.ashlar.raft {
  requires transitive io.ashlar.network;
  requires transitive io.ashlar.resilience;
  requires io.ashlar.storage.log;
  requires org.slf4j;
  requires static io.ashlar.testkit;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.raft;
  exports io.ashlar.raft.core;
  exports io.ashlar.raft.map;
  exports io.ashlar.raft.simulation;
}
