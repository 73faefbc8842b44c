package io.ashlar.examples.course.homework;

import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.loadbalancer.hash.Placement;
import java.util.List;
import java.util.function.IntPredicate;

/** Week 1: a consistent-hash ring. A key belongs to the node with the next point on the ring. */
public final class SimpleRing implements Placement<String> {
  private final List<KeyOwner<String>> nodes;

  /**
   * Places each node at the given number of points. Their positions are the {@link Murmur3#hash64}
   * of {@code name#0}, {@code name#1} and so on.
   */
  public SimpleRing(List<String> names, int pointsPerNode) {
    nodes = names.stream().map(name -> new KeyOwner<>(name, 1, name)).toList();
    throw new Todo("Fill a TreeMap from the hash of name + '#' + point to the node's index.");
  }

  @Override
  public List<KeyOwner<String>> members() {
    return nodes;
  }

  @Override
  public int ownerIndex(long keyHash) {
    return ownerIndex(keyHash, node -> true);
  }

  /**
   * Returns the index of the first available node from the hash onwards, or -1 if there is none.
   */
  @Override
  public int ownerIndex(long keyHash, IntPredicate available) {
    throw new Todo("Search tailMap(keyHash), and then continue at the start of the ring.");
  }
}
