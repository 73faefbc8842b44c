package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BLinkInvariants.Fill;
import io.ashlar.testkit.Tier;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Threads that do all kinds of things at once to few keys in the smallest nodes. Nearly every
 * change splits or joins some, and the root comes and goes. Each round leaves out other kinds: what
 * empties the map all the time would hide what needs a tall tree.
 */
@Tag("jdk")
class ConcurrentMapFuzzTest {
  private static final int THREADS = 4;
  private static final int OPERATIONS = 2_000;
  private static final int KINDS = 9;
  private static final int ROUNDS = Tier.select(30, 150, 50_000);
  private static final long FIRST_SEED = Long.getLong("ashlar.btree.seed", 1);

  @Test
  void endsWithAWholeTreeWhateverThreadsDoToIt() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      for (long seed = FIRST_SEED; seed < FIRST_SEED + ROUNDS; seed++) {
        play(seed, threads);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  static void play(long seed, ExecutorService threads) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    ConcurrentBPlusTreeMap<Integer, Integer> map =
        new ConcurrentBPlusTreeMap<>(null, random.nextInt(3, 6), random.nextInt(2, 4));
    int keys = random.nextInt(4, 60);
    int kinds = random.nextInt(1 << KINDS) | 1;
    CyclicBarrier together = new CyclicBarrier(THREADS);
    List<Future<?>> work = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      SplittableRandom own = random.split();
      work.add(
          threads.submit(() -> {
            together.await();
            for (int operation = 0; operation < OPERATIONS; operation++) {
              change(map, kinds, own, keys);
            }
            return null;
          }));
    }
    for (Future<?> end : work) {
      await(end, seed);
    }
    try {
      checkAtRest(map);
    } catch (AssertionError e) {
      throw new AssertionError("seed " + seed, e);
    }
  }

  private static void await(Future<?> end, long seed) throws Exception {
    try {
      end.get(60, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      AssertionError hangs = new AssertionError("seed " + seed + ": still at work after a minute");
      Thread.getAllStackTraces()
          .forEach((thread, stack) -> {
            Throwable where = new Throwable(thread.getName() + ", " + thread.getState());
            where.setStackTrace(stack);
            hangs.addSuppressed(where);
          });
      throw hangs;
    }
  }

  private static void change(
      ConcurrentBPlusTreeMap<Integer, Integer> map, int kinds, SplittableRandom random, int keys) {
    int key = random.nextInt(keys);
    int kind = random.nextInt(KINDS + 3);
    switch ((kinds >> kind & 1) == 0 ? 0 : kind) {
      case 0 -> map.put(key, key);
      case 1, 2 -> map.remove(key);
      case 3 -> assertThat(isWhole(map.pollFirstEntry())).isTrue();
      case 4 -> assertThat(isWhole(map.pollLastEntry())).isTrue();
      case 5 -> map.subMap(key, key + random.nextInt(keys)).clear();
      case 6 -> {
        int last = -1;
        for (Iterator<Integer> rest = map.keySet().iterator(); rest.hasNext(); ) {
          int next = rest.next();
          assertThat(next).isGreaterThan(last);
          last = next;
          if (random.nextInt(4) == 0) {
            rest.remove();
          }
        }
      }
      case 7 -> {
        Integer higher = map.higherKey(key);
        Integer lower = map.lowerKey(key);
        assertThat(higher == null || higher > key).isTrue();
        assertThat(lower == null || lower < key).isTrue();
        assertThat(map.size()).isNotNegative();
      }
      case 8 -> map.clear();
      default -> map.put(key, key);
    }
  }

  private static boolean isWhole(Map.@Nullable Entry<Integer, Integer> entry) {
    return entry == null || Objects.equals(entry.getKey(), entry.getValue());
  }

  private static void checkAtRest(ConcurrentBPlusTreeMap<Integer, Integer> map) {
    BLinkInvariants.check(map.tree(), Fill.AT_LEAST_THE_MINIMUM);
    List<Integer> keys = new ArrayList<>(map.keySet());
    assertThat(keys).hasSize(map.size()).allMatch(key -> key.equals(map.get(key)));

    keys.forEach(map::remove);

    assertThat(map.tree().root().level).isZero();
    assertThat(map.isEmpty()).isTrue();
  }
}
