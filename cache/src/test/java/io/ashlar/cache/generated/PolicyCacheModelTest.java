package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.Internals;
import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the invariants that hold with every policy: each removal is reported, nothing is evicted
 * while there is free capacity, and the bound is never exceeded. A failure names its seed; {@code
 * -Dashlar.seed=N} runs that one alone.
 */
@Tag("generated")
class PolicyCacheModelTest {
  private static final int OPERATIONS = 600;
  private static final int SEEDS = Tier.select(8, 40, 2_000);

  private record Key(int id, int hashes) {
    @Override
    public int hashCode() {
      return id % hashes;
    }
  }

  private record Value(int serial, int weight) {}

  private static @Nullable PolicyFactory policy(String name) {
    return switch (name) {
      case "LFU" -> PolicyFactory.LFU;
      case "ARC" -> PolicyFactory.ARC;
      case "S3-FIFO" -> PolicyFactory.S3_FIFO;
      case "SIEVE" -> PolicyFactory.SIEVE;
      default -> null;
    };
  }

  @ParameterizedTest(name = "{0}: maximum {1}, weights up to {2}, {3} keys with {4} hashes")
  @CsvSource({
    "default, 1, 1, 5, 5",
    "default, 7, 1, 20, 20",
    "default, 40, 1, 60, 1",
    "default, 300, 1, 900, 900",
    "default, 0, 3, 10, 10",
    "default, 10, 4, 20, 7",
    "default, 30, 40, 20, 20",
    "default, 300, 12, 90, 90",
    "LFU, 7, 1, 20, 20",
    "LFU, 30, 8, 20, 20",
    "ARC, 7, 1, 20, 20",
    "ARC, 30, 8, 20, 20",
    "S3-FIFO, 7, 1, 20, 20",
    "S3-FIFO, 30, 8, 20, 20",
    "SIEVE, 7, 1, 20, 20",
    "SIEVE, 30, 8, 20, 20",
  })
  void isABoundedMap(String policy, long maximum, int heaviest, int keys, int hashes) {
    SeedRange.select(0, SEEDS)
        .forEach(seed -> run(seed, policy(policy), maximum, heaviest, keys, hashes));
  }

  private enum Step {
    @Weight(50)
    GET_IF_PRESENT,
    @Weight(15)
    LOAD,
    @Weight(25)
    PUT,
    @Weight(7)
    INVALIDATE,
    @Weight(2)
    SET_MAXIMUM,
    INVALIDATE_ALL
  }

  private static void run(
      long seed, @Nullable PolicyFactory policy, long maximum, int heaviest, int keys, int hashes) {
    Random random = new Random(seed);
    boolean weighted = heaviest > 1;
    Map<Key, Value> model = new HashMap<>();
    List<Value> evicted = new ArrayList<>();
    CacheBuilder<Key, Value> builder =
        Internals.seededBuilder(seed)
            .removalListener((Key key, Value value, RemovalCause cause) -> {
              if (cause == RemovalCause.SIZE) {
                evicted.add(value);
                model.remove(key, value);
              }
            });
    if (weighted) {
      builder.maximumWeight(maximum).weigher((Key key, Value value) -> value.weight);
    } else {
      builder.maximumSize(maximum);
    }
    if (policy != null) {
      builder.policy(policy);
    }
    Cache<Key, Value> cache = builder.build();

    long bound = maximum;
    for (int serial = 0; serial < OPERATIONS; serial++) {
      Key key = new Key(Math.min(random.nextInt(keys), random.nextInt(keys)), hashes);
      Value value = new Value(serial, weighted ? random.nextInt(heaviest + 1) : 1);
      Step operation = Choices.sample(random, Step.class);
      long before = weight(model);
      evicted.clear();
      switch (operation) {
        case GET_IF_PRESENT -> assertThat(cache.getIfPresent(key)).isSameAs(model.get(key));
        case LOAD -> {
          Value present = model.get(key);
          if (present == null) {
            model.put(key, value);
            assertThat(cache.get(key, k -> value)).isSameAs(value);
          } else {
            assertThat(cache.get(key, k -> value)).isSameAs(present);
          }
        }
        case PUT -> {
          Value old = model.put(key, value);
          before -= old == null ? 0 : old.weight;
          cache.put(key, value);
        }
        case INVALIDATE -> {
          cache.invalidate(key);
          model.remove(key);
        }
        case SET_MAXIMUM -> {
          bound = random.nextLong(2 * maximum + 2);
          cache.setMaximum(bound);
          assertThat(evicted.isEmpty()).isEqualTo(before <= bound);
          before += bound; // a newcomer's weight is not what they had to go for
        }
        case INVALIDATE_ALL -> {
          cache.invalidateAll();
          model.clear();
        }
      }

      Internals.verify(cache);
      assertThat(cache.size()).isEqualTo(model.size());
      assertThat(cache.weightedSize()).isEqualTo(weight(model));
      assertThat(weight(model)).isLessThanOrEqualTo(bound);
      if (!evicted.isEmpty() && value.weight <= bound) {
        assertThat(before + value.weight).as("evicted %s", evicted).isGreaterThan(bound);
        assertThat(evicted).allSatisfy(gone -> assertThat(gone.weight).isPositive());
      }
    }
    model.forEach((key, value) -> assertThat(cache.getIfPresent(key)).isSameAs(value));
  }

  private static long weight(Map<Key, Value> model) {
    return model.values().stream().mapToLong(Value::weight).sum();
  }
}
