package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.policy.Picker;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Everything that a pick reads. Immutable, and replaced as a whole.
 *
 * @param snapshot the members
 * @param picker chooses among the available members
 * @param policy the name of the policy
 * @param standbys see {@link Tiers#standbys}
 * @param indices of the members, by id
 */
record RoutingSnapshot(
    ClusterSnapshot snapshot,
    Picker picker,
    String policy,
    List<List<Integer>> standbys,
    Map<String, Integer> indices) {
  /** Picks a member that is not rejected: by the policy if possible, and otherwise a standby. */
  int pick(long hash, IntPredicate rejected) {
    int index = picker.pick(hash, rejected);
    for (int tier = 0; index == Picker.NONE && tier < standbys.size(); tier++) {
      List<Integer> accepted =
          standbys.get(tier).stream().filter(standby -> !rejected.test(standby)).toList();
      index = accepted.isEmpty() ? Picker.NONE : accepted.get(Math.floorMod(hash, accepted.size()));
    }
    return index;
  }
}
