package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends all calls with the same key to the same member, by a {@link Placement} of keys.
 *
 * <p>The table contains all members, healthy or not, and is only rebuilt when the endpoints change.
 * Members that cannot be picked are skipped at each lookup. So the keys of an unhealthy member go
 * to others and return with it, and no other key moves. A table of the healthy members would move
 * keys with every change of health, and would have to be rebuilt each time.
 *
 * <p>Calls without a key go to random members.
 */
final class PlacementPolicy implements BalancingPolicy {
  /** Creates tables; may remember the last one. */
  @FunctionalInterface
  interface Tables {
    /**
     * Creates a table.
     *
     * @param owners all members by index, at least one with a weight above 0
     */
    Placement<Endpoint> of(List<KeyOwner<Endpoint>> owners);
  }

  private final Tables tables;
  private final ToLongFunction<String> hashing;
  private final PolicyContext context;

  // Guarded by the balancer's lock.
  private @Nullable Placement<Endpoint> placement;
  private long topology;

  /**
   * Creates a policy.
   *
   * @param hashing hashes the keys of calls
   */
  PlacementPolicy(Tables tables, ToLongFunction<String> hashing, PolicyContext context) {
    this.tables = tables;
    this.hashing = hashing;
    this.context = context;
  }

  @Override
  public boolean hashesKeys() {
    return true;
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    Placement<Endpoint> latest = placement(snapshot);
    return latest == null
        ? new EmptyPicker(hashing)
        : new PlacementPicker(latest, hashing, snapshot, context);
  }

  /** Returns the table for a snapshot; null if no member can own a key. */
  @Nullable Placement<Endpoint> placement(ClusterSnapshot snapshot) {
    if (placement != null && topology == snapshot.topology()) {
      return placement;
    }
    List<KeyOwner<Endpoint>> owners = new ArrayList<>();
    boolean empty = true;
    for (int index = 0; index < snapshot.size(); index++) {
      Endpoint endpoint = snapshot.member(index).endpoint();
      owners.add(new KeyOwner<>(endpoint.id(), endpoint.weight(), endpoint));
      empty &= endpoint.weight() == 0;
    }
    placement = empty ? null : tables.of(owners);
    topology = snapshot.topology();
    return placement;
  }

  private static final class PlacementPicker implements Picker {
    private final Placement<Endpoint> placement;
    private final ToLongFunction<String> hashing;
    private final PolicyContext context;

    // Created once, so that a pick allocates nothing.
    private final IntPredicate available;

    PlacementPicker(
        Placement<Endpoint> placement,
        ToLongFunction<String> hashing,
        ClusterSnapshot snapshot,
        PolicyContext context) {
      this.placement = placement;
      this.hashing = hashing;

      this.context = context;
      this.available = snapshot::isAvailable;
    }

    @Override
    public long hash(String key) {
      return hashing.applyAsLong(key);
    }

    @Override
    public int pick() {
      return pick(context.random().get().nextLong());
    }

    @Override
    public int pick(long hash) {
      int owner = placement.ownerIndex(hash);
      return available.test(owner) ? owner : placement.ownerIndex(hash, available);
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      return placement.ownerIndex(hash, index -> available.test(index) && !rejected.test(index));
    }

    @Override
    public String reason(int index) {
      return "owner of the key, or its substitute";
    }
  }

  /** The picker without members that can own a key. Its hashes stay valid when members arrive. */
  record EmptyPicker(ToLongFunction<String> hashing) implements Picker {
    @Override
    public long hash(String key) {
      return hashing.applyAsLong(key);
    }

    @Override
    public int pick() {
      return NONE;
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      return NONE;
    }
  }
}
