/**
 * A replicated map with transactions, watches, leases and locks, on a Raft group.
 *
 * <p>Begin with {@link io.ashlar.raft.map.ReplicatedMap}.
 *
 * <p><b>This module is a preview.</b> It is exempt from the compatibility promise, so any minor
 * release may change it.
 */
module io.ashlar.raft.map {
  requires transitive io.ashlar.raft;
  requires org.slf4j;
  requires static org.jspecify;
  requires static com.google.errorprone.annotations;

  exports io.ashlar.raft.map;
}
