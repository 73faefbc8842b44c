package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.hash.HashRing;
import io.ashlar.loadbalancer.hash.Ketama;
import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.MaglevTable;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/**
 * Creates the tables of policies that route by key.
 *
 * <p>Table sizes do not depend on the number of members. Otherwise, adding one member could resize
 * a table and move the keys of all other members.
 */
final class PlacementFactories {
  /** Primes. Each member needs a slot, so the larger sizes are for more than 65,537 members. */
  private static final int[] SLOTS = {MaglevTable.DEFAULT_SLOTS, 1_048_583, 16_777_259};

  /**
   * The number of digests that a server of average weight gets on a ketama ring. A server whose
   * weight is worth less than one digest gets no point on the ring, and therefore no keys.
   */
  private static final double KETAMA_DIGESTS = 40;

  /**
   * A safety factor for the minimum weight, so that it is still worth a whole digest when the ring
   * is computed in single precision.
   */
  private static final double MARGIN = 1.01;

  private PlacementFactories() {}

  static HashRing<Endpoint> ring(List<KeyOwner<Endpoint>> owners) {
    return HashRing.of(owners, HashRing.DEFAULT_POINTS);
  }

  /** Returns the ring of memcached's clients. Weights too small for a point are raised. */
  static HashRing<Endpoint> ketama(List<KeyOwner<Endpoint>> owners) {
    double minWeight = leastKetamaWeight(owners);
    return Ketama.ring(weighted(owners, weight -> weight == 0 ? 0 : Math.max(weight, minWeight)));
  }

  /**
   * Returns the least weight that gets a digest. Raising a weight raises the sum to which weights
   * are compared, so the limit is found together with the number of weights below it.
   */
  private static double leastKetamaWeight(List<KeyOwner<Endpoint>> owners) {
    double[] ascending = owners.stream().mapToDouble(KeyOwner::weight).sorted().toArray();
    double digests = KETAMA_DIGESTS * ascending.length / MARGIN;
    double unraisedSum = sum(owners);
    double raised = 0;
    double minWeight = unraisedSum / digests;
    for (double weight : ascending) {
      if (weight >= minWeight) {
        break;
      }
      if (weight > 0) {
        raised++;
        unraisedSum -= weight;
        minWeight = unraisedSum / (digests - raised);
      }
    }
    return minWeight;
  }

  static MaglevTable<Endpoint> maglev(List<KeyOwner<Endpoint>> owners) {
    int size = 0;
    while (size < SLOTS.length - 1 && SLOTS[size] < owners.size()) {
      size++;
    }
    return MaglevTable.of(owners, SLOTS[size]);
  }

  /** Returns the same members with other weights. */
  static List<KeyOwner<Endpoint>> weighted(
      List<KeyOwner<Endpoint>> owners, DoubleUnaryOperator weight) {
    return owners.stream()
        .map(o -> new KeyOwner<>(o.id(), weight.applyAsDouble(o.weight()), o.value()))
        .toList();
  }

  private static double sum(List<KeyOwner<Endpoint>> owners) {
    return owners.stream().mapToDouble(KeyOwner::weight).sum();
  }
}
