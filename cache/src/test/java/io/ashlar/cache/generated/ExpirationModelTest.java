package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.Internals;
import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Random operations and random time, compared with a map of values and their expiration times. A
 * failure names its seed; {@code -Dashlar.seed=N} runs that one alone.
 */
@Tag("generated")
class ExpirationModelTest {
  private static final int OPERATIONS = 500;
  private static final int SEEDS = Tier.select(8, 40, 2_000);
  private static final long LIFE = 10_000_000_000L;
  private static final long IDLE = 3_000_000_000L;

  /** So far that it does not wrap, wherever the clock begins. */
  private static final long FOREVER = 1L << 61;

  private record Value(int serial, int weight, long lifetime) {}

  private static final class Dated {
    final Value value;
    final long latest;
    final long idle;
    long end;
    boolean isOwn;

    Dated(Value value, long now, long lifetime, long idle) {
      this.value = value;
      this.latest = now + lifetime;
      this.idle = idle;
      this.end = now + Math.min(lifetime, idle);
    }

    /** A use may be overlooked if it would add less than a thousandth. */
    void use(long now) {
      long prolonged = Math.min(latest - now, idle) + now;
      if (idle < FOREVER && prolonged - end > idle / 1024) {
        end = prolonged;
      }
    }
  }

  private static @Nullable PolicyFactory policy(String name) {
    return switch (name) {
      case "LRU" -> PolicyFactory.LRU;
      case "ARC" -> PolicyFactory.ARC;
      default -> null;
    };
  }

  @ParameterizedTest(name = "{0}, {1}, maximum {2}, weights up to {3}, {4} keys")
  @CsvSource({
    "default, write, 7, 1, 20",
    "default, write, 300, 1, 100",
    "default, write, 30, 8, 20",
    "default, access, 7, 1, 20",
    "default, access, 30, 8, 20",
    "default, each, 7, 1, 20",
    "default, each, 300, 1, 100",
    "default, each, 30, 8, 20",
    "default, both, 7, 1, 20",
    "default, both, 300, 1, 100",
    "default, both, 30, 8, 20",
    "default, each or unused, 7, 1, 20",
    "default, each or unused, 300, 1, 100",
    "default, each or unused, 30, 8, 20",
    "LRU, write, 7, 1, 20",
    "LRU, both, 30, 8, 20",
    "LRU, access, 30, 8, 20",
    "LRU, each, 30, 8, 20",
    "ARC, access, 7, 1, 20",
    "ARC, each, 30, 8, 20",
  })
  void behavesLikeABoundedMapWithExpiration(
      String policy, String rule, long maximum, int heaviest, int keys) {
    SeedRange.select(0, SEEDS)
        .forEach(seed -> run(seed, policy(policy), rule, maximum, heaviest, keys));
  }

  private enum Step {
    @Weight(30)
    GET_IF_PRESENT,
    @Weight(15)
    LOAD,
    @Weight(25)
    PUT,
    @Weight(8)
    PUT_WITH_TIME_TO_LIVE,
    @Weight(15)
    UPDATE,
    @Weight(8)
    INVALIDATE,
    INVALIDATE_ALL,
    SET_MAXIMUM,
    @Weight(20)
    ADVANCE_TIME
  }

