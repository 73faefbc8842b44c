package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.testkit.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * Random operations that overlap, compared with a model of values, loads and owners. One thread
 * plays the whole schedule: loads stay in flight until a later step ends them, and a remapping
 * function runs further steps before it returns. Each seed draws its own options.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OverlapModelTest {
  private static final int SEEDS = Tier.select(60, 600, 100_000);
  private static final int STEPS = 300;
  private static final int KEYS = 5;
  private static final long TICK = 1L << 22;
  private static final long STALE_AFTER = 4 * TICK;
  private static final long LIFETIME = 9 * TICK;

  /** The situations that the seeds together must reach. */
  private enum Situation {
    WRITE_DISCARDS_LOAD,
    MISS_JOINS_LOAD,
    MISS_REPLACES_REFRESH,
    LOAD_FAILS,
    REFRESH_ENDS_WHILE_OWNED,
    SWEEP_DURING_LOAD,
    WRITE_OF_OWNED_KEY,
    FUNCTION_THROWS,
    OWNED_VALUE_EXPIRES,
    EVICTION_WHILE_OWNED
  }

  private record Stored(int value, long writtenAt) {}

  /** A load or a refresh that the cache has started. */
  private static final class Load {
    final int key;
    final boolean isRefresh;
    final CompletableFuture<Integer> stage = new CompletableFuture<>();
    final List<CompletableFuture<Integer>> callers = new ArrayList<>();

    Load(int key, boolean isRefresh) {
      this.key = key;
      this.isRefresh = isRefresh;
    }
  }

  private final Set<Situation> reached = EnumSet.noneOf(Situation.class);

  @Test
  void agreesWithTheModel() {
    Logger log = (Logger) LoggerFactory.getLogger(Cache.class);
    Level level = log.getLevel();
    log.setLevel(Level.OFF); // failed refreshes are expected
    try {
      Seeds.forEach(SEEDS, seed -> new Run(seed).play());
    } finally {
      log.setLevel(level);
    }

    assertThat(reached).containsExactly(Situation.values());
  }

  private final class Run {
    private final Random random;
    private final BoundedCache<Integer, Integer> cache;
    private final ConcurrentMap<Integer, Integer> map;
    private final Map<Integer, Stored> values = new HashMap<>();
    private final Map<Integer, Load> registered = new HashMap<>();
    private final List<Load> inFlight = new ArrayList<>();
    private final Set<Integer> owned = new HashSet<>();

    /** The results of refreshes that have ended while their keys were owned. */
    private final Map<Integer, Runnable> deferred = new HashMap<>();

    private final List<Integer> evicted = new ArrayList<>();
    private final Set<Integer> reported = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private long now;
    private int lastValue;

    Run(long seed) {
      random = new Random(new SplittableRandom(seed).nextLong());
      CacheBuilder<Integer, Integer> builder =
          Cache.builder()
              .seed(seed)
              .ticker(() -> now)
              .expireAfterWrite(Duration.ofNanos(LIFETIME))
              .refreshAfterWrite(Duration.ofNanos(STALE_AFTER))
              .removalListener(this::onRemoval);
      if (random.nextBoolean()) {
        builder.maximumSize(random.nextInt(KEYS + 2));
      } else {
        builder
            .maximumWeight(random.nextInt(3 * KEYS))
            .weigher((Integer key, Integer value) -> value % 4);
      }
      if (random.nextBoolean()) {
        List<PolicyFactory> policies =
            List.of(
                PolicyFactory.LRU,
                PolicyFactory.LFU,
                PolicyFactory.ARC,
                PolicyFactory.SIEVE,
                PolicyFactory.S3_FIFO);
        builder.policy(policies.get(random.nextInt(policies.size())));
      }
      if (random.nextBoolean()) {
        builder.weakKeys(); // small Integers are never collected, and equal ones are identical
      }
      cache = (BoundedCache<Integer, Integer>) builder.<Integer, Integer>build();
      map = cache.asMap();
    }

    /** The cache would only log a failed assertion of its listener. */
    private void onRemoval(Integer key, Integer value, RemovalCause cause) {
      if (!reported.add(value) || owned.contains(key)) {
        violations.add(key + "=" + value + " " + cause + ", reported twice or while owned");
      }
      if (cause == RemovalCause.SIZE) {
        evicted.add(value);
        reachedIf(!owned.isEmpty(), Situation.EVICTION_WHILE_OWNED);
      }
    }

    void play() {
      for (int i = 0; i < STEPS; i++) {
        step();
      }
      while (!inFlight.isEmpty()) {
        endLoad();
      }
      assertThat(cache.loadsInFlight()).isZero();
    }

    private void step() {
      int key = random.nextInt(KEYS);
      switch (random.nextInt(16)) {
        case 0, 1 -> now += TICK * random.nextInt(6);
        case 2, 3, 4, 5 -> request(key);
        case 6, 7, 8 -> endLoad();
        case 9, 10 -> write(key);
        case 11, 12, 13 -> remap(key);
        case 14 -> sweep(key);
        default -> assertThat(cache.weightedSize()).isLessThanOrEqualTo(cache.maximum());
      }
      values.values().removeIf(stored -> evicted.contains(stored.value));
      evicted.clear();
      cache.verify();
      assertThat(violations).isEmpty();
      for (int each = 0; each < KEYS; each++) {
        assertThat(cache.peek(each)).as("key %d", each).isEqualTo(live(each));
      }
    }

    private @Nullable Integer live(int key) {
      Stored stored = values.get(key);
      return stored == null || now - stored.writtenAt >= LIFETIME ? null : stored.value;
    }

    /** Changes the model as every write does. */
    private void store(int key, @Nullable Integer value) {
      registered.remove(key);
      deferred.remove(key);
      values.compute(key, (same, old) -> value == null ? null : new Stored(value, now));
    }

    private void request(int key) {
      Integer present = live(key);
      if (present == null && owned.contains(key)) {
        return;
      }
      Load known = registered.get(key);
      boolean joins = present == null && known != null && !known.isRefresh;
      boolean starts =
          present == null
              ? !joins
              : known == null && now - values.get(key).writtenAt >= STALE_AFTER;
      Load load = joins ? known : new Load(key, present != null);
      List<Load> started = new ArrayList<>();
      Function<Object, CompletableFuture<Integer>> loader =
          any -> {
            started.add(load);
            return load.stage;
          };
      CompletableFuture<Integer> caller =
          random.nextBoolean()
              ? cache.async().get(key, loader::apply)
              : cache
                  .async()
                  .getAll(
                      List.of(key),
                      keys ->
                          loader
                              .apply(keys)
                              .thenApply(value -> Collections.singletonMap(key, value)))
                  .thenApply(found -> found.get(key));

      assertThat(started).hasSize(starts ? 1 : 0);
      reachedIf(joins, Situation.MISS_JOINS_LOAD);
      reachedIf(starts && known != null, Situation.MISS_REPLACES_REFRESH);
      if (starts) {
        registered.put(key, load);
        inFlight.add(load);
      }
      if (present == null) {
        assertThat(caller).isNotDone();
        load.callers.add(caller);
      } else {
        assertThat(caller).isCompletedWithValue(present);
      }
    }

    private void endLoad() {
      if (inFlight.isEmpty()) {
        return;
      }
      Load load = inFlight.remove(random.nextInt(inFlight.size()));
      boolean fails = random.nextInt(6) == 0;
      Integer value = random.nextInt(6) == 0 ? null : ++lastValue;
      Runnable effect = fails ? () -> registered.remove(load.key) : () -> store(load.key, value);
      if (load.equals(registered.get(load.key))) {
        if (owned.contains(load.key)) {
          reached.add(Situation.REFRESH_ENDS_WHILE_OWNED);
          deferred.put(load.key, effect);
        } else {
          effect.run();
        }
      }
      if (fails) {
        reached.add(Situation.LOAD_FAILS);
        load.stage.completeExceptionally(new IOException("down"));
        load.callers.forEach(caller -> assertThat(caller).isCompletedExceptionally());
      } else {
        load.stage.complete(value);
        load.callers.forEach(caller -> assertThat(caller).isCompletedWithValue(value));
      }
    }

    private void write(int key) {
      Integer value = ++lastValue;
      if (owned.contains(key)) {
        reached.add(Situation.WRITE_OF_OWNED_KEY);
        assertThatThrownBy(
                () -> {
                  if (random.nextBoolean()) {
                    map.put(key, value);
                  } else {
                    map.remove(key);
                  }
                })
            .isInstanceOf(RecursiveLoadException.class);
        return;
      }
      Integer before = live(key);
      int kind = random.nextInt(6);
      assertThat(
              switch (kind) {
                case 0 -> map.remove(key);
                case 1 -> map.keySet().removeIf(other -> other == key) ? before : null;
                case 2 -> map.putIfAbsent(key, value);
                case 3 -> map.replace(key, value);
                default -> map.put(key, value);
              })
          .isEqualTo(before);
      if (kind != (before == null ? 3 : 2)) {
        reachedIf(registered.containsKey(key), Situation.WRITE_DISCARDS_LOAD);
        store(key, kind < 2 ? null : value);
      }
    }

    private void remap(int key) {
      Load known = registered.get(key);
      if (owned.contains(key) || owned.size() == 3 || (known != null && !known.isRefresh)) {
        return; // the function would wait for this thread
      }
      Integer before = live(key);
      Integer result = random.nextInt(5) == 0 ? null : ++lastValue;
      boolean fails = random.nextInt(4) == 0;
      List<Integer> seen = new ArrayList<>();
      Function<Integer, Integer> function =
          present -> {
            seen.add(present);
            owned.add(key);
            for (int steps = random.nextInt(6); steps > 0; steps--) {
              step();
            }
            owned.remove(key);
            reachedIf(before != null && live(key) == null, Situation.OWNED_VALUE_EXPIRES);
            if (fails) {
              throw new ArithmeticException();
            }
            return result;
          };
      boolean isConditional = random.nextBoolean();
      try {
        assertThat(
                !isConditional
                    ? map.compute(key, (same, present) -> function.apply(present))
                    : before == null
                        ? map.computeIfAbsent(key, same -> function.apply(null))
                        : map.computeIfPresent(key, (same, present) -> function.apply(present)))
            .isEqualTo(result);
        if (!isConditional || before != null || result != null) {
          store(key, result);
        }
      } catch (ArithmeticException expected) {
        reached.add(Situation.FUNCTION_THROWS);
      }
      assertThat(seen).containsExactly(before);
      Runnable refresh = deferred.remove(key);
      if (refresh != null) {
        refresh.run();
      }
    }

    /** Operations that change nothing. */
    private void sweep(int key) {
      reachedIf(!registered.isEmpty(), Situation.SWEEP_DURING_LOAD);
      assertThat(map.values().removeIf(value -> false)).isFalse();
      assertThat(map.entrySet().retainAll(new HashMap<>(map).entrySet())).isFalse();
      cache.invalidateIf(other -> false);
      if (!owned.contains(key)) {
        assertThat(map.entrySet().removeAll(List.of(Map.entry(key, -1)))).isFalse();
        assertThat(map.replace(key, -1, -2)).isFalse();
      }
    }

    private void reachedIf(boolean condition, Situation situation) {
      if (condition) {
        reached.add(situation);
      }
    }
  }
}
