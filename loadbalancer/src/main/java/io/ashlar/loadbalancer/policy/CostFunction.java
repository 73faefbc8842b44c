package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.Member;

/**
 * The cost of one more call to a member. Policies compare members by it.
 *
 * <p>Both rules multiply by the {@linkplain Member#errorPenalty error penalty}. A member that
 * returns errors immediately never has running calls. Without the penalty, it would look idle and
 * get all calls.
 */
enum CostFunction {
  /** The running calls in relation to the weight. */
  IN_FLIGHT {
    @Override
    double of(Member member, double load) {
      return load * member.errorPenalty();
    }
  },

  /** The mean latency, multiplied by the running calls in relation to the weight. */
  LATENCY {
    @Override
    double of(Member member, double load) {
      // At least a nanosecond, so that running calls count before the first response.
      return Math.max(1, member.latencyNanos()) * load * member.errorPenalty();
    }
  };

  /**
   * A member is only better if its cost is below this share of another one's. Otherwise a random
   * difference would always decide, and the other member would never get a call that corrects it.
   */
  static final double CLEARLY_CHEAPER_RATIO = 0.9;

  /** A member with a higher error penalty is worth a search for another one. */
  private static final double HIGH_PENALTY = 2;

  /**
   * Returns the cost.
   *
   * @param load running calls in relation to the weight, including the new one; above 0
   */
  abstract double of(Member member, double load);

  /** Returns whether a member returns clearly more errors than its peers. */
  static boolean isOutlier(Member member) {
    return member.errorPenalty() > HIGH_PENALTY;
  }
}
