package io.ashlar.kv.topology;

import io.ashlar.kv.placement.Host;

/**
 * A node as the cluster knows it.
 *
 * @param id the member's id, which is never reused for another node
 * @param run the random id of the node's most recently registered start
 * @param incarnation the epoch in which that start was registered; 0 before the first registration
 * @param served the last incarnation that was allowed to serve. Data from before it is incomplete
 */
public record Member(
    int id, Host host, String address, Role role, long run, long incarnation, long served) {
  /** The role of a member in the current move. The order of the constants is part of the format. */
  public enum Role {
    ACTIVE,
    JOINING,
    LEAVING
  }

  public String name() {
    return host.name();
  }

  /** Returns whether its current incarnation counts for quorums. */
  public boolean isServing() {
    return incarnation != 0 && served == incarnation;
  }

  public boolean isLeaving() {
    return role == Role.LEAVING;
  }

  Member with(Role next) {
    return new Member(id, host, address, next, run, incarnation, served);
  }
}