  private static void run(
      long seed,
      @Nullable PolicyFactory policy,
      String rule,
      long maximum,
      int heaviest,
      int keys) {
    Random random = new Random(seed);
    long[] now = {random.nextLong()};
    boolean weighted = heaviest > 1;
    Map<Integer, Dated> model = new HashMap<>();
    Set<Value> told = new HashSet<>();
    CacheBuilder<Integer, Value> builder =
        Internals.seededBuilder(seed)
            .ticker(() -> now[0])
            .removalListener((Integer key, Value value, RemovalCause cause) -> {
              assertThat(told.add(value)).as("%s told twice", value).isTrue();
              Dated dated = model.get(key);
              if (cause == RemovalCause.SIZE) {
                assertThat(model.remove(key).value).isSameAs(value);
              } else if (cause == RemovalCause.EXPIRED && dated != null && dated.value == value) {
                assertThat(dated.end - now[0]).isLessThanOrEqualTo(0);
                model.remove(key);
              }
            });
    if (weighted) {
      builder.maximumWeight(maximum).weigher((Integer key, Value value) -> value.weight);
    } else {
      builder.maximumSize(maximum);
    }
    if (policy != null) {
      builder.policy(policy);
    }
    boolean each = rule.startsWith("each");
    boolean limited = !rule.equals("access");
    boolean idles = !rule.equals("write") && !rule.equals("each");
    if (each) {
      builder.timeToLive((Integer key, Value value) -> Duration.ofNanos(value.lifetime));
    } else if (limited) {
      builder.expireAfterWrite(Duration.ofNanos(LIFE));
    }
    if (idles) {
      builder.expireAfterAccess(Duration.ofNanos(IDLE));
    }
    long idle = idles ? IDLE : FOREVER;
    Cache<Integer, Value> cache = builder.build();

    for (int serial = 0; serial < OPERATIONS; serial++) {
      int key = Math.min(random.nextInt(keys), random.nextInt(keys));
      long lifetime =
          each ? random.nextLong(1L << random.nextInt(1, 42)) : limited ? LIFE : FOREVER;
      Value value = new Value(serial, weighted ? random.nextInt(heaviest + 1) : 1, lifetime);
      Dated present = model.get(key);
      if (present != null && present.end - now[0] <= 0) {
        present = null;
      }
      assertThat(cache.expiresIn(key))
          .isEqualTo(
              Optional.ofNullable(present).map(dated -> Duration.ofNanos(dated.end - now[0])));
      switch (Choices.sample(random, Step.class)) {
        case GET_IF_PRESENT -> {
          assertThat(cache.getIfPresent(key)).isSameAs(present == null ? null : present.value);
          use(present, now[0]);
        }
        case LOAD -> {
          if (present == null) {
            model.put(key, new Dated(value, now[0], lifetime, idle));
          }
          Value expected = present == null ? value : present.value;
          assertThat(cache.get(key, k -> value)).isSameAs(expected);
          use(present, now[0]);
        }
        case PUT -> {
          model.put(key, new Dated(value, now[0], lifetime, idle));
          cache.put(key, value);
        }
        case PUT_WITH_TIME_TO_LIVE -> {
          Duration own = Duration.ofNanos(1 + random.nextLong(1L << random.nextInt(1, 42)));
          if (limited) {
            model.put(key, new Dated(value, now[0], own.toNanos(), idle));
            model.get(key).isOwn = true;
            cache.put(key, value, own);
          } else {
            assertThatIllegalStateException().isThrownBy(() -> cache.put(key, value, own));
          }
        }
        case UPDATE -> {
          if (present != null) {
            long left = present.isOwn ? present.latest - now[0] : lifetime;
            model.put(key, new Dated(value, now[0], left, idle));
            model.get(key).isOwn = present.isOwn;
            update(cache.asMap(), key, present.value, value, random);
          }
        }
        case INVALIDATE -> {
          model.remove(key);
          cache.invalidate(key);
        }
        case INVALIDATE_ALL -> {
          model.clear();
          cache.invalidateAll();
        }
        case SET_MAXIMUM -> cache.setMaximum(random.nextLong(2 * maximum));
        case ADVANCE_TIME -> now[0] += random.nextLong(1L << random.nextInt(1, 36));
      }

      Internals.verify(cache);
      if (random.nextInt(3) == 0) {
        // This comes before size(), which would remove the expired entries.
        Map<Integer, Value> live = new HashMap<>();
        model.forEach((held, dated) -> {
          if (dated.end - now[0] > 0) {
            live.put(held, dated.value);
          }
        });
        Map<Integer, Value> map = cache.asMap();
        switch (serial % 3) {
          case 0 ->
              assertThat(iterate(map.keySet())).containsExactlyInAnyOrderElementsOf(live.keySet());
          case 1 ->
              assertThat(iterate(map.values())).containsExactlyInAnyOrderElementsOf(live.values());
          default ->
              assertThat(iterate(map.entrySet()))
                  .containsExactlyInAnyOrderElementsOf(live.entrySet());
        }
      }
      if (random.nextInt(5) == 0) {
        long size = cache.size();
        assertThat(model.values()).allSatisfy(d -> assertThat(d.end - now[0]).isPositive());
        assertThat(size).isEqualTo(model.size());
        assertThat(cache.weightedSize()).isLessThanOrEqualTo(cache.maximum());
      }
    }
    now[0] += 1L << 50;
    assertThat(cache.size()).isZero();
    assertThat(model).isEmpty();
  }

  /** Changes the value of a present key in one of the ways that keep an own lifetime. */
  private static void update(
      Map<Integer, Value> map, int key, Value old, Value next, Random random) {
    switch (random.nextInt(6)) {
      case 0 -> map.compute(key, (_, _) -> next);
      case 1 -> map.computeIfPresent(key, (_, _) -> next);
      case 2 -> map.merge(key, next, (_, given) -> given);
      case 3 -> map.replace(key, next);
      case 4 -> map.replace(key, old, next);
      default -> map.replace(key, new Value(old.serial, old.weight, old.lifetime), next);
    }
  }

  /** Copies a view without asking for its size. */
  private static <T> List<T> iterate(Iterable<T> view) {
    List<T> elements = new ArrayList<>();
    view.iterator().forEachRemaining(elements::add);
    return elements;
  }

  private static void use(@Nullable Dated dated, long now) {
    if (dated != null) {
      dated.use(now);
    }
  }
}
