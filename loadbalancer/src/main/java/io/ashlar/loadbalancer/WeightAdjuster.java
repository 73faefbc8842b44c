package io.ashlar.loadbalancer;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Determines the share of its weight that a member gets, in units of 1/{@value
 * ClusterSnapshot#WEIGHT_UNIT}. The share is reduced during a slow start, but never to 0. Used
 * under the balancer's lock.
 *
 * <p><b>Slow start.</b> The share of a new member grows linearly from a sixteenth to the full
 * share. Members that join while no other member serves get their full share immediately, because
 * no other member could take the remaining calls. Each change of a share makes one caller compute a
 * new picker. Start times are therefore aligned, so that the shares of all new members grow at the
 * same moments. A large rollout then causes sixteen of these computations per slow-start period,
 * instead of sixteen for each new member.
 */
final class WeightAdjuster {

  private long slowStartNanos;

  /** The time since which each member has been serving without a break. */
  private Map<Member, Long> serving = new HashMap<>();

  /** The start of the newest members. */
  private long latestStart;

  WeightAdjuster(long slowStartNanos) {
    this.slowStartNanos = slowStartNanos;
  }

  /** Changes the duration. Members whose slow start is over keep their full share. */
  void setSlowStart(long nanos, long now) {
    serving.replaceAll((member, since) -> now - since >= slowStartNanos ? now - nanos : since);
    slowStartNanos = nanos;
  }

  /** Sets the serving members. Called before the shares are requested. */
  void serve(Set<Member> healthy, long now) {
    long start = serving.isEmpty() ? now - slowStartNanos : alignedStart(now);
    if (!serving.keySet().containsAll(healthy)) {
      latestStart = start;
    }
    Map<Member, Long> next = new HashMap<>();
    for (Member member : healthy) {
      next.put(member, serving.getOrDefault(member, start));
    }
    serving = next;
  }

  /** Returns the time nearest to now that is a whole number of steps after the latest start. */
  private long alignedStart(long now) {
    long elapsed = now - latestStart;
    long step = slowStartNanos / ClusterSnapshot.WEIGHT_UNIT;
    return step == 0 || elapsed >= slowStartNanos
        ? now
        : latestStart + Math.round(elapsed / (double) step) * step;
  }

  int share(Member member, long now) {
    return (int)
        Math.max(
            1,
            Math.round(ClusterSnapshot.WEIGHT_UNIT * Math.min(slowStartProgress(member, now), 1)));
  }

  private double slowStartProgress(Member member, long now) {
    Long since = serving.get(member);
    return since == null || slowStartNanos == 0 ? 1 : (now - since) / (double) slowStartNanos;
  }
}
