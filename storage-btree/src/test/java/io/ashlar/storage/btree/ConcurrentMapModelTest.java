package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BLinkInvariants.Fill;
import io.ashlar.testkit.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever one thread does, a {@link ConcurrentBPlusTreeMap} behaves as a {@link TreeMap} does. */
class ConcurrentMapModelTest {
  private static final int SEEDS = Tier.select(20, 100, 2_000);
  private static final int STEPS = 300;
  private static final long FIRST_SEED = Long.getLong("ashlar.btree.seed", 1);

  @ParameterizedTest(name = "order {0}")
  @ValueSource(ints = {3, 4, 5, 7, 64})
  void agreesWithATreeMapAfterAnyChanges(int order) {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      ConcurrentBPlusTreeMap<Integer, Integer> map =
          new ConcurrentBPlusTreeMap<>(null, order, Math.max(2, order - 1));
      NavigableMap<Integer, Integer> model = new TreeMap<>();
      int keys = 10 + random.nextInt(400);
      List<String> history = new ArrayList<>();
      try {
        for (int step = 0; step < STEPS; step++) {
          change(map, model, random, keys, history);
          BLinkInvariants.check(map.tree(), Fill.AT_LEAST_THE_MINIMUM);
          assertSameResults(map, model, random.nextInt(-1, keys + 1));
        }
        assertSameViews(map, model, random, keys);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ", order " + order + ": " + history, e);
      }
    }
  }

  private static void change(
      NavigableMap<Integer, Integer> map,
      NavigableMap<Integer, Integer> model,
      SplittableRandom random,
      int keys,
      List<String> history) {
    int key = random.nextInt(keys);
    int value = random.nextInt(5);
    // Long runs of one kind make the tree grow and shrink by levels.
    boolean growing = history.size() / 100 % 2 == 0;
    int kind = random.nextInt(100);
    if (kind < (growing ? 70 : 20)) {
      history.add("put " + key);
      assertThat(map.put(key, value)).isEqualTo(model.put(key, value));
    } else if (kind < 90) {
      history.add("remove " + key);
      assertThat(map.remove(key)).isEqualTo(model.remove(key));
    } else if (kind < 92) {
      history.add("putIfAbsent " + key);
      assertThat(map.putIfAbsent(key, value)).isEqualTo(model.putIfAbsent(key, value));
    } else if (kind < 94) {
      history.add("merge " + key);
      assertThat(map.merge(key, value, (a, b) -> a < 3 ? a + b : null))
          .isEqualTo(model.merge(key, value, (a, b) -> a < 3 ? a + b : null));
    } else if (kind < 95) {
      history.add("replace " + key);
      assertThat(map.replace(key, value, value + 1))
          .isEqualTo(model.replace(key, value, value + 1));
    } else if (kind < 96) {
      history.add("remove " + key + "=" + value);
      assertThat(map.remove(key, value)).isEqualTo(model.remove(key, value));
    } else if (kind < 97) {
      history.add("pollFirst");
      assertThat(map.pollFirstEntry()).isEqualTo(model.pollFirstEntry());
    } else if (kind < 98) {
      history.add("pollLast");
      assertThat(map.pollLastEntry()).isEqualTo(model.pollLastEntry());
    } else {
      int end = key + random.nextInt(keys);
      history.add("clear " + key + " to " + end);
      map.subMap(key, false, end, true).clear();
      model.subMap(key, false, end, true).clear();
    }
  }

  private static void assertSameResults(
      NavigableMap<Integer, Integer> map, NavigableMap<Integer, Integer> model, int key) {
    assertThat(map.get(key)).isEqualTo(model.get(key));
    assertThat(map.lowerEntry(key)).isEqualTo(model.lowerEntry(key));
    assertThat(map.floorEntry(key)).isEqualTo(model.floorEntry(key));
    assertThat(map.ceilingEntry(key)).isEqualTo(model.ceilingEntry(key));
    assertThat(map.higherEntry(key)).isEqualTo(model.higherEntry(key));
    assertThat(map.firstEntry()).isEqualTo(model.firstEntry());
    assertThat(map.lastEntry()).isEqualTo(model.lastEntry());
  }

  private static void assertSameViews(
      NavigableMap<Integer, Integer> map,
      NavigableMap<Integer, Integer> model,
      SplittableRandom random,
      int keys) {
    int from = random.nextInt(keys);
    int to = from + random.nextInt(keys);
    assertThat(entries(map)).isEqualTo(entries(model));
    assertThat(entries(map.descendingMap())).isEqualTo(entries(model.descendingMap()));
    NavigableMap<Integer, Integer> view = map.subMap(from, true, to, false);
    NavigableMap<Integer, Integer> viewOfModel = model.subMap(from, true, to, false);
    assertThat(entries(view)).isEqualTo(entries(viewOfModel));
    assertThat(entries(view.descendingMap())).isEqualTo(entries(viewOfModel.descendingMap()));
    assertThat(view).hasSize(viewOfModel.size());
    assertThat(view.keySet().stream().parallel().mapToLong(i -> i).sum())
        .isEqualTo(viewOfModel.keySet().stream().mapToLong(i -> i).sum());
  }

  private static List<Map.Entry<Integer, Integer>> entries(Map<Integer, Integer> map) {
    return new ArrayList<>(map.entrySet());
  }
}
