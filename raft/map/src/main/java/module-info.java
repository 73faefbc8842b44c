/**
 * A replicated map with transactions, watches, leases and locks, on a Raft group.
 *
 * <p>Begin with {@link io.ashlar.raft.map.ReplicatedMap}.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.raft.map {
  requires transitive io.ashlar.raft;
  requires org.slf4j;
  requires static org.jspecify;
  requires static com.google.errorprone.annotations;

  exports io.ashlar.raft.map;
}
