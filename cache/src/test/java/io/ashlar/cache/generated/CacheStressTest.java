package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Background;
import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.CacheStats;
import io.ashlar.cache.Internals;
import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs random operations in several threads, and checks the invariants afterwards. */
@Tag("jdk")
@Tag("generated")
class CacheStressTest {
  private static final int THREADS = 4;
  private static final int OPERATIONS = Tier.select(20_000, 100_000, 100_000);

  /** A longer run repeats the tests, because each round keeps all of its values in memory. */
  private static final int ROUNDS = Tier.select(1, 1, 50);

  private record Value(int key, int weight) {
    // Identity tells values apart: each is stored once.
    @Override
    public boolean equals(Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(this);
    }
  }

  private final Map<Value, RemovalCause> removed = new ConcurrentHashMap<>();
  private final LongAdder created = new LongAdder();
  private final AtomicInteger removedTwice = new AtomicInteger();
  private final AtomicInteger reporting = new AtomicInteger();
  private final AtomicInteger overlaps = new AtomicInteger();

  private Cache<Integer, Value> cache(boolean lru) {
    CacheBuilder<Integer, Value> builder =
        Cache.builder()
            .maximumWeight(100)
            .weigher((Integer key, Value value) -> value.weight)
            .removalListener(this::note);
    if (lru) {
      builder.policy(PolicyFactory.LRU);
    }
    return builder.build();
  }

  private void note(Integer key, Value value, RemovalCause cause) {
    if (reporting.getAndIncrement() != 0) {
      overlaps.incrementAndGet();
    }
    if (removed.put(value, cause) != null) {
      removedTwice.incrementAndGet();
    }
    reporting.getAndDecrement();
  }

  @ParameterizedTest(name = "LRU: {0}")
  @ValueSource(booleans = {false, true})
  void accountsForEveryValueAndEveryRequest(boolean lru) {
    SeedRange.select(0, ROUNDS).forEach(seed -> account(lru, new SplittableRandom(seed)));
  }

  private void account(boolean lru, SplittableRandom seeds) {
    removed.clear();
    Cache<Integer, Value> cache = cache(lru);
    CyclicBarrier together = new CyclicBarrier(THREADS);
    List<Background<Long>> workers = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      SplittableRandom random = seeds.split();
      workers.add(
          Background.run(() -> {
            together.await();
            return work(cache, random);
          }));
    }
    long requests = 0;
    for (Background<Long> worker : workers) {
      requests += worker.result();
    }

    Internals.verify(cache);
    // The threads may have left the last reports to the cache's executor.
    Awaitility.await().until(() -> cache.pendingRemovals() == 0);
    CacheStats stats = cache.stats();
    assertThat(stats.requests()).isEqualTo(requests);
    assertThat(stats.loadFailures()).isZero();
    assertThat(removedTwice).hasValue(0);
    assertThat(overlaps).hasValue(0);
    assertThat(created.sumThenReset()).isEqualTo(removed.size() + cache.size());
    assertThat(stats.evictions())
        .isEqualTo(removed.values().stream().filter(RemovalCause::wasEvicted).count());
  }

  private Value newValue(int key, int weight) {
    created.increment();
    return new Value(key, weight);
  }

  private enum Step {
    @Weight(50)
    GET_IF_PRESENT,
    @Weight(25)
    LOAD,
    @Weight(20)
    PUT,
    @Weight(4)
    INVALIDATE,
    READ_WEIGHT
  }

  private long work(Cache<Integer, Value> cache, SplittableRandom random) {
    long requests = 0;
    for (int i = 0; i < OPERATIONS; i++) {
      int key = random.nextInt(60);
      switch (Choices.sample(random, Step.class)) {
        case GET_IF_PRESENT -> {
          requests++;
          Value value = cache.getIfPresent(key);
          assertThat(value == null || value.key == key).isTrue();
        }
        case LOAD -> {
          requests++;
          int weight = random.nextInt(6);
          assertThat(cache.get(key, k -> newValue(k, weight)).key).isEqualTo(key);
        }
        case PUT -> cache.put(key, newValue(key, random.nextInt(6)));
        case INVALIDATE -> cache.invalidate(key);
        case READ_WEIGHT -> assertThat(cache.weightedSize()).isBetween(0L, 100L);
      }
    }
    return requests;
  }

  /**
   * Whatever is counted ends up in exactly one place: drained, evicted, expired or still cached.
   */
  @Test
  void losesAndRepeatsNoUpdate() {
    SeedRange.select(0, ROUNDS).forEach(seed -> count(new SplittableRandom(seed)));
  }

  private enum CounterStep {
    REMOVE,
    READ_SIZE,
    LOAD,
    @Weight(3)
    INCREMENT
  }

  private static void count(SplittableRandom seeds) {
    AtomicLong nanos = new AtomicLong();
    AtomicLong counted = new AtomicLong();
    AtomicLong saved = new AtomicLong();
    Cache<Integer, Long> counters =
        Cache.builder()
            .maximumSize(3)
            .expireAfterWrite(Duration.ofMillis(20))
            .ticker(nanos::get)
            .evictionListener(
                (Integer key, Long count, RemovalCause cause) -> saved.addAndGet(count))
            .build();
    List<Background<Boolean>> workers = new ArrayList<>();
    for (int thread = 0; thread < THREADS; thread++) {
      SplittableRandom random = seeds.split();
      workers.add(
          Background.run(() -> {
            for (int i = 0; i < OPERATIONS / 10; i++) {
              int key = random.nextInt(5);
              switch (Choices.sample(random, CounterStep.class)) {
                case REMOVE ->
                    saved.addAndGet(Objects.requireNonNullElse(counters.asMap().remove(key), 0L));
                case READ_SIZE -> assertThat(counters.size()).isLessThanOrEqualTo(3);
                case LOAD -> counters.get(key, same -> 0L);
                case INCREMENT ->
                    counters
                        .asMap()
                        .compute(
                            key,
                            (same, count) -> {
                              counted.incrementAndGet();
                              nanos.addAndGet(random.nextLong(5_000_000));
                              return count == null ? 1 : count + 1;
                            });
              }
            }
            return true;
          }));
    }
    workers.forEach(Background::result);
    counters.setMaximum(0);

    assertThat(saved.get()).isEqualTo(counted.get());
  }
}
