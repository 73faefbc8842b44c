package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.hash.HashRing;
import io.ashlar.loadbalancer.hash.KeyOwner;
import java.util.function.IntToLongFunction;

/**
 * Limits the load of each member of a ring. If the owner of a key is full, the next member on the
 * ring that is not full serves the request. With a factor {@code c}, a member of weight {@code w}
 * is full at {@code ceil(c * (total + 1) * w / sum of weights)} requests, including this one. With
 * 1.25, the requests of a hot key spill over to other members, and most keys stay with their
 * owners.
 *
 * <p>V. Mirrokni, M. Thorup and M. Zadimoghaddam, <i>Consistent hashing with bounded loads</i>,
 * SODA 2018.
 */
final class BoundedLoad {
  private static final double MAX_FACTOR = 100;

  private final HashRing<?> ring;

  /**
   * For each member, the largest fraction of the total load that it may have: the factor times its
   * share of the total weight.
   */
  private final double[] maxShares;

  /**
   * Creates a limit.
   *
   * @param ring the owners of the keys
   * @param factor the largest load of a member, divided by its share of the total: above 1, at most
   *     100; 1.25 is usual
   * @throws IllegalArgumentException if the factor is out of range
   */
  public BoundedLoad(HashRing<?> ring, double factor) {
    if (!(factor > 1 && factor <= MAX_FACTOR)) {
      throw new IllegalArgumentException(
          "factor=" + factor + ", must be above 1 and <= " + MAX_FACTOR);
    }
    this.ring = ring;
    double sum = ring.members().stream().mapToDouble(KeyOwner::weight).sum();
    this.maxShares =
        ring.members().stream().mapToDouble(member -> factor * member.weight() / sum).toArray();
  }

  /**
   * Returns the member that serves the next request for a key.
   *
   * <p>If the total is outdated, all members may seem to be full. Then the member with the lowest
   * load for its weight serves the request.
   *
   * @param keyHash hash of the key
   * @param load returns the number of in-flight requests of the member with the given index, or a
   *     negative number if that member is unavailable
   * @param total the sum of all loads
   * @return the member's index; -1 if all are unavailable
   */
  public int ownerIndex(long keyHash, IntToLongFunction load, long total) {
    int owner =
        ring.ownerIndex(keyHash, index -> isBelowLimit(index, load.applyAsLong(index), total));
    return owner >= 0 ? owner : leastLoaded(load);
  }

  private boolean isBelowLimit(int index, long load, long total) {
    return load >= 0 && load + 1 <= Math.ceil(maxShares[index] * (total + 1));
  }

  /** Returns the index of the available member with the lowest load for its weight, or -1. */
  private int leastLoaded(IntToLongFunction load) {
    int best = -1;
    double lowestRelativeLoad = Double.POSITIVE_INFINITY;
    for (int i = 0; i < maxShares.length; i++) {
      long memberLoad = load.applyAsLong(i);
      if (memberLoad >= 0 && (memberLoad + 1) / maxShares[i] < lowestRelativeLoad) {
        lowestRelativeLoad = (memberLoad + 1) / maxShares[i];
        best = i;
      }
    }
    return best;
  }
}
