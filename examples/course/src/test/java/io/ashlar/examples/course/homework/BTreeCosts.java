package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.course.homework.btree.BPlusTree;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A tree of 5,000 entries, on which the comparisons of an operation are counted. */
final class BTreeCosts {
  /** The tree has the even keys below this number. */
  static final int END = 10_000;

  private static final int ORDER = 8;

  /**
   * The tree has at most seven levels, with seven keys in a node. This allows for three linear
   * searches of each node on the path, and for a short range.
   */
  private static final int MAX_COMPARISONS = 250;

  private final AtomicLong comparisons = new AtomicLong();
  private final BPlusTree<BTreeKey, String> tree = new BPlusTree<>(ORDER);

  BTreeCosts() {
    for (int number = 0; number < END; number += 2) {
      tree.put(key(number), "v");
    }
  }

  BTreeKey key(int number) {
    return new BTreeKey(number, comparisons);
  }

  /** Runs an operation, and fails if it has searched more than its path. */
  void requireCheap(String call, Consumer<BPlusTree<BTreeKey, String>> operation, String advice) {
    comparisons.set(0);
    operation.accept(tree);
    assertThat(comparisons.get())
        .withFailMessage(
            "In a tree of order %d with %d entries, %s compared %d keys. The limit is %d.%n%s",
            ORDER, END / 2, call, comparisons.get(), MAX_COMPARISONS, advice)
        .isLessThanOrEqualTo(MAX_COMPARISONS);
  }
}
