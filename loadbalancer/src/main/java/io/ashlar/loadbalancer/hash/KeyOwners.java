package io.ashlar.loadbalancer.hash;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Code that all placements share. */
final class KeyOwners {
  /** The golden ratio: its multiples are far apart. */
  private static final long STRIDE = 0x9e3779b97f4a7c15L;

  private KeyOwners() {}

  /** Returns a copy, after a check for distinct ids and for a member that can own keys. */
  static <T> List<KeyOwner<T>> checked(Collection<KeyOwner<T>> members) {
    if (members.stream().noneMatch(member -> member.weight() > 0)) {
      throw new IllegalArgumentException(
          "members=" + members + ", at least one must have a weight above 0");
    }
    Set<String> ids = new HashSet<>();
    for (KeyOwner<T> member : members) {
      if (!ids.add(member.id())) {
        throw new IllegalArgumentException("id=" + member.id() + " is a duplicate");
      }
    }
    return List.copyOf(members);
  }

  /** Returns the indices in the order of the ids, so that the order of the list does not matter. */
  static int[] byId(List<? extends KeyOwner<?>> members) {
    return IntStream.range(0, members.size())
        .boxed()
        .sorted(Comparator.comparing(index -> members.get(index).id()))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  /** Maps 64 bits evenly to the numbers below a bound, without a division. */
  static int reduce(long hash, int bound) {
    return (int) (((hash >>> 32) * bound) >>> 32);
  }

  /**
   * Returns an available member for placements without an order of substitutes: it hashes the key
   * again until an available member is found. After many attempts it takes the next one in the
   * list.
   */
  static int rehash(Placement<?> placement, long keyHash, IntPredicate available) {
    int size = placement.members().size();
    long hash = keyHash;
    for (int attempt = 0; attempt < 2 * size; attempt++) {
      int owner = placement.ownerIndex(hash);
      if (available.test(owner)) {
        return owner;
      }
      hash = Murmur3.mix(hash + STRIDE);
    }
    int start = reduce(hash, size);
    for (int i = 0; i < size; i++) {
      int owner = (start + i) % size;
      if (placement.members().get(owner).weight() > 0 && available.test(owner)) {
        return owner;
      }
    }
    return -1;
  }
}
