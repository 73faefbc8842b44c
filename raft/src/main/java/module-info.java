/**
 * Leader election and replicated state machines using the Raft consensus algorithm.
 *
 * <p>Begin with {@link io.ashlar.raft.RaftNode}. Micrometer is optional.
 */
@SuppressWarnings("module") // The map is compiled after this module.
module io.ashlar.raft {
  requires transitive io.ashlar.network;
  requires transitive io.ashlar.resilience;
  requires transitive io.ashlar.storage.log;
  requires org.slf4j;
  requires static micrometer.core;
  requires static org.jspecify;
  requires static com.google.errorprone.annotations;

  exports io.ashlar.raft;
  exports io.ashlar.raft.client to
      io.ashlar.raft.map;
  exports io.ashlar.raft.wire to
      io.ashlar.raft.map;
}
