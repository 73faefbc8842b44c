/**
 * A replicated map with transactions, watches, leases and locks, on a Raft group.
 *
 * <p>Begin with {@link io.ashlar.raft.map.ReplicatedMap}.
 */
module io.ashlar.raft.map {
  requires transitive io.ashlar.raft;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.ashlar.raft.map;
}
