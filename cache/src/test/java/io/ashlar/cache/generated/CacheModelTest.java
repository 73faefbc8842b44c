package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.CacheStats;
import io.ashlar.cache.Internals;
import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Random operations, compared with a model that is trivially right: a {@link LinkedHashMap} in
 * access order and a loop. After each operation: same result, same removals, same counts, sound
 * structure. A failure names its seed; {@code -Dashlar.seed=N} runs that one alone.
 */
@Tag("generated")
class CacheModelTest {
  private static final int OPERATIONS = 400;
  private static final int SEEDS = Tier.select(6, 100, 5_000);

  /** A key that collides with others as much as the option set wants. */
  private record Key(int id, int hashes) implements Comparable<Key> {
    @Override
    public int hashCode() {
      return id % hashes;
    }

    @Override
    public int compareTo(Key other) {
      return Integer.compare(id, other.id);
    }
  }

  private record Value(int serial, int weight) {}

  /** What a cache should do, written to be read rather than to be fast. */
  private static final class Model {
    final Map<Key, Value> entries = new LinkedHashMap<>(16, 0.75f, true);
    final List<String> removals = new ArrayList<>();
    long maximum;
    long hits;
    long misses;
    long puts;
    long loadSuccesses;
    long loadFailures;
    long evictions;
    long evictedWeight;

    Model(long maximum) {
      this.maximum = maximum;
    }

    Value get(Key key) {
      Value value = entries.get(key);
      if (value == null) {
        misses++;
      } else {
        hits++;
      }
      return value;
    }

    void put(Key key, Value value) {
      puts++;
      Value old = entries.remove(key);
      if (old != null && old != value) {
        removals.add(key + " " + old + " " + RemovalCause.REPLACED);
      }
      if (value.weight > maximum) {
        evict(key, value);
        return;
      }
      makeRoom(value.weight);
      entries.put(key, value);
    }

    void setMaximum(long newMaximum) {
      maximum = newMaximum;
      makeRoom(0);
    }

    void makeRoom(int weight) {
      Iterator<Map.Entry<Key, Value>> fromEldest = entries.entrySet().iterator();
      while (weight() + weight > maximum) {
        Map.Entry<Key, Value> victim = fromEldest.next();
        if (victim.getValue().weight > 0) {
          fromEldest.remove();
          evict(victim.getKey(), victim.getValue());
        }
      }
    }

    void evict(Key key, Value value) {
      evictions++;
      evictedWeight += value.weight;
      removals.add(key + " " + value + " " + RemovalCause.SIZE);
    }

    void invalidate(Key key) {
      Value old = entries.remove(key);
      if (old != null) {
        removals.add(key + " " + old + " " + RemovalCause.EXPLICIT);
      }
    }

    long weight() {
      return entries.values().stream().mapToLong(Value::weight).sum();
    }

    CacheStats stats() {
      return new CacheStats(
          hits, misses, puts, loadSuccesses, loadFailures, 0, evictions, evictedWeight);
    }
  }

  @ParameterizedTest(name = "maximum {0}, weights up to {1}, {2} keys with {3} hashes")
  @CsvSource({
    "0, 1, 5, 5",
    "1, 1, 5, 5",
    "2, 1, 5, 2",
    "7, 1, 20, 20",
    "40, 1, 60, 1",
    "100, 1, 300, 300",
    "0, 3, 10, 10",
    "10, 4, 20, 7",
    "30, 40, 20, 20",
    "100, 12, 60, 60",
  })
  void agreesWithTheModel(long maximum, int heaviest, int keys, int hashes) {
    SeedRange.select(0, SEEDS).forEach(seed -> run(seed, maximum, heaviest, keys, hashes));
  }

  private enum Step {
    @Weight(35)
    GET_IF_PRESENT,
    @Weight(20)
    LOAD,
    @Weight(5)
    FAIL_TO_LOAD,
    @Weight(25)
    PUT,
    @Weight(5)
    PUT_SAME_VALUE,
    @Weight(7)
    INVALIDATE,
    @Weight(2)
    SET_MAXIMUM,
    INVALIDATE_ALL
  }

