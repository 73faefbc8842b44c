package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.cache.policy.Lru;
import io.ashlar.testkit.random.KeyDistribution;
import io.ashlar.testkit.random.SeededRandom;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizeAdviceTest {

  @Test
  void estimatesTheHitRatiosOfOtherSizes() {
    LocalCache<Integer, String> cache =
        Cache.builder().policy(Lru::new).maximumSize(100).sizeAdvice().build();

    // 150 keys round and round: under LRU 100 entries never hit, 200 hit always but for once.
    for (int i = 0; i < 15_000; i++) {
      cache.get(i % 150, key -> "value");
    }

    SizeAdvice advice = cache.advice();
    assertThat(advice.hitRateAt(100)).hasValue(0);
    assertThat(advice.hitRateAt(200)).hasValueCloseTo(0.99, within(0.001));
    assertThat(advice.hitRateAt(141).orElseThrow()).isBetween(0.45, 0.55);
    assertThat(advice.hitRateAt(10_000)).isEmpty();
    assertThat(advice).hasToString("size=100: 0 %; 25: 0 %, 50: 0 %, 200: 99 %, 400: 99 %");
  }

  /** The estimate against caches that really have the other size. */
  @Tag("jdk")
  @ParameterizedTest
  @CsvSource({"20000, 0.9", "5000, 0.7", "5000, 1.0"})
  @Tag("ci")
  void isWithinThreePointsOfTheTruth(int maximum, double exponent) {
    long seed = Long.getLong("ashlar.seed", 20_261_217);
    LocalCache<Long, Long> cache =
        Cache.builder().maximumSize(maximum).sizeAdvice().seed(seed).build();
    List<LocalCache<Long, Long>> others =
        IntStream.of(maximum / 2, maximum * 2, maximum * 4)
            .mapToObj(size -> Cache.builder().maximumSize(size).seed(seed).<Long, Long>build())
            .toList();
    KeyDistribution keys = KeyDistribution.zipf(20L * maximum, exponent);
    SeededRandom random = SeededRandom.of(seed);

    for (int i = 0; i < 50 * maximum; i++) {
      Long key = keys.next(random);
      cache.get(key, k -> k);
      others.forEach(other -> other.get(key, k -> k));
    }

    SizeAdvice advice = cache.advice();
    assertThat(advice.hitRateAt(maximum).orElseThrow())
        .as("seed=%d, the present size: %s", seed, advice)
        .isCloseTo(cache.stats().hitRate(), within(0.03));
    for (LocalCache<Long, Long> other : others) {
      assertThat(advice.hitRateAt(other.maximum()).orElseThrow())
          .as("seed=%d, size %d: %s", seed, other.maximum(), advice)
          .isCloseTo(other.stats().hitRate(), within(0.03));
    }
  }

  @Test
  void beginsAgainWithAnotherMaximum() {
    LocalCache<Integer, Integer> cache = Cache.builder().maximumSize(100).sizeAdvice().build();
    cache.get(1, key -> key);
    cache.getAll(List.of(1, 2, 2), missing -> Map.of(2, 2));
    cache.async().get(1, key -> CompletableFuture.completedFuture(key));
    assertThat(cache.advice().samples()).isEqualTo(4);

    cache.setMaximum(40);

    assertThat(cache.advice()).hasToString("size=40: no request yet");
    assertThat(cache.advice().curve())
        .extracting(SizeAdvice.Point::maximum)
        .containsExactly(10L, 20L, 40L, 80L, 160L);
  }

  @Test
  void isOptIn() {
    LocalCache<Integer, Integer> cache = Cache.builder().maximumSize(10).build();

    assertThat(cache.advice()).isEqualTo(new SizeAdvice(10, 0, List.of()));
    assertThat(cache.advice()).hasToString("size=10: no advice wanted");
    assertThatThrownBy(
            () -> Cache.builder().maximumWeight(7).weigher((key, value) -> 1).sizeAdvice().build())
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("sizeAdvice needs maximumSize, not maximumWeight=7");
  }

  @Test
  void isAMetric() {
    LocalCache<Integer, Integer> cache =
        Cache.builder().name("users").maximumSize(10).sizeAdvice().build();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new CacheMetrics(cache).bindTo(registry);

    cache.get(1, key -> key);
    cache.get(1, key -> key);

    assertThat(registry.get("cache.advice.hit.ratio").tag("factor", "2.0").gauge().value())
        .isEqualTo(0.5);
  }

  @Test
  void aRecordedCacheCanBePlayedAgain(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("users.trace.gz");
    try (TraceRecorder recorder = TraceRecorder.to(file)) {
      LocalCache<Long, Long> cache = Cache.builder().maximumSize(2).recorder(recorder).build();

      for (long key : new long[] {1, 2, 3, 1}) {
        cache.get(key, k -> k);
      }
      cache.getIfPresent(9L);
    }

    assertThat(RecordedTrace.read(file)).containsExactly(1, 2, 3, 1, 9);
  }
}
