package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.HealthState;
import io.ashlar.loadbalancer.Member;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Keeps calls in the caller's zone unless another zone is much better.
 *
 * <p>One candidate comes from the caller's zone and one from the others. The local candidate gets
 * the call unless it costs more than {@value #CROSS_ZONE_COST_RATIO} times as much, by latency and
 * running calls. So a zone with too few or slow members passes on as many calls as necessary, and
 * no shares have to be configured.
 *
 * <p>In light traffic, the cost of a failure decays before the next call, so only health can move
 * the calls out of a failed zone. The other zones therefore count as standbys, which lifts the
 * limit on ejections. In panic mode, zones are ignored if most local members are unhealthy.
 */
final class ZonePolicy implements BalancingPolicy {
  private static final double CROSS_ZONE_COST_RATIO = 2;

  private final PolicyContext context;
  private final BalancingPolicy home;
  private final BalancingPolicy away;
  private boolean hasLocalAndRemoteMembers;

  ZonePolicy(PolicyFactory inner, PolicyContext context) {
    this.context = context;
    this.home = inner.create(context);
    this.away = inner.create(context);
  }

  @Override
  public boolean hasStandbys() {
    return hasLocalAndRemoteMembers || home.hasStandbys();
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    long local = snapshot.members().stream().filter(this::isLocal).count();
    hasLocalAndRemoteMembers = local > 0 && local < snapshot.size();
    ClusterSnapshot near = part(snapshot, true);
    Picker atHome = home.picker(near);
    if (!isMostlyHealthy(near)) {
      return away.picker(snapshot);
    }
    ClusterSnapshot far = part(snapshot, false);
    Picker elsewhere = away.picker(far);
    return far.availableCount() == 0
        ? atHome
        : new ZonePicker(snapshot, context.zone(), atHome, elsewhere);
  }

  private ClusterSnapshot part(ClusterSnapshot snapshot, boolean near) {
    return snapshot.scaled(index -> isLocal(snapshot.member(index)) == near ? 1 : 0);
  }

  private boolean isLocal(Member member) {
    return member.endpoint().zone().equals(context.zone());
  }

  /** Returns whether some members are available, and at least half of them are healthy. */
  private static boolean isMostlyHealthy(ClusterSnapshot zone) {
    long healthy =
        IntStream.range(0, zone.availableCount())
            .filter(place -> zone.member(zone.available(place)).health() == HealthState.HEALTHY)
            .count();
    return healthy > 0 && 2 * healthy >= zone.availableCount();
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
