package io.ashlar.cache.protection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Requests for keys that the store does not have. It holds only "a" at first. */
class AbsentKeysTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Map<String, Integer> store = new HashMap<>(Map.of("a", 1));
  private final List<String> asked = new ArrayList<>();
  private Runnable whileLoading = () -> {};

  private @Nullable Integer find(String key) {
    asked.add(key);
    Integer value = store.get(key);
    whileLoading.run();
    return value;
  }

  private GuardedCacheBuilder<Object> builder() {
    return GuardedCache.builder().maximumSize(10).freshFor(Duration.ofNanos(10)).ticker(nanos::get);
  }

  @Test
  void cachesAnAbsenceUntilItExpires() {
    GuardedCache<String, Integer> values =
        builder().negative(Duration.ofNanos(5)).build(this::find);

    assertThat(values.get("x")).isNull();
    assertThat(values.get("x")).isNull();
    assertThat(asked).hasSize(1);
    assertThat(values.size()).isEqualTo(1);
    nanos.addAndGet(5);
    assertThat(values.get("x")).isNull();

    assertThat(asked).hasSize(2);
    assertThat(values.stats()).isEqualTo(new GuardedCacheStats(0, 0, 0, 1, 0, 2, 2, 0));
  }

  @Test
  void negativeCachingIsOffByDefault() {
    GuardedCache<String, Integer> values = builder().build(this::find);

    values.get("x");
    values.get("x");

    assertThat(asked).hasSize(2);
    assertThat(values.size()).isZero();
  }

  @Test
  void findsANewKeyOnceTheCacheIsNotified() {
    GuardedCache<String, Integer> values =
        builder().negative(Duration.ofNanos(5)).build(this::find);
    values.get("x");
    values.get("y");
    store.put("x", 7);
    store.put("y", 8);

    values.invalidate("x");
    values.put("y", 8);

    assertThat(values.get("x")).isEqualTo(7);
    assertThat(values.get("y")).isEqualTo(8);
    assertThat(asked).containsExactly("x", "y", "x");
    values.get("z");
    values.invalidateAll();
    assertThat(values.size()).isZero();
  }

  @Test
  void floodOfAbsentKeysStaysWithinTheBound() {
    GuardedCache<String, Integer> values = builder().negative(Duration.ofDays(1)).build(this::find);

    for (int i = 0; i < 1_000; i++) {
      values.get("a");
      values.get("absent " + i);
    }

    assertThat(values.size()).isEqualTo(10);
    assertThat(asked).as("the popular value stays").containsOnlyOnce("a");
  }

  @Test
  void doesNotLoadKeysThatTheFilterRejects() {
    GuardedCache<String, Integer> values =
        builder().mightExist(key -> !key.equals("x")).build(this::find);

    assertThat(values.get("x")).isNull();
    assertThat(values.get("a")).isEqualTo(1);

    assertThat(asked).containsExactly("a");
    assertThat(values.stats().impossible()).isEqualTo(1);
  }

  @Test
  void keepsNoAbsenceOfAKeyThatWasCreatedMeanwhile() {
    GuardedCache<String, Integer> values = builder().negative(Duration.ofDays(1)).build(this::find);
    whileLoading =
        () -> {
          store.put("x", 7);
          values.invalidate("x");
        };
    assertThat(values.get("x")).isNull();
    whileLoading = () -> {};

    assertThat(values.get("x")).isEqualTo(7);
  }
}
