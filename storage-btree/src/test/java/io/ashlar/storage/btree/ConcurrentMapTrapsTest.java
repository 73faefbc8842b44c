package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BLinkInvariants.Fill;
import io.ashlar.storage.btree.blink.BLinkNode;
import io.ashlar.storage.btree.blink.BLinkNode.Branch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/**
 * The classic mistakes of trees that are read while they change, each provoked without threads.
 *
 * <p>A reader holds no lock when it compares keys. So a comparator that changes the map is to it as
 * another thread that ran at just that moment, and every such moment is tried in turn.
 */
class ConcurrentMapTrapsTest {

  /** Orders numbers, and does something else at one comparison. */
  private static final class Meddling implements Comparator<Integer> {
    private int countdown = -1;
    private Runnable action = () -> {};

    @Override
    public int compare(Integer one, Integer other) {
      if (countdown >= 0 && countdown-- == 0) {
        action.run();
      }
      return Integer.compare(one, other);
    }
  }

  private Meddling comparator;
  private ConcurrentBPlusTreeMap<Integer, Integer> map;
  private int leafCapacity = 2;

  @BeforeEach
  void makeMap() {
    comparator = new Meddling();
    map = new ConcurrentBPlusTreeMap<>(comparator, 3, leafCapacity);
  }

  /** Every result of a query when the change happens during it, whenever that is. */
  private <T> List<T> results(
      List<Integer> keys,
      Consumer<ConcurrentBPlusTreeMap<Integer, Integer>> change,
      Function<ConcurrentBPlusTreeMap<Integer, Integer>, T> query) {
    List<T> results = new ArrayList<>();
    for (int moment = 0; ; moment++) {
      makeMap();
      keys.forEach(this::add);
      comparator.action = () -> change.accept(map);
      comparator.countdown = moment;
      T result = query.apply(map);
      if (comparator.countdown >= 0) {
        assertThat(moment).as("moments tried").isGreaterThan(1);
        return results;
      }
      results.add(result);
      BLinkInvariants.check(map.tree(), Fill.AT_LEAST_THE_MINIMUM);
    }
  }

  /** A negative key takes its opposite away again. */
  private void add(int key) {
    if (key < 0) {
      map.remove(-key);
    } else {
      map.put(key, key);
    }
  }

  // Red when BLinkIterator.reach takes the end of the leaf as it is by then.
  @Test
  void loopBoundFromARacySize() {
    leafCapacity = 16;

    List<List<Integer>> whileItGrows =
        results(
            List.of(10, 20, 30, 40),
            map -> {
              for (int i = 41; i < 50; i++) {
                map.putIfAbsent(i, i);
              }
            },
            map -> new ArrayList<>(map.tailMap(20).values()));
    List<List<Integer>> whileItShrinks =
        results(
            List.of(10, 20, 30, 40, 50, 60, 70, 80),
            map -> map.tailMap(30).clear(),
            map -> new ArrayList<>(map.tailMap(20).values()));

    assertThat(whileItGrows).allSatisfy(seen -> assertThat(seen).startsWith(20, 30, 40).isSorted());
    assertThat(whileItShrinks).allSatisfy(seen -> assertThat(seen).startsWith(20).isSorted());
  }

  // Red when BLinkNode.cutOut moves the entries in the old array, too.
  @Test
  void tornNodeRead() {
    leafCapacity = 16;
    List<Integer> keys = List.of(10, 20, 30, 40, 50, 60, 70, 80);

    for (int key : List.of(30, 50, 60, 70, 80)) {
      List<Integer> found =
          results(keys, map -> map.keySet().removeAll(List.of(10, 20)), map -> map.get(key));

      assertThat(found).containsOnly(key);
    }
  }

  // Red when BLinkNode.cutOut clears the old array behind it: the comparator takes no null.
  @Test
  void userComparatorCalledOnGarbage() {
    leafCapacity = 16;
    List<Integer> keys = List.of(10, 20, 30, 40, 50, 60, 70, 80);

    for (int key : List.of(10, 20, 30, 50, 60, 70, 80)) {
      List<Integer> found = results(keys, map -> map.clear(), map -> map.floorKey(key));

      assertThat(found).isSubsetOf(key, null);
    }
  }

