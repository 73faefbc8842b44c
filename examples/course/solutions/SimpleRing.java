package io.ashlar.examples.course.homework;

import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.loadbalancer.hash.Placement;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** Week 1: a consistent-hash ring. A key belongs to the node with the next point on the ring. */
public final class SimpleRing implements Placement<String> {
  private final List<KeyOwner<String>> nodes;
  private final TreeMap<Long, Integer> ring = new TreeMap<>();

  /**
   * Places each node at the given number of points. Their positions are the {@link Murmur3#hash64}
   * of {@code name#0}, {@code name#1} and so on.
   */
  public SimpleRing(List<String> names, int pointsPerNode) {
    nodes = names.stream().map(name -> new KeyOwner<>(name, 1, name)).toList();
    for (int node = 0; node < nodes.size(); node++) {
      for (int point = 0; point < pointsPerNode; point++) {
        ring.put(Murmur3.hash64(names.get(node) + "#" + point), node);
      }
    }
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
    for (int node : ring.tailMap(keyHash).values()) {
      if (available.test(node)) {
        return node;
      }
    }
    for (int node : ring.values()) { // past the end, the ring begins again
      if (available.test(node)) {
        return node;
      }
    }
    return -1;
  }
}
