package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.protection.GuardedCache;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the {@link MinimalCache} contract against the implementations of this module. */
class CacheContractTest {

  /** The source of all caches. */
  private static final class Store {
    final Map<String, String> rows = new HashMap<>();
    int reads;
    boolean down;
    Runnable afterRead = () -> {};

    @Nullable String find(String key) throws IOException {
      reads++;
      if (down) {
        throw new IOException("down");
      }
      String value = rows.get(key);
      afterRead.run();
      return value;
    }
  }

  private enum Kind {
    LOCAL {
      @Override
      MinimalCache<String, String> over(Store store) {
        return Cache.builder().name("words").maximumSize(100).build(store::find);
      }
    },
    GUARDED {
      @Override
      MinimalCache<String, String> over(Store store) {
        return GuardedCache.builder()
            .name("words")
            .maximumSize(100)
            .freshFor(Duration.ofHours(1))
            .negative(Duration.ofHours(1))
            .build(store::find);
      }
    };

    abstract MinimalCache<String, String> over(Store store);
  }

  private final Store store = new Store();

  @ParameterizedTest
  @EnumSource
  void readsTheStoreOnce(Kind kind) {
    MinimalCache<String, String> cache = kind.over(store);
    store.rows.put("a", "1");

    assertThat(cache.get("a")).isEqualTo("1");
    assertThat(cache.get("a")).isEqualTo("1");

    assertThat(store.reads).isEqualTo(1);
    assertThat(cache.get("missing")).isNull();
    assertThat(cache.name()).isEqualTo("words");
  }

  @ParameterizedTest
  @EnumSource
  void returnsTheNewValueAfterAnInvalidation(Kind kind) {
    MinimalCache<String, String> cache = kind.over(store);
    store.rows.put("a", "1");
    cache.get("a");
    cache.get("created later");

    store.rows.put("a", "2");
    store.rows.put("created later", "3");
    cache.invalidate("a");
    cache.invalidate("created later");

    assertThat(cache.get("a")).isEqualTo("2");
    assertThat(cache.get("created later")).isEqualTo("3");
  }

  @ParameterizedTest
  @EnumSource
  void discardsALoadThatBeganBeforeAnInvalidation(Kind kind) {
    MinimalCache<String, String> cache = kind.over(store);
    store.rows.put("a", "1");
    store.afterRead =
        () -> {
          store.afterRead = () -> {};
          store.rows.put("a", "2");
          cache.invalidate("a");
        };

    assertThat(cache.get("a")).isEqualTo("1");

    assertThat(cache.get("a")).isEqualTo("2");
  }

  @ParameterizedTest
  @EnumSource
  void returnsWhatWasPut(Kind kind) {
    MinimalCache<String, String> cache = kind.over(store);
    cache.get("a");

    cache.put("a", "1");
    cache.put("a", "2");

    assertThat(cache.get("a")).isEqualTo("2");
  }

  @ParameterizedTest
  @EnumSource
  void returnsSeveralValuesInTheOrderOfTheirKeys(Kind kind) {
    MinimalCache<String, String> cache = kind.over(store);
    store.rows.putAll(Map.of("a", "1", "b", "2", "c", "3"));
    cache.get("b");

    assertThat(cache.getAll(List.of("c", "missing", "b", "a", "b")))
        .containsExactly(Map.entry("c", "3"), Map.entry("b", "2"), Map.entry("a", "1"));
  }

  @ParameterizedTest
  @EnumSource
  void readsTheStoreOnceForAKeyThatIsRequestedTwice(Kind kind) {
    MinimalCache<String, String> cache = kind.over(store);

    assertThat(cache.getAll(List.of("missing", "missing"))).isEmpty();

    assertThat(store.reads).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource
  void reportsAFailureOfTheStoreAndRecovers(Kind kind) {
    MinimalCache<String, String> cache = kind.over(store);
    store.rows.put("a", "1");
    store.down = true;

    assertThatThrownBy(() -> cache.get("a"))
        .isInstanceOf(CacheException.class)
        .hasRootCauseInstanceOf(IOException.class)
        .hasMessageEndingWith("failed: java.io.IOException: down");

    store.down = false;
    assertThat(cache.get("a")).isEqualTo("1");
  }

  @ParameterizedTest
  @EnumSource
  void isTheLoaderOfAnotherCache(Kind kind) {
    MinimalCache<String, String> cache = kind.over(store);
    store.rows.put("a", "1");

    MinimalCache<String, String> near = Cache.builder().maximumSize(10).build(cache::get);

    assertThat(near.get("a")).isEqualTo("1");
    assertThat(near.get("missing")).isNull();
  }

  @ParameterizedTest
  @EnumSource
  void rejectsNull(Kind kind) {
    MinimalCache<String, String> cache = kind.over(store);

    assertThatThrownBy(() -> cache.get(null)).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> cache.put(null, "1")).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> cache.put("a", null)).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> cache.invalidate(null)).isInstanceOf(NullPointerException.class);
    assertThat(cache.get("a")).isNull();
  }

  /** A test that needs a cache of its own writes three methods. */
  @Test
  void isEasilyReplacedInATest() {
    Map<String, String> values = new HashMap<>();
    MinimalCache<String, String> fake =
        new MinimalCache<>() {
          @Override
          public @Nullable String get(String key) {
            return values.get(key);
          }

          @Override
          public void put(String key, String value) {
            values.put(key, value);
          }

          @Override
          public void invalidate(String key) {
            values.remove(key);
          }
        };
    fake.put("a", "1");
    fake.put("b", "2");

    fake.invalidate("a");

    assertThat(fake.getAll(List.of("a", "b"))).containsExactly(Map.entry("b", "2"));
    assertThat(fake.name()).isEqualTo("cache");
    assertThatThrownBy(() -> new CacheMetrics(fake).bindTo(new SimpleMeterRegistry()))
        .hasMessageStartingWith("cache=cache, has no statistics");
  }
}
