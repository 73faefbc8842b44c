package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.RemovalCause;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The same random history for this cache and for Caffeine, under one clock: the same results, the
 * same contents after each step, and in the end the same removals with the same causes.
 *
 * <p>The test avoids size evictions, because the two caches choose different victims. Time advances
 * by at least two seconds, because Caffeine does not record timestamps that are within a second of
 * the previous one. A failure names its seed; {@code -Dashlar.seed=N} runs that one alone. This
 * test fails if {@code putIfAbsent} only peeks at the value it finds.
 */
@Tag("generated")
class CaffeineDifferentialTest {
  private static final int OPERATIONS = 400;
  private static final int SEEDS = Tier.select(20, 100, 5_000);
  private static final int KEYS = 6;
  private static final Duration LIFE = Duration.ofSeconds(60);
  private static final Duration IDLE = Duration.ofSeconds(20);

  private record Value(int serial, Duration lifetime) {}

  private final long[] nanos = new long[1];

  @ParameterizedTest
  @ValueSource(strings = {"for ever", "write", "access", "write and access", "each"})
  void givesTheSameResultsAndCauses(String rule) {
    SeedRange.select(0, SEEDS).forEach(seed -> run(seed, rule));
  }

  private void run(long seed, String rule) {
    Random random = new Random(seed);
    nanos[0] = random.nextLong();
    Map<Integer, List<String>> ourRemovals = new HashMap<>();
    Map<Integer, List<String>> theirRemovals = new HashMap<>();
    Cache<Integer, Value> ours = ours(rule, ourRemovals);
    com.github.benmanes.caffeine.cache.Cache<Integer, Value> theirs = theirs(rule, theirRemovals);
    Map<Integer, Value> contents = Map.of();

    for (int serial = 0; serial < OPERATIONS; serial++) {
      int key = random.nextInt(KEYS);
      Step operation = Choices.sample(random, Step.class);
      Value value = new Value(serial, Duration.ofSeconds(2L * random.nextInt(40)));
      Value known = random.nextInt(4) == 0 ? value : contents.getOrDefault(key, value);
      String step = "step %d, %s of %d".formatted(serial, operation, key);

      assertThat(apply(ours.asMap(), operation, key, value, known))
          .as(step)
          .isEqualTo(apply(theirs.asMap(), operation, key, value, known));
      contents = new HashMap<>(ours.asMap());
      assertThat(contents).as(step).isEqualTo(new HashMap<>(theirs.asMap()));
      if (operation == Step.CONTAINS_KEY_THEN_WAIT) {
        nanos[0] += 2_000_000_000L * (1 + random.nextInt(8));
      }
    }
    nanos[0] += Duration.ofDays(300).toNanos();
    assertThat(ours.size()).isEqualTo(rule.equals("for ever") ? theirs.estimatedSize() : 0);
    theirs.cleanUp();
    // In any order: Caffeine tells of a value that is out of date when it is put before it tells of
    // the one that was replaced by it.
    for (int key = 0; key < KEYS; key++) {
      assertThat(ourRemovals.getOrDefault(key, List.of()))
          .as("removals of %d", key)
          .containsExactlyInAnyOrderElementsOf(theirRemovals.getOrDefault(key, List.of()));
    }
  }

  private enum Step {
    @Weight(2)
    GET,
    @Weight(2)
    PUT,
    PUT_IF_ABSENT,
    REPLACE,
    REPLACE_IF_EQUAL,
    REMOVE,
    REMOVE_IF_EQUAL,
    COMPUTE_IF_ABSENT,
    COMPUTE_NULL_IF_ABSENT,
    COMPUTE_IF_PRESENT,
    COMPUTE,
    MERGE,
    CONTAINS_VALUE,
    CLEAR_SOMETIMES,
    @Weight(4)
    CONTAINS_KEY_THEN_WAIT
  }

  private static @Nullable Object apply(
      ConcurrentMap<Integer, Value> map, Step operation, int key, Value value, Value known) {
    return switch (operation) {
      case GET -> map.get(key);
      case PUT -> map.put(key, value);
      case PUT_IF_ABSENT -> map.putIfAbsent(key, value);
      case REPLACE -> map.replace(key, value);
      case REPLACE_IF_EQUAL -> map.replace(key, known, value);
      case REMOVE -> map.remove(key);
      case REMOVE_IF_EQUAL -> map.remove(key, known);
      case COMPUTE_IF_ABSENT -> map.computeIfAbsent(key, k -> value);
      case COMPUTE_NULL_IF_ABSENT -> map.computeIfAbsent(key, k -> null);
      case COMPUTE_IF_PRESENT -> map.computeIfPresent(key, (k, present) -> value);
      case COMPUTE -> map.compute(key, (k, present) -> present == null ? value : null);
      case MERGE -> map.merge(key, value, (present, given) -> given);
      case CONTAINS_VALUE -> map.containsValue(known);
      case CLEAR_SOMETIMES -> {
        if (value.serial % 10 == 0) {
          map.clear();
        }
        yield null;
      }
      case CONTAINS_KEY_THEN_WAIT -> map.containsKey(key);
    };
  }

  private Cache<Integer, Value> ours(String rule, Map<Integer, List<String>> removals) {
    CacheBuilder<Integer, Value> builder =
        Cache.builder()
            .maximumSize(1_000)
            .ticker(() -> nanos[0])
            .removalListener((Integer key, Value value, RemovalCause cause) ->
                note(removals, key, value, cause));
    if (rule.startsWith("write")) {
      builder.expireAfterWrite(LIFE);
    }
    if (rule.endsWith("access")) {
      builder.expireAfterAccess(IDLE);
    }
    if (rule.equals("each")) {
      builder.timeToLive((Integer key, Value value) -> value.lifetime);
    }
    return builder.build();
  }

  private com.github.benmanes.caffeine.cache.Cache<Integer, Value> theirs(
      String rule, Map<Integer, List<String>> removals) {
    Caffeine<Integer, Value> builder =
        Caffeine.newBuilder()
            .maximumSize(1_000)
            .ticker(() -> nanos[0])
            .executor(Runnable::run)
            .removalListener(
                (Integer key, Value value, com.github.benmanes.caffeine.cache.RemovalCause cause) ->
                    note(removals, key, value, cause));
    if (rule.startsWith("write")) {
      builder.expireAfterWrite(LIFE);
    }
    if (rule.endsWith("access")) {
      builder.expireAfterAccess(IDLE);
    }
    if (rule.equals("each")) {
      builder.expireAfter(Expiry.writing((Integer key, Value value) -> value.lifetime));
    }
    return builder.build();
  }

  private static void note(
      Map<Integer, List<String>> removals, Integer key, Value value, Object cause) {
    removals.computeIfAbsent(key, k -> new ArrayList<>()).add(value.serial + " " + cause);
  }
}
