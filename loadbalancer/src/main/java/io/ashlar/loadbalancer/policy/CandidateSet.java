package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.Member;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * The members that can be picked, in arrays for policies that compare them. A member's
 * <em>place</em> is its position in these arrays, which hold only the available members. Its
 * <em>index</em> is its position in the snapshot, which holds all members.
 */
final class CandidateSet {
  private final int[] indexes;
  private final Member[] members;

  /** The mean weight, divided by the member's weight. */
  private final double[] scales;

  /** The member's weight, divided by the mean weight. */
  private final double[] shares;

  private final double maxShare;

  CandidateSet(ClusterSnapshot snapshot) {
    int count = snapshot.availableCount();
    indexes = new int[count];
    members = new Member[count];
    scales = new double[count];
    shares = new double[count];
    double sum = 0;
    for (int place = 0; place < count; place++) {
      indexes[place] = snapshot.available(place);
      members[place] = snapshot.member(indexes[place]);
      sum += snapshot.weight(indexes[place]);
    }
    for (int place = 0; place < count; place++) {
      scales[place] = sum / count / snapshot.weight(indexes[place]);
      shares[place] = 1 / scales[place];
    }
    maxShare = Arrays.stream(shares).max().orElse(0);
  }

  int size() {
    return indexes.length;
  }

  int index(int place) {
    return indexes[place];
  }

  Member member(int place) {
    return members[place];
  }

  double scale(int place) {
    return scales[place];
  }

  double share(int place) {
    return shares[place];
  }

  /** Returns whether no other member has a greater weight. */
  boolean isHeaviest(int place) {
    return shares[place] == maxShare;
  }

  /**
   * Returns the running calls in relation to the weight, plus 1 for a new call. The new call counts
   * as 1 for every weight: idle members cost the same, and a draw by weight decides between them.
   */
  double load(int place) {
    return members[place].inFlight() * scales[place] + 1;
  }

  /** Samples the place of a member that is not rejected; {@link Picker#NONE} if all are. */
  int drawOther(AliasSampler sampler, IntPredicate rejected, RandomGenerator random) {
    return FallbackSampler.draw(
        () -> sampler.draw(random.nextLong()),
        indexes.length,
        this::share,
        place -> rejected.test(indexes[place]),
        random);
  }
}
