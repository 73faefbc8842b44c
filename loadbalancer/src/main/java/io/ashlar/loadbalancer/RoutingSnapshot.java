package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.loadbalancer.policy.Picker;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Everything that a pick reads. Immutable, and replaced as a whole.
 *
 * @param snapshot the members
 * @param picker chooses among the available members
 * @param policy the name of the policy
 * @param tiers the members for calls that the policy cannot place
 * @param indices of the members, by id
 */
record RoutingSnapshot(
    ClusterSnapshot snapshot,
    Picker picker,
    String policy,
    Tiers tiers,
    Map<String, Integer> indices) {
  /** Picks a member that is not rejected: by the policy if possible, and otherwise a standby. */
  int pick(long hash, IntPredicate rejected) {
    int index = picker.pick(hash, rejected);
    return index == Picker.NONE ? pickFrom(tiers.standbys(), hash, rejected) : index;
  }

  /** Picks an ejected member that is not rejected. */
  int pickEjected(long hash, IntPredicate rejected) {
    return pickFrom(tiers.ejected(), hash, rejected);
  }

  /** Picks from the first group that has a member that is not rejected. */
  private int pickFrom(List<List<Integer>> groups, long hash, IntPredicate rejected) {
    for (List<Integer> group : groups) {
      Optional<Integer> best =
          group.stream()
              .filter(index -> !rejected.test(index))
              .max(Comparator.comparingDouble(index -> score(index, hash)));
      if (best.isPresent()) {
        return best.get();
      }
    }
    return Picker.NONE;
  }

  /** Returns whether a restriction accepts at least two of the serving members, or the only one. */
  boolean leavesAChoice(IntPredicate rejected) {
    int missing = Math.min(2, snapshot.availableCount());
    for (int place = 0; missing > 0 && place < snapshot.availableCount(); place++) {
      if (!rejected.test(snapshot.available(place))) {
        missing--;
      }
    }
    return missing == 0;
  }

  /** Weighted rendezvous hashing, because the policy knows only the serving members. */
  private double score(int index, long hash) {
    Endpoint endpoint = snapshot.member(index).endpoint();
    double uniform = (Murmur3.hash64(endpoint.id() + "/" + hash) >>> 11) * 0x1p-53;
    return endpoint.weight() / -Math.log(uniform);
  }
}
