package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.Member;

/**
 * The cost of one more call to a member. Policies compare members by it.
 *
 * <p>Both rules divide by the share of successful calls. A member that fails immediately never has
 * running calls and responds fastest. Without this division, it would look idle and get all calls.
 */
enum CostFunction {
  /** The running calls in relation to the weight. */
  IN_FLIGHT {
    @Override
    double of(Member member, double load) {
      return load / succeeding(member);
    }
  },

  /** The mean latency, multiplied by the running calls in relation to the weight. */
  LATENCY {
    @Override
    double of(Member member, double load) {
      // At least a nanosecond, so that running calls count before the first response.
      return Math.max(1, member.latencyNanos()) * load / succeeding(member);
    }
  };

  /**
   * A member is only better if its cost is below this share of another one's. Otherwise a random
   * difference would always decide, and the other member would never get a call that corrects it.
   */
  static final double CLEARLY = 0.9;

  /** The lowest share of successful calls that is assumed. */
  private static final double LEAST = 0.001;

  /**
   * Returns the cost.
   *
   * @param load running calls in relation to the weight, including the new one; above 0
   */
  abstract double of(Member member, double load);

  /** Returns the share of successful calls, above 0. */
  static double succeeding(Member member) {
    return Math.max(LEAST, 1 - member.failureRate());
  }
}
