package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;

/**
 * Chooses members for calls.
 *
 * <p>An object of this type serves one balancer. The balancer requests a {@link Picker} for each
 * new snapshot. These requests never overlap and never come from a pick. So the policy may take
 * some time to prepare tables, and needs no locks for state that outlasts a snapshot, such as the
 * position in a cycle. The state of a member belongs to the member and outlasts the policy.
 */
@FunctionalInterface
public interface BalancingPolicy {
  /**
   * Prepares the choice among the members of a snapshot.
   *
   * @param snapshot the members
   * @return chooses among these members; running picks may use it for a short time after the next
   *     snapshot
   */
  Picker picker(ClusterSnapshot snapshot);

  /**
   * {@return whether this policy chooses by the hash of a key} It then chooses at random for a call
   * without one, so clients whose calls have no key reject it. Default: false.
   */
  default boolean hashesKeys() {
    return false;
  }
}
