package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import java.util.function.IntPredicate;

/** Picks members at random, in proportion to their weights. */
final class RandomPolicy implements BalancingPolicy {
  private final PolicyContext context;

  RandomPolicy(PolicyContext context) {
    this.context = context;
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    CandidateSet choice = new CandidateSet(snapshot);
    return new RandomPicker(choice, new AliasSampler(choice), context);
  }

  private record RandomPicker(CandidateSet choice, AliasSampler sampler, PolicyContext context)
      implements Picker {
    @Override
    public int pick() {
      return choice.size() == 0 ? NONE : choice.index(draw());
    }

    @Override
    public String reason(int index) {
      return "drawn at random";
    }

    private int draw() {
      return sampler.draw(context.random().get().nextLong());
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      int place = choice.drawOther(sampler, rejected, context.random().get());
      return place == NONE ? NONE : choice.index(place);
    }
  }
}
