package io.ashlar.loadbalancer;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The factor by which a member's cost is raised, because it returns more errors than its peers.
 * Immutable.
 *
 * <p>A member that gets no calls could never show that it has recovered. So after a pause, the
 * penalty is waived for one <em>trial call</em>. The pause is measured in <em>rounds</em>, in each
 * of which round robin would send the member one call, so it suits any rate of calls. It doubles
 * with each trial. A burst of bad requests thus diverts only a few calls, and a broken server ends
 * up with about 3% of its share.
 *
 * @param factor above 1
 * @param rounds the length of the pause
 * @param endCall the {@linkplain ClusterContext#calls number of calls} at which the pause ends
 * @param startTick the time at which the pause began
 */
record ErrorPenalty(double factor, int rounds, long endCall, int startTick) {
  private static final int FIRST_ROUNDS = 2;
  private static final int MAX_ROUNDS = 32;

  /** With very few calls, the pause ends after this time. */
  private static final int MAX_PAUSE_TICKS = PackedEwma.tick(TimeUnit.SECONDS.toNanos(30));

  private static final double MAX_FACTOR_AFTER_SUCCESS = 4;
  private static final double NEGLIGIBLE_FACTOR = 1.1;

  /** The {@code endCall} of a penalty that allows a trial call immediately. */
  private static final long NO_PAUSE = 0;

  /**
   * Returns a penalty whose pause begins now.
   *
   * @param sharedRate the peers' rate of errors. The higher it is, the more trials a healthy member
   *     needs for a success, and so the shorter the pause is
   */
  static ErrorPenalty afterError(
      @Nullable ErrorPenalty previous, double factor, double sharedRate, Member member) {
    int rounds = previous == null ? FIRST_ROUNDS : previous.rounds;
    return begin(factor, Math.min(rounds, (int) Math.ceil(MAX_ROUNDS * (1 - sharedRate))), member);
  }

  private static ErrorPenalty begin(double factor, int rounds, Member member) {
    ClusterContext cluster = member.clusterContext();
    long calls = rounds * cluster.peers().servingWeight() / Math.max(1, member.endpoint().weight());
    return new ErrorPenalty(factor, rounds, cluster.countNextCalls(calls), cluster.tick());
  }

  boolean allowsTrial(ClusterContext cluster) {
    return cluster.calls() >= endCall
        || PackedEwma.age(cluster.tick(), startTick) > MAX_PAUSE_TICKS;
  }

  ErrorPenalty afterTrialBegan(Member member) {
    return begin(factor, Math.min(2 * rounds, MAX_ROUNDS), member);
  }

  /** Returns a smaller penalty that allows another trial immediately, or null if none is left. */
  @Nullable ErrorPenalty afterSuccess() {
    double smaller = Math.min(Math.sqrt(factor), MAX_FACTOR_AFTER_SUCCESS);
    return smaller < NEGLIGIBLE_FACTOR
        ? null
        : new ErrorPenalty(smaller, Math.max(rounds / 2, FIRST_ROUNDS), NO_PAUSE, startTick);
  }
}
