package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.Member;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Compares all members and picks the one with the fewest running calls for its weight.
 *
 * <p><b>Fractions.</b> With weights 5 and 2 and three concurrent calls, the calls can be
 * distributed 3 : 0 or 2 : 1, but never 5 : 2. A comparison of whole calls always prefers 2 : 1,
 * and the second member gets a third of the calls instead of two sevenths. With a single concurrent
 * call it gets none. So each member also has a clock. Each of its calls advances the clock by the
 * inverse of the member's weight. A member behind the mean of all clocks is owed a fraction of a
 * call, and a member ahead of it owes one. The fraction is limited to one call: a member that was
 * slow for a while is not compensated later. This is the virtual time of fair queueing (Goyal, Vin
 * and Cheng, 1996) in addition to least connections. Equally busy members take turns.
 *
 * <p><b>Light members.</b> A member that is lighter than another one gets at most twice its share
 * while another member can take the call. A token bucket on the mean clock enforces that.
 *
 * <p><b>Limit.</b> If there are more than {@value #MAX_COMPARED} members, only that many are
 * compared, starting at a random position.
 */
final class LeastConnectionsPolicy implements BalancingPolicy {
  static final int MAX_COMPARED = 64;

  /**
   * Multiplies the cost of a light member that has used up twice its share. The factor outweighs
   * any difference in load or errors, so that such a member is picked only as a last resort.
   */
  private static final double USED_UP_FACTOR = 1e15;

  private final PolicyContext context;

  /** The members' clocks, which outlast snapshots. The map is guarded by the balancer's lock. */
  private Map<Member, VirtualClock> clocks = Map.of();

  private final VirtualClock mean = new VirtualClock();

  LeastConnectionsPolicy(PolicyContext context) {
    this.context = context;
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    CandidateSet choice = new CandidateSet(snapshot);
    Map<Member, VirtualClock> present = new HashMap<>();
    VirtualClock[] byPlace = new VirtualClock[choice.size()];
    double maxScale = 0;
    for (int place = 0; place < byPlace.length; place++) {
      Member member = choice.member(place);
      VirtualClock clock = clocks.get(member);
      byPlace[place] = clock == null ? new VirtualClock(mean.time) : clock;
      present.put(member, byPlace[place]);
      maxScale = Math.max(maxScale, choice.scale(place));
    }
    clocks = present;
    return new ConnectionsPicker(choice, byPlace, mean, 1 + maxScale, context);
  }

  /**
   * Counts calls in relation to a weight. All picking threads write it without an atomic update. Of
   * two simultaneous picks, one may be lost, which shifts a fraction of a call.
   */
  private static final class VirtualClock {
    private volatile double time;

    /** The mean time until which the member has used up twice its share. */
    private volatile double usedUpUntil;

    VirtualClock() {}

    VirtualClock(double time) {
      this.time = time;
    }
  }

  private static final class ConnectionsPicker implements Picker {
    private final CandidateSet choice;
    private final VirtualClock[] clocks;
    private final VirtualClock mean;

    /** Added to each load, so that none is negative. */
    private final double base;

    private final PolicyContext context;

    ConnectionsPicker(
        CandidateSet choice,
        VirtualClock[] clocks,
        VirtualClock mean,
        double base,
        PolicyContext context) {
      this.choice = choice;
      this.clocks = clocks;
      this.mean = mean;
      this.base = base;
      this.context = context;
    }

    @Override
    public int pick() {
      return pick(0, index -> false);
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      int size = choice.size();
      int start = size > MAX_COMPARED ? context.random().get().nextInt(size) : 0;
      double meanTime = mean.time;
      int best = NONE;
      double lowestCost = Double.POSITIVE_INFINITY;
      double accepted = 0; // weight, in multiples of the mean
      int rejections = 0;
      int tried = 0;
      for (; tried < size && (tried < MAX_COMPARED || best == NONE); tried++) {
        int place = start + tried < size ? start + tried : start + tried - size;
        if (rejected.test(choice.index(place))) {
          rejections++;
        } else {
          accepted += choice.share(place);
          double load = base + choice.load(place) + ahead(place, meanTime);
          double cost = CostFunction.loadCost(choice.member(place), load);
          if (!choice.isHeaviest(place) && meanTime < clocks[place].usedUpUntil) {
            cost *= USED_UP_FACTOR;
          }
          if (cost < lowestCost) {
            lowestCost = cost;
            best = place;
          }
        }
      }
      if (best == NONE) {
        return NONE;
      }
      clocks[best].time = meanTime + ahead(best, meanTime) + choice.scale(best);
      if (!choice.isHeaviest(best)) {
        useShare(best, meanTime);
      }
      // The mean clock advances at the pace of the members that were not rejected. Otherwise all of
      // those members would run ahead of it.
      mean.time = meanTime + (rejections == 0 ? 1.0 : tried / accepted) / size;
      return choice.index(best);
    }

    /**
     * Charges one call to the token bucket of a light member. The call is charged at half its cost,
     * which allows the member twice its share. The balance is clamped first, so that the member can
     * save or owe only a few calls.
     */
    private void useShare(int place, double meanTime) {
      double callCost = choice.scale(place);
      VirtualClock clock = clocks[place];
      clock.usedUpUntil =
          Math.max(meanTime - callCost, Math.min(meanTime, clock.usedUpUntil)) + callCost / 2;
    }

    /** Returns the fraction of a call that a member owes; negative if it is owed one. */
    private double ahead(int place, double meanTime) {
      double callCost = choice.scale(place);
      return Math.max(-callCost, Math.min(callCost, clocks[place].time - meanTime));
    }

    @Override
    public String reason(int index) {
      return "fewest calls in flight for its weight";
    }
  }
}
