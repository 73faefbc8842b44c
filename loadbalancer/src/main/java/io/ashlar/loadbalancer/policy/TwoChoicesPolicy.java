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
 * <p>By chance both may be members whose calls mostly fail. Then two more are sampled.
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
    CandidateSet choice = new CandidateSet(snapshot);
    return new TwoChoicesPicker(choice, new AliasSampler(choice), cost, context);
  }

  private record TwoChoicesPicker(
      CandidateSet choice, AliasSampler sampler, CostFunction cost, PolicyContext context)
      implements Picker {
    /** How often to sample before one is taken whose calls fail. */
    private static final int MAX_PAIRS = 3;

    @Override
    public int pick() {
      if (choice.size() < 2) {
        return choice.size() == 0 ? NONE : choice.index(0);
      }
      RandomGenerator random = context.random().get();
      int place = better(random);
      for (int pairs = 1; pairs < MAX_PAIRS && mostlyFails(place); pairs++) {
        place = cheaper(place, better(random));
      }
      return choice.index(place);
    }

    private int better(RandomGenerator random) {
      long randomBits = random.nextLong();
      int first = sampler.draw(randomBits);
      return cheaper(first, sampler.drawOther(first, randomBits, random));
    }

    private int cheaper(int first, int second) {
      double costOfFirst = cost.of(choice.member(first), choice.load(first));
      double costOfSecond = cost.of(choice.member(second), choice.load(second));
      return costOfSecond < CostFunction.CLEARLY * costOfFirst ? second : first;
    }

    @Override
    public String reason(int index) {
      return "of two drawn at random, the one where a call costs less";
    }

    private boolean mostlyFails(int place) {
      return choice.member(place).failureRate() > 0.5;
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      int first = pick();
      if (first == NONE || !rejected.test(first)) {
        return first;
      }
      RandomGenerator random = context.random().get();
      int place = choice.drawOther(sampler, rejected, random);
      return place == NONE
          ? NONE
          : choice.index(cheaper(place, choice.drawOther(sampler, rejected, random)));
    }
  }
}
