package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.Member;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Members take turns in a fixed order: round robin and its weighted variants.
 *
 * <p><b>One cycle, one counter.</b> nginx computes each turn on demand, in O(n) steps under a lock.
 * But the order repeats after a number of turns equal to the sum of the weights, divided by their
 * greatest common divisor. So the whole cycle is computed once for each snapshot, and a pick is an
 * atomic increment and an array access. Any number of threads receive the turns in exactly nginx's
 * order.
 *
 * <p><b>A change does not restart the cycle.</b> All cycles begin with the heaviest members. If
 * each change of a weight started a new cycle, frequent changes would send all calls to these
 * members. So the next cycle is entered at the turn where the credits of all members are closest to
 * those at the end of the last one. A member's credit is the number of turns that it should have
 * had, minus those that it had. The remaining difference is kept for the next change. The first
 * cycle is entered at a random turn, because many clients that start together must not all begin
 * with the same member.
 *
 * <p><b>Limit.</b> A cycle has at most {@value #MAX_CYCLE_LENGTH} turns. Weights that would need
 * more share some of them, see {@link ScaledWeights}.
 */
final class RoundRobinPolicy implements BalancingPolicy {
  /**
   * Limits the time to compute a cycle, which is proportional to the number of turns times the
   * number of distinct weights.
   */
  static final int MAX_CYCLE_LENGTH = 1 << 15;

  private static final double ROUNDING_TOLERANCE = 1e-9;

  private final RoundRobinAlgorithm rule;
  private final PolicyContext context;

  /** Counts the shared turns of all cycles. */
  private final AtomicLong shared = new AtomicLong();

  /** The picker of the latest snapshot. Guarded by the balancer's lock. */
  private @Nullable RoundRobinPicker latest;

  RoundRobinPolicy(RoundRobinAlgorithm rule, PolicyContext context) {
    this.rule = rule;
    this.context = context;
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    int count = snapshot.availableCount();
    int[] indexes = new int[count];
    Member[] members = new Member[count];
    int[] weights = new int[count];
    for (int place = 0; place < count; place++) {
      indexes[place] = snapshot.available(place);
      members[place] = snapshot.member(indexes[place]);
      weights[place] = weight(snapshot, indexes[place]);
    }
    ScaledWeights scaled = new ScaledWeights(weights, MAX_CYCLE_LENGTH);
    int[] cycle = rule.cycle(scaled.turns);
    if (latest == null && scaled.turns.length > count) {
      shared.set(context.random().get().nextLong());
    }
    RoundRobinPicker next =
        new RoundRobinPicker(
            members,
            weights,
            indexes,
            scaled.turns,
            cycle,
            () -> scaled.takerOfSharedTurn(shared),
            context);
    if (latest == null || latest.isEmpty()) {
      next.enter(randomStart(cycle), Map.of());
    } else {
      Map<Member, Double> credits = latest.credits();
      next.enter(closestTurn(cycle, scaled.turns, members, credits), credits);
    }
    latest = next;
    return next;
  }

  /**
   * Returns a member's weight in the cycle. Plain round robin ignores the endpoint's configured
   * weight, but still applies the reduction during a slow start.
   */
  private int weight(ClusterSnapshot snapshot, int index) {
    double slowStartShare =
        snapshot.weight(index) / (double) Math.max(snapshot.member(index).endpoint().weight(), 1);
    return rule == RoundRobinAlgorithm.ROUND_ROBIN
        ? (int) Math.max(1, Math.round(slowStartShare))
        : snapshot.weight(index);
  }

  private int randomStart(int[] cycle) {
    return cycle.length == 0 ? 0 : context.random().get().nextInt(cycle.length);
  }

  /**
   * Returns the turn at which the credits are closest to the given ones, by the sum of squared
   * differences. The sum is updated from turn to turn in constant time: if x are the differences
   * and u is the change of the credits in a turn, the sum changes by 2xu + u².
   */
  private static int closestTurn(
      int[] cycle, int[] weights, Member[] members, Map<Member, Double> credits) {
    double sum = cycle.length;
    double[] creditGaps = new double[weights.length];
    double drift = 0; // sum of differences times shares
    double squares = 0; // sum of squared shares
    for (int place = 0; place < weights.length; place++) {
      double share = weights[place] / sum;
      creditGaps[place] = place == members.length ? 0 : -credits.getOrDefault(members[place], 0.0);
      drift += creditGaps[place] * share;
      squares += share * share;
    }
    double distance = 0; // relative to the distance at the first turn
    double minDistance = 0;
    int best = 0;
    for (int turn = 0; turn < cycle.length - 1; turn++) {
      int taker = cycle[turn];
      double share = weights[taker] / sum;
      double difference = creditGaps[taker] + turn * share;
      distance += 2 * (drift - difference) + squares - 2 * share + 1;
      drift += squares - share;
      creditGaps[taker]--;
      if (distance < minDistance - ROUNDING_TOLERANCE) {
        minDistance = distance;
        best = turn + 1;
      }
    }
    return best;
  }
}