  private static void run(long seed, long maximum, int heaviest, int keys, int hashes) {
    Random random = new Random(seed);
    List<String> removals = new ArrayList<>();
    boolean weighted = heaviest > 1;
    CacheBuilder<Key, Value> builder =
        Cache.builder()
            .policy(PolicyFactory.LRU)
            .ticker(() -> 0)
            .removalListener((Key key, Value value, RemovalCause cause) ->
                removals.add(key + " " + value + " " + cause));
    if (weighted) {
      builder.maximumWeight(maximum).weigher((Key key, Value value) -> value.weight);
    } else {
      builder.maximumSize(maximum);
    }
    Cache<Key, Value> cache = builder.build();
    Model model = new Model(maximum);

    for (int serial = 0; serial < OPERATIONS; serial++) {
      Key key = new Key(random.nextInt(keys), hashes);
      Value value = new Value(serial, weighted ? random.nextInt(heaviest + 1) : 1);
      switch (Choices.sample(random, Step.class)) {
        case GET_IF_PRESENT -> assertThat(cache.getIfPresent(key)).isSameAs(model.get(key));
        case LOAD -> load(cache, model, key, random.nextInt(10) == 0 ? null : value);
        case FAIL_TO_LOAD -> failToLoad(cache, model, key);
        case PUT -> {
          cache.put(key, value);
          model.put(key, value);
        }
        case PUT_SAME_VALUE -> {
          Value present = model.entries.containsKey(key) ? model.get(key) : null;
          if (present != null) {
            cache.getIfPresent(key);
            cache.put(key, present);
            model.put(key, present);
          }
        }
        case INVALIDATE -> {
          cache.invalidate(key);
          model.invalidate(key);
        }
        case SET_MAXIMUM -> {
          long newMaximum = random.nextLong(2 * maximum + 1);
          cache.setMaximum(newMaximum);
          model.setMaximum(newMaximum);
        }
        case INVALIDATE_ALL -> {
          int before = removals.size();
          cache.invalidateAll();
          List.copyOf(model.entries.keySet()).forEach(model::invalidate);
          // In no particular order.
          removals.subList(before, removals.size()).sort(null);
          model.removals.subList(before, model.removals.size()).sort(null);
        }
      }

      Internals.verify(cache);
      assertThat(removals).isEqualTo(model.removals);
      assertThat(cache.size()).isEqualTo(model.entries.size());
      assertThat(cache.weightedSize()).isEqualTo(model.weight());
      assertThat(cache.stats()).isEqualTo(model.stats());
      removals.clear();
      model.removals.clear();
    }
    model.entries.keySet().stream()
        .toList()
        .forEach(key -> assertThat(cache.getIfPresent(key)).isSameAs(model.get(key)));
  }

  private static void load(Cache<Key, Value> cache, Model model, Key key, Value loaded) {
    Value expected = model.get(key);
    if (expected == null) {
      expected = loaded;
      model.loadSuccesses++;
      if (loaded != null) {
        model.put(key, loaded);
      }
    }
    assertThat(cache.get(key, k -> loaded)).isSameAs(expected);
  }

  private static void failToLoad(Cache<Key, Value> cache, Model model, Key key) {
    Value expected = model.get(key);
    CacheLoader<Key, Value> loader =
        k -> {
          throw new IllegalStateException("down");
        };
    if (expected == null) {
      model.loadFailures++;
      assertThatThrownBy(() -> cache.get(key, loader)).isInstanceOf(IllegalStateException.class);
    } else {
      assertThat(cache.get(key, loader)).isSameAs(expected);
    }
  }

  /** The instrument itself must notice: a model with another bound has to disagree. */
  @Test
  void modelDetectsAWrongBound() {
    Model model = new Model(1);
    model.put(new Key(1, 1), new Value(1, 1));
    model.put(new Key(2, 1), new Value(2, 1));

    assertThat(model.removals).hasSize(1);
    assertThat(model.entries).hasSize(1);
  }
}
