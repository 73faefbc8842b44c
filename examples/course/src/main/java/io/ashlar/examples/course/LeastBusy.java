package io.ashlar.examples.course;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.policy.BalancingPolicy;
import io.ashlar.loadbalancer.policy.Picker;
import java.util.function.IntPredicate;

/** Chooses the endpoint with the fewest running calls. */
public final class LeastBusy implements BalancingPolicy {
  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    return new Picker() {
      @Override
      public int pick() {
        return pick(0, index -> false);
      }

      @Override
      public int pick(long hash, IntPredicate rejected) {
        int best = NONE;
        for (int place = 0; place < snapshot.availableCount(); place++) {
          int index = snapshot.available(place);
          if (!rejected.test(index) && (best == NONE || calls(index) < calls(best))) {
            best = index;
          }
        }
        return best;
      }

      private int calls(int index) {
        return snapshot.member(index).inFlight();
      }
    };
  }
}
