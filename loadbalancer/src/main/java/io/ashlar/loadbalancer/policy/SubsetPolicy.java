package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.HealthState;
import java.util.Comparator;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Uses some of the endpoints, so that many callers do not all keep connections to each of them.
 *
 * <p>Endpoints form a circle, ordered by id. A caller with a known number uses an arc that begins
 * at the corresponding part of the circle. The arcs of all callers together cover the circle a
 * whole number of times, so each endpoint is covered equally often and the load is even. An
 * endpoint at the end of an arc gets a part of its weight. This is Finagle's deterministic
 * aperture. A caller without a number begins at a random position, and the load is even on average.
 *
 * <p>Unhealthy endpoints are not replaced, because the arcs of other callers cover their neighbors.
 * If no endpoint of the subset is healthy, all endpoints are used. The same applies to a call that
 * every endpoint of the subset rejects, for example because its circuit is half open.
 */
final class SubsetPolicy implements BalancingPolicy {
  private final int size;
  private final BalancingPolicy inner;
  private final BalancingPolicy fallback;

  /** Beginning of the arc, from 0 to 1. */
  private final double start;

  /** Number of callers that share the endpoints; 0 if it is unknown. */
  private final int callers;

  private boolean isProperSubset;

  SubsetPolicy(int size, PolicyFactory inner, PolicyContext context) {
    this.size = size;
    this.inner = inner.create(context);
    this.fallback = inner.create(context);
    this.callers = context.callers();
    this.start =
        callers == 0 ? context.random().get().nextDouble() : context.caller() / (double) callers;
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    int all = snapshot.size();
    isProperSubset = size < all;
    Picker ofAll = fallback.picker(snapshot);
    if (!isProperSubset) {
      return ofAll;
    }
    double length = callers == 0 ? size / (double) all : wholeLaps(all) / (double) callers;
    int[] circle =
        IntStream.range(0, all)
            .boxed()
            .sorted(Comparator.comparing(index -> snapshot.member(index).endpoint().id()))
            .mapToInt(Integer::intValue)
            .toArray();
    double[] covered = new double[all];
    for (int place = 0; place < all; place++) {
      double from = place / (double) all;
      double to = (place + 1) / (double) all;
      double part = overlap(from, to, length) + overlap(from + 1, to + 1, length);
      covered[circle[place]] = part < 1e-9 ? 0 : Math.min(1, part * all); // ignores rounding errors
    }
    ClusterSnapshot subset = snapshot.scaled(index -> covered[index]);
    boolean anyHealthy =
        IntStream.range(0, subset.availableCount())
            .anyMatch(
                place -> subset.member(subset.available(place)).health() == HealthState.HEALTHY);
    return anyHealthy ? new SubsetPicker(inner.picker(subset), ofAll) : ofAll;
  }

  @Override
  public boolean hasStandbys() {
    return isProperSubset;
  }

  /** Returns how often all arcs together cover the circle if each has at least the wanted size. */
  private int wholeLaps(int all) {
    return Math.min(callers, (int) Math.ceil(size * (double) callers / all));
  }

  private double overlap(double from, double to, double length) {
    return Math.max(0, Math.min(to, start + length) - Math.max(from, start));
  }

  private record SubsetPicker(Picker subset, Picker all) implements Picker {
    @Override
    public int pick() {
      return subset.pick();
    }

    @Override
    public int pick(long hash) {
      return subset.pick(hash);
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      int index = subset.pick(hash, rejected);
      return index == NONE ? all.pick(hash, rejected) : index;
    }

    @Override
    public long hash(String key) {
      return subset.hash(key);
    }

    @Override
    public String reason(int index) {
      return subset.reason(index);
    }
  }
}
