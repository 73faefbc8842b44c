package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * Compares all members and picks the one that is expected to respond first. The expected time is
 * the member's latency, multiplied by the number of calls that would share it. In a comparison,
 * latency counts at most threefold.
 *
 * <p>This suits a single balancer that sees all calls. Several balancers would all send their calls
 * to the same best member; two random choices with the same cost serve them better.
 *
 * <p><b>Limit.</b> If there are more than {@value #MAX_COMPARED} members, only that many are
 * compared, starting at a random position.
 */
final class LeastTimePolicy implements BalancingPolicy {
  private static final int MAX_COMPARED = 64;

  private final PolicyContext context;

  LeastTimePolicy(PolicyContext context) {
    this.context = context;
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    CandidateSet choice = new CandidateSet(snapshot);
    return new TimePicker(choice, new AliasSampler(choice), context);
  }

  private record TimePicker(CandidateSet choice, AliasSampler sampler, PolicyContext context)
      implements Picker {
    @Override
    public int pick() {
      return pick(0, index -> false);
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      int size = choice.size();
      if (size == 0) {
        return NONE;
      }
      // Of members that cost the same, the first one gets the call. So it is sampled by weight.
      RandomGenerator random = context.random().get();
      int start = sampler.draw(random.nextLong());
      if (rejected.test(choice.index(start))) {
        start = choice.drawOther(sampler, rejected, random);
        if (start == NONE) {
          return NONE;
        }
      }
      int best = start;
      for (int step = 1; step < Math.min(size, MAX_COMPARED); step++) {
        int place = start + step < size ? start + step : start + step - size;
        if (CostFunction.LATENCY.isClearlyCheaper(choice, place, best)
            && !rejected.test(choice.index(place))) {
          best = place;
        }
      }
      return choice.index(best);
    }

    @Override
    public String reason(int index) {
      return "expected to respond first";
    }
  }
}
