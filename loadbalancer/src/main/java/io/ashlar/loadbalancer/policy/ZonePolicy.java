package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.Member;
import java.util.function.IntPredicate;

/**
 * Keeps calls in the caller's zone unless another zone is much better.
 *
 * <p>One candidate comes from the caller's zone and one from the others. The local candidate gets
 * the call unless it costs more than {@value #CROSS_ZONE_COST_RATIO} times as much, by latency and
 * running calls. So a zone with too few or slow members passes on as many calls as necessary, and
 * no shares have to be configured.
 */
final class ZonePolicy implements BalancingPolicy {
  private static final double CROSS_ZONE_COST_RATIO = 2;

  private final PolicyContext context;
  private final BalancingPolicy home;
  private final BalancingPolicy away;

  ZonePolicy(PolicyFactory inner, PolicyContext context) {
    this.context = context;
    this.home = inner.create(context);
    this.away = inner.create(context);
  }

  @Override
  public boolean hasStandbys() {
    return home.hasStandbys();
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    ClusterSnapshot near = part(snapshot, true);
    ClusterSnapshot far = part(snapshot, false);
    Picker atHome = home.picker(near);
    Picker elsewhere = away.picker(far);
    if (near.availableCount() == 0) {
      return elsewhere;
    }
    return far.availableCount() == 0
        ? atHome
        : new ZonePicker(snapshot, context.zone(), atHome, elsewhere);
  }

  private ClusterSnapshot part(ClusterSnapshot snapshot, boolean near) {
    return snapshot.scaled(
        index -> snapshot.member(index).endpoint().zone().equals(context.zone()) == near ? 1 : 0);
  }

  private record ZonePicker(ClusterSnapshot snapshot, String zone, Picker home, Picker away)
      implements Picker {
    @Override
    public int pick() {
      return better(home.pick(), away.pick());
    }

    @Override
    public int pick(long hash) {
      return better(home.pick(hash), away.pick(hash));
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      int near = home.pick(hash, rejected);
      int far = away.pick(hash, rejected);
      return near == NONE || far == NONE ? Math.max(near, far) : better(near, far);
    }

    @Override
    public long hash(String key) {
      return home.hash(key);
    }

    @Override
    public String reason(int index) {
      boolean near = snapshot.member(index).endpoint().zone().equals(zone);
      return (near ? home : away).reason(index) + "; own zone unless it costs twice as much";
    }

    private int better(int near, int far) {
      return cost(near) > CROSS_ZONE_COST_RATIO * cost(far) ? far : near;
    }

    private double cost(int index) {
      Member member = snapshot.member(index);
      return CostFunction.LATENCY.of(member, member.inFlight() + 1);
    }
  }
}
