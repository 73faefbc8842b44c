package io.ashlar.benchmarks.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** All caches must do the same work, or their times cannot be compared. */
@ParameterizedClass
@ValueSource(strings = {"ashlar", "lru", "lfu", "caffeine", "cache2k"})
class MeasuredCacheTest {
  private static final int CAPACITY = 1_000;

  private final AtomicInteger loads = new AtomicInteger();
  private final MeasuredCache cache;

  MeasuredCacheTest(String library) {
    cache =
        MeasuredCache.of(
            library,
            CAPACITY,
            key -> {
              loads.incrementAndGet();
              return -key;
            });
  }

  @Test
  void loadsEachKeyOnceWhileAllKeysFit() {
    assertThat(missesAmong(CAPACITY / 2)).isEqualTo(CAPACITY / 2);
    assertThat(missesAmong(CAPACITY / 2)).isZero();
  }

  @Test
  void evictsTheKeysThatDoNotFit() {
    missesAmong(10 * CAPACITY);

    // Caffeine evicts in another thread.
    await().until(() -> missesAmong(10 * CAPACITY) >= 9 * CAPACITY);
  }

  @Test
  void getAllLoadsOnlyTheMissingKeysAndReplaceOnlyThePresentOnes() {
    cache.get(1L);

    assertThat(cache.asMap().replace(1L, 7L)).isEqualTo(-1);
    assertThat(cache.asMap().replace(2L, 7L)).isNull();
    assertThat(Map.copyOf(cache.getAll(List.of(1L, 2L)))).isEqualTo(Map.of(1L, 7L, 2L, -2L));
    assertThat(loads).hasValue(2);
  }

  private int missesAmong(int keys) {
    loads.set(0);
    for (Long key : ZipfRequests.boxes(keys)) {
      assertThat(cache.get(key)).isEqualTo(-key);
    }
    return loads.get();
  }
}
