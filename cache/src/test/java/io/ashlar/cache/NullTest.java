package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Null is rejected by name, before anything is counted or changed. */
class NullTest {
  private final Cache<String, String> cache = Cache.builder().maximumSize(10).build();

  private static void assertRejected(String parameter, ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(NullPointerException.class).hasMessage(parameter);
  }

  @Test
  void rejectsANullKey() {
    assertRejected("key", () -> cache.getIfPresent(null));
    assertRejected("key", () -> cache.get(null, key -> "v"));
    assertRejected("key", () -> cache.put(null, "v"));
    assertRejected("key", () -> cache.invalidate(null));

    assertThat(cache.stats()).isEqualTo(new CacheStats(0, 0, 0, 0, 0, 0, 0, 0));
  }

  @Test
  void rejectsANullValueAndANullLoader() {
    cache.put("k", "v");

    assertRejected("value", () -> cache.put("k", null));
    assertRejected("loader", () -> cache.get("k", null));

    assertThat(cache.getIfPresent("k")).isEqualTo("v");
  }

  @Test
  void metricsRejectANullCacheOrRegistry() {
    assertRejected("cache", () -> new CacheMetrics(null));
    assertRejected("registry", () -> new CacheMetrics(cache).bindTo(null));
  }
}
