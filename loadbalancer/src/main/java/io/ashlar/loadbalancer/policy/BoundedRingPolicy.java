package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.hash.HashRing;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.loadbalancer.hash.Placement;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;

/**
 * Places keys on a ring and limits each member to {@value #FACTOR} times its share of the running
 * calls. The calls of a hot key spill over to the next members on the ring.
 *
 * <p>The running calls are added up for each pick. A stored total would be outdated, and if it is
 * too small, all members look full. An idle owner gets the call without this sum.
 */
final class BoundedRingPolicy implements BalancingPolicy {
  private static final double FACTOR = 1.25;

  /** A negative load makes {@link BoundedLoad} skip the member. */
  private static final int UNAVAILABLE = -1;

  private final PlacementPolicy ring;
  private final PolicyContext context;

  BoundedRingPolicy(PolicyContext context) {
    this.ring = new PlacementPolicy(PlacementFactories::ring, Murmur3::hash64, context);
    this.context = context;
  }

  @Override
  public boolean hashesKeys() {
    return true;
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    Placement<Endpoint> placement = ring.placement(snapshot);
    return placement instanceof HashRing<Endpoint> table
        ? new BoundedPicker(table, snapshot, context)
        : new PlacementPolicy.EmptyPicker(Murmur3::hash64);
  }

  private static final class BoundedPicker implements Picker {
    private final HashRing<Endpoint> ring;
    private final BoundedLoad bound;
    private final ClusterSnapshot snapshot;
    private final PolicyContext context;
    private final IntToLongFunction load = this::load;

    /** The sum of all weights, divided by the sum of those that can be picked. */
    private final double scale;

    BoundedPicker(HashRing<Endpoint> ring, ClusterSnapshot snapshot, PolicyContext context) {
      this.ring = ring;
      this.bound = new BoundedLoad(ring, FACTOR);
      this.snapshot = snapshot;

      this.context = context;
      double totalWeight = 0;
      double availableWeight = 0;
      for (int index = 0; index < snapshot.size(); index++) {
        int weight = snapshot.member(index).endpoint().weight();
        totalWeight += weight;
        availableWeight += snapshot.isAvailable(index) ? weight : 0;
      }
      this.scale = availableWeight == 0 ? 1 : totalWeight / availableWeight;
    }

    private long load(int index) {
      return snapshot.isAvailable(index) ? snapshot.member(index).inFlight() : UNAVAILABLE;
    }

    /** Returns the running calls, extrapolated to the members that cannot be picked. */
    private long total() {
      long total = 0;
      for (int place = 0; place < snapshot.availableCount(); place++) {
        total += snapshot.member(snapshot.available(place)).inFlight();
      }
      return (long) Math.ceil((total + 1) * scale) - 1; // the bound counts the new call, too
    }

    @Override
    public int pick() {
      return pick(context.random().get().nextLong());
    }

    @Override
    public int pick(long hash) {
      int owner = ring.ownerIndex(hash);
      return load(owner) == 0 ? owner : bound.ownerIndex(hash, load, total());
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      return bound.ownerIndex(
          hash, index -> rejected.test(index) ? UNAVAILABLE : load(index), total());
    }

    @Override
    public String reason(int index) {
      return "first on the ring after the key with less than 1.25 times its share of all calls";
    }
  }
}