  /**
   * There is no re-validation here and no fence before it: the volatile read of a node's contents
   * stands for both. So what can go missing is that a reader who comes again finds what is new.
   */
  // Red when BLinkNode.contents is not volatile: compiled, the loop then reads it once.
  @Test
  @Timeout(value = 20, threadMode = ThreadMode.SEPARATE_THREAD)
  void missingFenceBeforeRevalidation() throws Exception {
    BLinkNode<Integer, Integer> leaf = map.tree().root();
    for (int i = 0; i < 20_000; i++) {
      assertThat(isEverFull(leaf, 5_000)).isFalse();
    }
    CountDownLatch reading = new CountDownLatch(1);
    CompletableFuture<Boolean> reader =
        CompletableFuture.supplyAsync(() -> {
          reading.countDown();
          return isEverFull(leaf, Long.MAX_VALUE);
        });
    reading.await();
    assertThat(isEverFull(leaf, 1_000_000)).isFalse();

    map.put(1, 1);

    assertThat(reader.get()).isTrue();
  }

  private static boolean isEverFull(BLinkNode<Integer, Integer> node, long looks) {
    for (long i = 0; i < looks; i++) {
      if (node.contents.size() > 0) {
        return true;
      }
    }
    return false;
  }

  // Red when BLinkNode.Leaf.upTo keeps the old right link.
  @Test
  void lostRightLinkDuringASplit() {
    List<Integer> keys = List.of(10, 20, 30, 40, 50, 60, 70);

    for (int key : keys) {
      List<Integer> found =
          results(
              keys,
              map -> {
                for (int i = 1; i < 80; i++) {
                  map.putIfAbsent(i, i);
                }
              },
              map -> map.get(key));

      assertThat(found).containsOnly(key);
    }
  }

  // Red when a merged node does not link to its left neighbour but to the right one.
  @Test
  void staleWayIntoAMergedNode() {
    List<Integer> keys = List.of(10, 20, 30, 40, 50, 60, 70, 80, 90);

    for (int key : keys) {
      List<Integer> found =
          results(keys, map -> map.keySet().removeIf(other -> other < key), map -> map.get(key));

      assertThat(found).containsOnly(key);
    }
  }

  // Red when BLinkTree.areCurrent says yes without looking.
  @Test
  void neighbourFromTwoLeavesThatWereNeverThereTogether() {
    List<Integer> higher =
        results(
            List.of(10, 20, 30),
            map -> {
              map.put(25, 25);
              map.remove(30);
            },
            map -> map.higherKey(20));
    List<Integer> lower =
        results(
            List.of(10, 20, 30, 40, -30),
            map -> {
              map.put(35, 35);
              map.keySet().removeAll(List.of(10, 20));
            },
            map -> map.lowerKey(40));

    assertThat(higher).isSubsetOf(30, 25);
    assertThat(lower).isSubsetOf(20, 35);
  }

  // Red when BLinkIterator goes on at the start of the next leaf instead of at the old bound.
  @Test
  void iteratorParkedOnANodeThatIsSplitOrMerged() {
    List<Integer> keys = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      keys.add(i * 10);
    }

    List<List<Integer>> afterSplits =
        results(
            keys,
            map -> {
              for (int i = 0; i < 200; i++) {
                map.putIfAbsent(i, i);
              }
            },
            map -> new ArrayList<>(map.keySet()));
    List<List<Integer>> afterMerges =
        results(
            keys,
            map -> map.keySet().removeIf(key -> key % 50 != 0),
            map -> new ArrayList<>(map.keySet()));
    List<List<Integer>> backwards =
        results(
            keys,
            map -> map.keySet().removeIf(key -> key % 50 != 0),
            map -> new ArrayList<>(map.descendingKeySet()));

