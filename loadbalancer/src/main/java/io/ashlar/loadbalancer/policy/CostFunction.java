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
    double slowness(Member member, Member other) {
      return 1;
    }
  },

  /** The mean latency, multiplied by the running calls in relation to the weight. */
  LATENCY {
    @Override
    double slowness(Member member, Member other) {
      // At least a nanosecond, so that running calls count before the first response.
      double ratio = Math.max(1, member.latencyNanos()) / Math.max(1, other.latencyNanos());
      return Math.clamp(ratio, 1 / MAX_LATENCY_RATIO, MAX_LATENCY_RATIO);
    }
  };

  /**
   * A member is only better if its cost is below this share of another one's. Otherwise a random
   * difference would always decide, and the other member would never get a call that corrects it.
   */
  private static final double CLEARLY_CHEAPER_RATIO = 0.9;

  /**
   * Limits the influence of latency. A few long polls make a member look many times slower, and it
   * must not idle while calls queue at the others. A member that really is slow also collects
   * running calls, which count in full. With a limit of two, such a member gets too many calls.
   */
  private static final double MAX_LATENCY_RATIO = 3;

  /** A member with a higher error penalty is worth a search for another one. */
  private static final double HIGH_PENALTY = 2;

  /** Returns how many times as long a call is expected to take on a member as on another. */
  abstract double slowness(Member member, Member other);

  /** Returns whether a call clearly costs less at one place of the candidates than at another. */
  boolean isClearlyCheaper(CandidateSet candidates, int place, int otherPlace) {
    Member member = candidates.member(place);
    Member other = candidates.member(otherPlace);
    return slowness(member, other) * loadCost(member, candidates.load(place))
        < CLEARLY_CHEAPER_RATIO * loadCost(other, candidates.load(otherPlace));
  }

  /**
   * Returns the cost without regard to latency.
   *
   * @param load running calls in relation to the weight, including the new one; above 0
   */
  static double loadCost(Member member, double load) {
    return load * member.errorPenalty();
  }

  /** Returns whether a member returns clearly more errors than its peers. */
  static boolean isOutlier(Member member) {
    return member.errorPenalty() > HIGH_PENALTY;
  }
}
