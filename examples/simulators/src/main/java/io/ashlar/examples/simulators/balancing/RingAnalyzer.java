package io.ashlar.examples.simulators.balancing;

import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.Placement;
import java.util.List;

/**
 * Measures the shares of a placement, and the keys that a change of its members moves. It works for
 * rings and all other placements.
 *
 * <p>It looks up the owners of a million evenly spaced hashes. For rings and tables, this is as
 * precise as measuring their arcs. Placements that mix hashes again have a random error of {@code
 * sqrt(members / 2^20)}, which is 1% for a hundred members.
 */
public final class RingAnalyzer {
  private static final int HASHES = 1 << 20;

  /** Hashes that are 2^44 apart cover all 2^64 values evenly. */
  private static final int DISTANCE_BITS = 44;

  private RingAnalyzer() {}

  /**
   * Measures the shares of the members.
   *
   * @param placement a ring or another placement
   * @return its balance
   */
  public static KeyDistribution balance(Placement<?> placement) {
    List<? extends KeyOwner<?>> members = placement.members();
    double[] shares = new double[members.size()];
    for (long i = 0; i < HASHES; i++) {
      shares[placement.ownerIndex(i << DISTANCE_BITS)] += 1.0 / HASHES;
    }
    double sum = members.stream().mapToDouble(KeyOwner::weight).sum();
    double[] expected = members.stream().mapToDouble(member -> member.weight() / sum).toArray();
    return new KeyDistribution(shares, expected);
  }

  /**
   * Measures the keys that a change moves.
   *
   * @param before the owners before the change
   * @param after the owners after the change
   * @return the shares of keys that moved, by old and new owner
   */
  public static KeyMovement migration(Placement<?> before, Placement<?> after) {
    double[][] shares = new double[before.members().size()][after.members().size()];
    for (long i = 0; i < HASHES; i++) {
      long hash = i << DISTANCE_BITS;
      shares[before.ownerIndex(hash)][after.ownerIndex(hash)] += 1.0 / HASHES;
    }
    return new KeyMovement(ids(before), ids(after), shares);
  }

  private static List<String> ids(Placement<?> placement) {
    return placement.members().stream().<String>map(KeyOwner::id).toList();
  }
}
