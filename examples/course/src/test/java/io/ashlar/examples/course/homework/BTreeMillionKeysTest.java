package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.course.homework.btree.BPlusTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The end of the B+tree lab, which shows what the tree is good for. */
@DisplayName("The comparison with a linear search")
class BTreeMillionKeysTest {
  private static final int KEYS = 1_000_000;
  private static final int ORDER = 64;

  private final AtomicLong comparisons = new AtomicLong();

  @Test
  void findsOneOfAMillionKeys() {
    BPlusTree<BTreeKey, String> tree = new BPlusTree<>(ORDER);
    List<BTreeKey> list = new ArrayList<>();
    for (int number = 0; number < KEYS; number++) {
      BTreeKey key = new BTreeKey(number, comparisons);
      tree.put(key, "v");
      list.add(key);
    }

    System.out.println("Finding one of 1,000,000 keys takes, on average:");
    measure("in your tree of order " + ORDER, 10_000, key -> tree.get(key) != null);
    measure("in a linear search", 10, list::contains);
  }

  /** Searches for evenly spaced keys. The time is only shown, because it depends on the machine. */
  private void measure(String place, int searches, Predicate<BTreeKey> finds) {
    comparisons.set(0);
    long start = System.nanoTime();
    for (int number = KEYS / searches / 2; number < KEYS; number += KEYS / searches) {
      assertThat(finds.test(new BTreeKey(number, comparisons)))
          .withFailMessage("After a million ascending puts, get does not find every key.")
          .isTrue();
    }
    double micros = (System.nanoTime() - start) / 1e3 / searches;
    System.out.printf(
        Locale.ROOT,
        "  %,d comparisons %s (%,.1f microseconds)%n",
        comparisons.get() / searches,
        place,
        micros);
  }
}