    assertThat(afterSplits)
        .allSatisfy(seen -> assertThat(seen).containsAll(keys).doesNotHaveDuplicates().isSorted());
    assertThat(afterMerges)
        .allSatisfy(
            seen -> assertThat(seen).contains(0, 50, 100, 150).doesNotHaveDuplicates().isSorted());
    assertThat(backwards)
        .allSatisfy(seen ->
            assertThat(seen)
                .contains(0, 50, 100, 150)
                .doesNotHaveDuplicates()
                .isSortedAccordingTo(Comparator.reverseOrder()));
  }

  // Red when get restarts if its leaf is not the same any more.
  @Test
  void endlessRestart() {
    for (int i = 0; i < 100; i++) {
      map.put(2 * i, i);
    }
    int[] comparisons = {0};
    comparator.action =
        () -> {
          // At each comparison of the reader its leaf is another one.
          comparisons[0]++;
          map.remove(100);
          map.put(100, 50);
          comparator.countdown = 0;
        };
    comparator.countdown = 0;

    Integer found = map.get(100);

    assertThat(found).isEqualTo(50);
    assertThat(comparisons[0]).isLessThan(100);
  }

  // Red when BLinkTree.mend does not lower the root: join then waits for a neighbour indefinitely.
  @Test
  @Timeout(value = 20, threadMode = ThreadMode.SEPARATE_THREAD)
  void rootWithOneChildAboveAnotherWithOneChild() {
    ConcurrentBPlusTreeMap<Integer, Integer> small = new ConcurrentBPlusTreeMap<>(comparator);
    small.put(1, 1);
    BLinkNode<Integer, Integer> leaf = small.tree().root();
    for (int key = 0; map.tree().root().level < 2; key++) {
      map.put(key, key);
    }
    map.tree().root().contents = onlyChild(new BLinkNode<>(1, onlyChild(leaf)));

    map.remove(1);

    assertThat(map.tree().root()).isSameAs(leaf);
    assertThat(map).isEmpty();
  }

  // Red when BLinkTree.join stays at the parent that it found first: no thread changes that any
  // more.
  @Test
  @Timeout(value = 20, threadMode = ThreadMode.SEPARATE_THREAD)
  void rootTakenAwayWhileARemovalIsAtIt() {
    List.of(10, 20, 30).forEach(this::add);
    add(-20);
    BLinkNode<Integer, Integer> oldRoot = map.tree().root();
    assertThat(oldRoot.contents.size()).isEqualTo(2);
    comparator.action =
        () -> {
          assertThat(map).as("the removal has only to mend the tree").containsOnlyKeys(30);
          map.clear();
          assertThat(map.tree().root().level).isZero();
          for (int key = 0; map.tree().root().level <= oldRoot.level; key++) {
            map.put(key, key);
          }
        };
    // The way to the leaf takes one comparison, and so does the search in it.
    comparator.countdown = 2;

    map.remove(10);

    assertThat(comparator.countdown).isNegative();
    BLinkInvariants.check(map.tree(), Fill.AT_LEAST_THE_MINIMUM);
  }

  private static Branch<Integer, Integer> onlyChild(BLinkNode<Integer, Integer> child) {
    return Branch.above(child, 2, child).withoutNext(0);
  }

  /** At each comparison that a put takes, those of the splits it leads to included. */
  // Red when BLinkTree.grow leaves a new node behind of which the level above was not told.
  @Test
  @Timeout(value = 20, threadMode = ThreadMode.SEPARATE_THREAD)
  void comparatorThatThrows() {
    int failures = 0;
    for (int key = 1; key < 60; key += 2) {
      boolean failed = true;
      for (int moment = 0; failed; moment++) {
        makeMap();
        for (int even = 0; even < 60; even += 2) {
          map.put(even, even);
        }
        comparator.action =
            () -> {
              throw new ArithmeticException("tired");
            };
        comparator.countdown = moment;
        try {
          map.put(key, key);
          failed = false;
        } catch (ArithmeticException e) {
          failures++;
          assertThat(map).hasSize(30).doesNotContainKey(key);
          BLinkInvariants.check(map.tree(), Fill.AT_LEAST_THE_MINIMUM);
        }
      }
    }

    assertThat(failures).as("of 30 keys").isGreaterThan(150);
  }

  // Red when BLinkNode.Leaf.without keeps the order of the keys that were there.
  @Test
  void keysOfAnotherClassAfterTheLastOfOne() {
    ConcurrentBPlusTreeMap<Object, Integer> any = new ConcurrentBPlusTreeMap<>();
    any.put(1, 1);
    any.remove(1);

    assertThat(any.get("one")).isNull();
    any.put("one", 1);

    assertThat(any).containsOnlyKeys("one");
  }

  // Red when BLinkTree.mend ends at the leaves.
  @Test
  void deepDeletes() {
    List<Integer> keys = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      keys.add(i);
    }
    keys.forEach(key -> map.put(key, key));
    assertThat(map.tree().root().level).isGreaterThan(8);
    Collections.shuffle(keys, new Random(7));

    keys.subList(1, keys.size()).forEach(map::remove);

    assertThat(map).containsOnlyKeys(keys.get(0));
    assertThat(map.tree().root().level).isZero();
    BLinkInvariants.check(map.tree(), Fill.AT_LEAST_THE_MINIMUM);
  }
}
