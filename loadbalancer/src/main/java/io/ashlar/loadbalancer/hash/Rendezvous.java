package io.ashlar.loadbalancer.hash;

import java.util.Collection;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Rendezvous hashing, also called highest random weight: each member gets a pseudorandom score for
 * the key, and the best score wins. Shares correspond exactly to the weights, except for random
 * differences. If a member joins, leaves or changes its weight, only the keys that it gains or
 * loses move. There is no table, but each lookup examines all members, so it suits a few dozen of
 * them.
 *
 * <p>A member of weight {@code w} scores {@code -ln(u) / w} with {@code u} uniformly distributed
 * between 0 and 1, and the lowest number wins. Exponentially distributed numbers win in proportion
 * to their rates. A logarithm is expensive, but {@code -ln(u) >= 1 - u}, so it is skipped for any
 * member whose lower bound is already too high to win.
 *
 * @param <T> type of the members' values
 */
public final class Rendezvous<T> implements Placement<T> {
  private final List<KeyOwner<T>> members;
  private final long[] seeds;

  /** The reciprocal of each weight; infinite for members without keys. */
  private final double[] scales;

  private Rendezvous(List<KeyOwner<T>> members) {
    this.members = members;
    this.seeds = members.stream().mapToLong(member -> Murmur3.hash64(member.id())).toArray();
    this.scales = members.stream().mapToDouble(member -> 1 / member.weight()).toArray();
  }

  /**
   * Creates a placement.
   *
   * @param members at least one, with distinct ids; their order does not matter
   * @param <T> type of the members' values
   * @return the placement
   * @throws IllegalArgumentException if there is no member, or an id appears twice
   */
  public static <T> Rendezvous<T> of(Collection<KeyOwner<T>> members) {
    return new Rendezvous<>(KeyOwners.checked(members));
  }

  @Override
  public List<KeyOwner<T>> members() {
    return members;
  }

  @Override
  public int ownerIndex(long keyHash) {
    return ownerIndex(keyHash, index -> true);
  }

  /**
   * {@inheritDoc}
   *
   * <p>The keys of an unavailable member go to the others in proportion to their weights.
   */
  @Override
  public int ownerIndex(long keyHash, IntPredicate available) {
    int best = -1;
    double least = Double.POSITIVE_INFINITY;
    for (int i = 0; i < seeds.length; i++) {
      // 53 bits are the precision of a double. The lowest value is 1, because 0 has no logarithm.
      double u = ((Murmur3.mix(keyHash ^ seeds[i]) >>> 11) + 1) * 0x1p-53;
      if ((1 - u) * scales[i] < least && available.test(i)) {
        // StrictMath gives the same result on every machine.
        double drawn = -StrictMath.log(u) * scales[i];
        if (drawn < least) {
          least = drawn;
          best = i;
        }
      }
    }
    return best;
  }
}
