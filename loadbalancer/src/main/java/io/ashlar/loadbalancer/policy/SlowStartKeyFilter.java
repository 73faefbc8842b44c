package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.hash.Murmur3;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of its keys a member gets while it has less than its full weight, for example
 * during a slow start. The rest goes to members with their full weight.
 *
 * <p>The decision depends on the key's hash, so a key does not move back and forth, and while a
 * share grows, the member only gains keys.
 */
final class SlowStartKeyFilter {
  private final ClusterSnapshot snapshot;

  /** By index, from 0 to 1; null if all members have their full weight. */
  private final double @Nullable [] shares;

  SlowStartKeyFilter(ClusterSnapshot snapshot) {
    this.snapshot = snapshot;
    double[] shares = new double[snapshot.size()];
    boolean partial = false;
    for (int index = 0; index < shares.length; index++) {
      shares[index] = of(snapshot, index);
      partial |= snapshot.isAvailable(index) && shares[index] < 1;
    }
    this.shares = partial ? shares : null;
  }

  /** Returns the part of its endpoint's weight that a member has. */
  static double of(ClusterSnapshot snapshot, int index) {
    int full = ClusterSnapshot.WEIGHT_UNIT * snapshot.member(index).endpoint().weight();
    return full == 0 ? 0 : Math.min(1, snapshot.weight(index) / (double) full);
  }

  /**
   * Returns whether a member gets a key that it owns. A member on trial does: it rejects calls
   * itself, and could not prove itself if all callers used keys that it does not get.
   */
  boolean takes(int index, long hash) {
    return shares == null
        || shares[index] == 1
        || (Murmur3.hash64(~hash) >>> 11) * 0x1p-53 < shares[index]
        || snapshot.member(index).isOnTrial();
  }

  /** Returns whether a member can be picked and gets all of its keys. */
  boolean isFull(int index) {
    return snapshot.isAvailable(index) && (shares == null || shares[index] == 1);
  }
}
