package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BLinkInvariants.Fill;
import io.ashlar.testkit.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Threads that grow and shrink one map together. Each alone writes the keys that are its own, so it
 * knows at any time what must be there; and whatever is read must be whole.
 */
@Tag("jdk")
class ConcurrentMapStressTest {
  private static final int THREADS = 4;
  private static final int OPERATIONS = Tier.select(12_000, 60_000, 5_000_000);
  private static final long SEED = Long.getLong("ashlar.btree.seed", 1);

  @ParameterizedTest(name = "order {0}")
  @ValueSource(ints = {3, 5, 64})
  void losesNothingAndInventsNothing(int order) throws Exception {
    ConcurrentBPlusTreeMap<Integer, String> map =
        new ConcurrentBPlusTreeMap<>(null, order, order - 1);
    CyclicBarrier together = new CyclicBarrier(THREADS);
    List<Callable<Map<Integer, String>>> work = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      int own = i;
      work.add(() -> {
        together.await();
        return new Worker(map, own).work();
      });
    }
    TreeMap<Integer, String> expected = new TreeMap<>();

    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      for (Future<Map<Integer, String>> own : threads.invokeAll(work)) {
        expected.putAll(own.get());
      }
    } finally {
      threads.shutdown();
    }

    assertThat(new ArrayList<>(map.entrySet()))
        .as("seed %d", SEED)
        .isEqualTo(new ArrayList<>(expected.entrySet()));
    BLinkInvariants.check(map.tree(), Fill.ANY);
  }

  private static final class Worker {
    private final ConcurrentBPlusTreeMap<Integer, String> map;
    private final Map<Integer, String> expected = new TreeMap<>();
    private final SplittableRandom random;
    private final int own;

    Worker(ConcurrentBPlusTreeMap<Integer, String> map, int own) {
      this.map = map;
      this.own = own;
      this.random = new SplittableRandom(SEED + own);
    }

    Map<Integer, String> work() {
      for (int i = 0; i < OPERATIONS; i++) {
        int any = random.nextInt(2_000);
        int key = any / THREADS * THREADS + own;
        // The map fills up for a while, and then it is emptied, again and again.
        boolean growing = i / 4_000 % 2 == 0;
        int operation = random.nextInt(100);
        if (operation < (growing ? 50 : 10)) {
          String value = key + ":" + i;
          assertThat(map.put(key, value)).isEqualTo(expected.put(key, value));
        } else if (operation < 60) {
          assertThat(map.remove(key)).isEqualTo(expected.remove(key));
        } else if (operation < 80) {
          assertThat(map.get(key)).isEqualTo(expected.get(key));
        } else if (operation < 98) {
          checkNeighbours(any);
        } else if (operation == 99) {
          checkWalk(any);
        }
      }
      return expected;
    }

    private void checkNeighbours(int key) {
      Map.Entry<Integer, String> higher = map.higherEntry(key);
      Map.Entry<Integer, String> lower = map.lowerEntry(key);
      assertThat(higher == null || (higher.getKey() > key && isWhole(higher))).isTrue();
      assertThat(lower == null || (lower.getKey() < key && isWhole(lower))).isTrue();
    }

    /** What is this thread's own cannot change during the walk, so it must be met. */
    private void checkWalk(int from) {
      int met = 0;
      int last = from - 1;
      for (Map.Entry<Integer, String> entry : map.subMap(from, from + 100).entrySet()) {
        assertThat(entry.getKey()).isGreaterThan(last);
        assertThat(isWhole(entry)).isTrue();
        last = entry.getKey();
        met += last % THREADS == own ? 1 : 0;
      }
      int count = 0;
      for (int key = from; key < from + 100; key++) {
        count += expected.containsKey(key) ? 1 : 0;
      }
      assertThat(met).isEqualTo(count);
    }

    private static boolean isWhole(Map.Entry<Integer, String> entry) {
      return entry.getValue().startsWith(entry.getKey() + ":");
    }
  }
}
