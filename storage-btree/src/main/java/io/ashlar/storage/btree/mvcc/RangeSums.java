package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Numbers by key, whose sum over any range takes O(log n) time. It is a treap in which each node
 * knows the sum of its subtree (Seidel and Aragon, Randomized Search Trees, 1996). Not thread-safe.
 */
final class RangeSums {
  private static final class Node {
    final byte[] key;
    final int priority;
    long number;
    long sum;
    @Nullable Node left;
    @Nullable Node right;

    Node(byte[] key, long number, int priority) {
      this.key = key;
      this.number = number;
      this.priority = priority;
      sum = number;
    }

    Node link(@Nullable Node newLeft, @Nullable Node newRight) {
      left = newLeft;
      right = newRight;
      sum = sumOf(left) + number + sumOf(right);
      return this;
    }
  }

  private record Halves(@Nullable Node below, @Nullable Node rest) {}

  private final SplittableRandom priorities = new SplittableRandom(0);
  private @Nullable Node root;

  void put(byte[] key, long number) {
    root = put(root, key, number);
  }

  private Node put(@Nullable Node node, byte[] key, long number) {
    if (node == null) {
      return new Node(key, number, priorities.nextInt());
    }
    int order = Keys.ORDER.compare(key, node.key);
    if (order == 0) {
      node.number = number;
      return node.link(node.left, node.right);
    }
    // A child with a higher priority is rotated above its parent.
    if (order < 0) {
      Node child = put(node.left, key, number);
      return child.priority > node.priority
          ? child.link(child.left, node.link(child.right, node.right))
          : node.link(child, node.right);
    }
    Node child = put(node.right, key, number);
    return child.priority > node.priority
        ? child.link(node.link(node.left, child.left), child.right)
        : node.link(node.left, child);
  }

  void remove(KeyRange range) {
    Halves atStart = split(root, range.from());
    root = join(atStart.below, split(atStart.rest, range.to()).rest);
  }

  long sum(KeyRange range) {
    return sumBelow(range.to()) - sumBelow(range.from());
  }

  private long sumBelow(byte[] key) {
    long sum = 0;
    Node node = root;
    while (node != null) {
      if (Keys.isBelow(node.key, key)) {
        sum += sumOf(node.left) + node.number;
        node = node.right;
      } else {
        node = node.left;
      }
    }
    return sum;
  }

  private static long sumOf(@Nullable Node node) {
    return node == null ? 0 : node.sum;
  }

  private static Halves split(@Nullable Node node, byte[] key) {
    if (node == null) {
      return new Halves(null, null);
    }
    if (Keys.isBelow(node.key, key)) {
      Halves right = split(node.right, key);
      return new Halves(node.link(node.left, right.below), right.rest);
    }
    Halves left = split(node.left, key);
    return new Halves(left.below, node.link(left.rest, node.right));
  }

  private static @Nullable Node join(@Nullable Node low, @Nullable Node high) {
    if (low == null || high == null) {
      return low == null ? high : low;
    }
    return low.priority > high.priority
        ? low.link(low.left, join(low.right, high))
        : high.link(join(low, high.left), high.right);
  }
}
