package io.ashlar.coordination.raft;

import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.engine.Scope;
import io.ashlar.coordination.engine.Services;
import io.ashlar.raft.map.ReplicatedMap;

/**
 * Coordination on a {@link ReplicatedMap}, inside a member of the group or outside. Needs {@code
 * ashlar-raft-map}.
 *
 * <p>Locks have fencing tokens. Coordinators get a lock in the order of their requests, and each
 * has one waiting request for it, however many of its threads wait. Leases are paused while the
 * group has no leader, so an election never makes one expire.
 */
public final class RaftCoordinator {
  private RaftCoordinator() {}

  /**
   * {@return a coordinator with the default options}
   *
   * @param map the replicated map, which the caller closes after the coordinator
   */
  public static Coordinator of(ReplicatedMap map) {
    return of(map, CoordinationOptions.ofDefaults());
  }

  /**
   * {@return a coordinator}
   *
   * @param map the replicated map, which the caller closes after the coordinator
   * @param options the options
   */
  public static Coordinator of(ReplicatedMap map, CoordinationOptions options) {
    Scope scope = new Scope(options, map.toString());
    return new Services(
        scope, new MapLocks(scope, map), new MapStore(map), new MapDirectory(scope, map));
  }
}
