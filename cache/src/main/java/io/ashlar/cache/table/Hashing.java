package io.ashlar.cache.table;

import java.util.random.RandomGenerator;

/**
 * A hash function with random parameters that are chosen separately for each cache.
 *
 * <p>{@code h(x) = (a x + b mod 2^64) / 2^32} with a random odd a and a random b is universal: for
 * any two numbers chosen before a and b are chosen, the upper bits of the results are equal hardly
 * more often than by chance (Dietzfelbinger, Hagerup, Katajainen and Penttonen 1997, "A reliable
 * randomized algorithm for the closest-pair problem", Journal of Algorithms 25(1)). So for any set
 * of keys the expected length of a chain is short, and an attacker who wants keys to share a chain
 * has to guess. It costs one multiplication.
 *
 * <p>The number is the key's {@code hashCode}, except for a {@link Long}, whose value is used
 * itself. The {@code hashCode} of a Long combines its halves so that keys which pack two ints
 * collide by the thousand.
 *
 * <p>The upper bits of the result are the well-distributed ones; the table uses the upper 24.
 */
public class Hashing {
  private final long factor;
  private final long addend;

  public Hashing(RandomGenerator random) {
    factor = random.nextLong() | 1;
    addend = random.nextLong();
  }

  public int hash(Object key) {
    return mixed(key instanceof Long number ? number : key.hashCode());
  }

  final int mixed(long number) {
    return (int) ((number * factor + addend) >>> 32);
  }

  /**
   * Hashes keys that are compared by identity.
   *
   * <p>This is a subclass rather than a condition in {@link #hash}. A process without such a cache
   * never loads it, so the JIT compiler knows that {@code hash} has a single implementation.
   */
  public static final class OfIdentity extends Hashing {
    public OfIdentity(RandomGenerator random) {
      super(random);
    }

    @Override
    public int hash(Object key) {
      return mixed(System.identityHashCode(key));
    }
  }
}
