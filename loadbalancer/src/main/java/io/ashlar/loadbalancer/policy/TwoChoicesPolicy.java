package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * Samples two members by weight and picks the one with the lower cost. A near tie goes to the first
 * sample, so that no position in the list is favored.
 *
 * <p>Comparing two is nearly as good as comparing all (Mitzenmacher, The Power of Two Choices in
 * Randomized Load Balancing, 2001), costs the same however many there are, and does not make many
 * balancers send their calls to the same best member at the same time.
 *
 * <p><b>Weights.</b> A light member is usually idle, and wins most of its comparisons. So the
 * sampling must limit its calls, whatever the costs are. A member with the share w is among two
 * independent samples with a probability of 2w - w<sup>2</sup>. If both samples are the same
 * member, it is compared with another member. If that challenger is lighter, the comparison takes
 * place only with a probability equal to the squared ratio of their weights. That adds about
 * w<sup>2</sup>, so no member gets more than about twice its share.
 *
 * <p><b>Errors.</b> By chance both may be members that return many errors. Then two more are
 * sampled, and only the heaviest members can gain a call that way.
 */
final class TwoChoicesPolicy implements BalancingPolicy {
  private final CostFunction cost;
  private final PolicyContext context;

  TwoChoicesPolicy(CostFunction cost, PolicyContext context) {
    this.cost = cost;
    this.context = context;
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    CandidateSet candidates = new CandidateSet(snapshot);
    return new TwoChoicesPicker(candidates, new AliasSampler(candidates), cost, context);
  }

  private record TwoChoicesPicker(
      CandidateSet candidates, AliasSampler sampler, CostFunction cost, PolicyContext context)
      implements Picker {
    /** The maximum number of pairs to sample before an outlier is accepted. */
    private static final int MAX_PAIRS = 3;

    @Override
    public int pick() {
      if (candidates.size() < 2) {
        return candidates.size() == 0 ? NONE : candidates.index(0);
      }
      RandomGenerator random = context.random().get();
      int position = pickFromPair(random);
      for (int pairs = 1; pairs < MAX_PAIRS && isOutlier(position); pairs++) {
        position = afterResampling(position, pickFromPair(random));
      }
      return candidates.index(position);
    }

    private int pickFromPair(RandomGenerator random) {
      long randomBits = random.nextLong();
      int first = sampler.draw(randomBits);
      if (sampler.hasEqualWeights()) {
        return cheaper(first, sampler.drawOther(first, randomBits, random));
      }
      int second = sampler.draw(random.nextLong());
      return second != first
          ? cheaper(first, second)
          : challenge(first, sampler.drawOther(first, random.nextLong(), random), random);
    }

    private int pickFromAcceptedPair(IntPredicate rejected, RandomGenerator random) {
      int first = candidates.drawOther(sampler, rejected, random);
      if (first == NONE) {
        return NONE;
      }
      int second = candidates.drawOther(sampler, rejected, random);
      if (second != first) {
        return cheaper(first, second);
      }
      int other =
          candidates.drawOther(
              sampler, rejected.or(index -> index == candidates.index(first)), random);
      return other == NONE ? first : challenge(first, other, random);
    }

    private int challenge(int sampledTwice, int challenger, RandomGenerator random) {
      double ratio = candidates.share(challenger) / candidates.share(sampledTwice);
      return random.nextDouble() < ratio * ratio ? cheaper(sampledTwice, challenger) : sampledTwice;
    }

    private int afterResampling(int position, int resampled) {
      return candidates.isHeaviest(resampled) ? cheaper(position, resampled) : position;
    }

    private int cheaper(int first, int second) {
      return cost.isClearlyCheaper(candidates, second, first) && mayTakeOver(second, first)
          ? second
          : first;
    }

    /** A member with excess errors wins only as the first sample, which limits it to its share. */
    private boolean mayTakeOver(int second, int first) {
      return !candidates.member(second).hasExcessErrors()
          || candidates.member(first).hasExcessErrors()
          || isOutlier(first);
    }

    @Override
    public String reason(int index) {
      return "of two drawn at random, the one where a call costs less";
    }

    private boolean isOutlier(int position) {
      return CostFunction.isOutlier(candidates.member(position));
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      RandomGenerator random = context.random().get();
      int position = pickFromAcceptedPair(rejected, random);
      if (position == NONE) {
        return NONE;
      }
      for (int pairs = 1; pairs < MAX_PAIRS && isOutlier(position); pairs++) {
        position = afterResampling(position, pickFromAcceptedPair(rejected, random));
      }
      return candidates.index(position);
    }
  }
}
