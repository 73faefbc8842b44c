package io.ashlar.storage.btree.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.map.BPlusTreeMap;
import io.ashlar.storage.btree.map.BPlusTreeMapBuilder;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Random operations, compared with a {@link TreeMap}: the same result, and after each step a sound
 * tree.
 */
@Tag("generated")
class BPlusTreeMapModelTest {
  private static final int SEEDS = Tier.select(100, 200, 5_000);
  private static final int OPERATIONS = 200;

  /** Every order with and without heads; the other two properties change with the seed. */
  @ParameterizedTest(name = "order {0}, heads {1}")
  @CsvSource({
    "3, true", "4, true", "5, true", "7, true", "64, true", "256, true",
    "3, false", "4, false", "5, false", "7, false", "64, false", "256, false"
  })
  void agreesWithTreeMapAndKeepsItsInvariants(int order, boolean prefixes) {
    SeedRange.select(0, SEEDS).forEach(seed -> new Run(order, prefixes, seed).execute());
  }

  /** One history of operations on both maps. */
  private static final class Run {
    private final String name;
    private final Random random;
    private final BPlusTreeMap<String, Integer> map;
    private final NavigableMap<String, Integer> model;
    private final int keys;

    Run(int order, boolean prefixes, long seed) {
      name = "order " + order + ", heads " + prefixes + ", seed " + seed;
      random = new Random(seed);
      BPlusTreeMapBuilder builder =
          BPlusTreeMap.builder().order(order).leafCapacity(Math.min(order - 1, 8));
      if (!prefixes) {
        builder.compact();
      }
      if (seed % 2 == 0) {
        builder.splitInTheMiddle();
      }
      if (seed % 4 < 2) {
        builder.shareBeforeSplitting();
      }
      boolean reversed = seed % 8 == 7;
      Comparator<String> comparator = reversed ? Comparator.reverseOrder() : null;
      map = reversed ? builder.build(comparator) : builder.build();
      model = new TreeMap<>(comparator);
      keys = 8 << random.nextInt(5);
    }

    void execute() {
      int step = 0;
      try {
        load();
        for (; step < OPERATIONS; step++) {
          operate(Choices.sample(random, Operation.class), key(), key());
          map.verify();
          assertThat(map.size()).isEqualTo(model.size());
        }
        assertThat(new ArrayList<>(map.entrySet())).isEqualTo(new ArrayList<>(model.entrySet()));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError(name + ", step " + step + ": " + e.getMessage(), e);
      }
    }

    /** Keys with equal heads, keys that are prefixes of others, and keys that differ at once. */
    private String key() {
      int number = random.nextInt(keys);
      return number % 3 == 0 ? "key" + "!".repeat(number / 3) : Integer.toString(number);
    }

    private void load() {
      if (random.nextInt(4) == 0) {
        for (int i = 0; i < keys; i++) {
          model.put(key(), -i);
        }
        map.bulkLoad(model.entrySet(), 0.5 + random.nextInt(6) / 10.0);
        map.verify();
      }
    }

    private void operate(Operation operation, String key, String other) {
      switch (operation) {
        case PUT -> {
          int value = random.nextInt(100);
          assertThat(map.put(key, value)).isEqualTo(model.put(key, value));
        }
        case REMOVE -> assertThat(map.remove(key)).isEqualTo(model.remove(key));
        case GET_AND_RANK -> {
          assertThat(map.get(key)).isEqualTo(model.get(key));
          assertThat(map.rank(key)).isEqualTo(model.headMap(key).size());
        }
        case FIND_NEIGHBORS -> {
          assertThat(map.lowerEntry(key)).isEqualTo(model.lowerEntry(key));
          assertThat(map.floorEntry(key)).isEqualTo(model.floorEntry(key));
          assertThat(map.ceilingEntry(key)).isEqualTo(model.ceilingEntry(key));
          assertThat(map.higherEntry(key)).isEqualTo(model.higherEntry(key));
        }
        case POLL_BOTH_ENDS -> {
          assertThat(map.pollFirstEntry()).isEqualTo(model.pollFirstEntry());
          assertThat(map.pollLastEntry()).isEqualTo(model.pollLastEntry());
        }
        case DELETE_RANGE, THIN_RANGE, SCAN_RANGE_BACKWARD -> {
          if (model.comparator() == null ? key.compareTo(other) <= 0 : key.compareTo(other) >= 0) {
            operateOnRange(operation, key, other);
          }
        }
      }
    }

    private void operateOnRange(Operation operation, String from, String to) {
      NavigableMap<String, Integer> expected = model.subMap(from, true, to, false);
      int count = expected.size();
      assertThat(map.countRange(from, to)).isEqualTo(count);
      if (operation == Operation.DELETE_RANGE) {
        expected.clear();
        assertThat(map.deleteRange(from, to)).isEqualTo(count);
      } else if (operation == Operation.THIN_RANGE) {
        thin(expected.entrySet().iterator());
        thin(map.subMap(from, true, to, false).entrySet().iterator());
      } else {
        List<String> descending =
            new ArrayList<>(map.subMap(from, true, to, false).descendingMap().keySet());
        assertThat(descending).isEqualTo(new ArrayList<>(expected.descendingMap().keySet()));
      }
    }

    /** Removes every other entry and changes those between. */
    private static void thin(Iterator<Map.Entry<String, Integer>> entries) {
      for (int i = 0; entries.hasNext(); i++) {
        Map.Entry<String, Integer> entry = entries.next();
        if (i % 2 == 0) {
          entries.remove();
        } else {
          entry.setValue(i);
        }
      }
    }
  }

  private enum Operation {
    @Weight(45)
    PUT,
    @Weight(30)
    REMOVE,
    @Weight(5)
    GET_AND_RANK,
    @Weight(5)
    FIND_NEIGHBORS,
    @Weight(2)
    POLL_BOTH_ENDS,
    @Weight(3)
    DELETE_RANGE,
    @Weight(5)
    THIN_RANGE,
    @Weight(5)
    SCAN_RANGE_BACKWARD
  }
}
