package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.protection.GuardedCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** In each case, a second operation runs while the first one is in user code. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OverlappingOperationsTest {

  private final AtomicLong nanos = new AtomicLong();

  private void advance(int minutes) {
    nanos.addAndGet(Duration.ofMinutes(minutes).toNanos());
  }

  @Test
  void expiryListenerCanReadAKeyOfAnAsynchronousGetAll() {
    List<Cache<String, String>> self = new ArrayList<>();
    Cache<String, String> cache =
        Cache.builder()
            .maximumSize(10)
            .expireAfterWrite(Duration.ofMinutes(1))
            .ticker(nanos::get)
            .removalListener(
                (String key, String value, RemovalCause cause) -> self.get(0).get("a", same -> "A"))
            .build();
    self.add(cache);
    cache.put("b", "old");
    advance(2);
    assertThat(
            cache
                .async()
                .getAll(
                    List.of("a", "b"), keys -> CompletableFuture.completedFuture(Map.of("b", "B")))
                .join())
        .isEqualTo(Map.of("a", "A", "b", "B"));
  }

  @Test
  @SuppressWarnings("NullAway") // The loader returns null for a deleted row.
  void abandonedRefreshDoesNotBringBackADeletedRow() {
    List<MinimalCache<String, String>> self = new ArrayList<>();
    AtomicBoolean isDeleted = new AtomicBoolean();
    GuardedCache<String, String> cache =
        GuardedCache.builder()
            .maximumSize(10)
            .freshFor(Duration.ofMinutes(1))
            .staleWhileRevalidate(Duration.ofMinutes(5))
            .executor(Runnable::run)
            .ticker(nanos::get)
            .build(key -> {
              if (isDeleted.getAndSet(true)) {
                return null;
              }
              advance(15);
              self.get(0).get(key);
              return "row";
            });
    self.add(cache);
    cache.put("k", "row");
    advance(2);
    assertThat(cache.get("k")).isEqualTo("row");
    assertThat(cache.get("k")).isNull();
  }

  @Test
  void dependentStageCanReadALaterKeyOfItsBatch() {
    Cache<String, String> cache = Cache.builder().maximumSize(10).build(key -> "loaded alone");
    CompletableFuture<Map<String, String>> batch = new CompletableFuture<>();
    CompletableFuture<?> all = cache.async().getAll(List.of("a", "b"), keys -> batch);
    CompletableFuture<String> dependent =
        cache.async().get("a", key -> new CompletableFuture<>()).thenApply(value -> cache.get("b"));
    batch.complete(Map.of("a", "A", "b", "B"));

    assertThat(dependent).isCompletedWithValue("B");
    assertThat(all).isCompleted();
  }

  @Test
  void changesOfOtherKeysDoNotKeepAGuardedCacheFromCaching() {
    AtomicReference<GuardedCache<Integer, String>> cache = new AtomicReference<>();
    cache.set(
        GuardedCache.builder()
            .maximumSize(10)
            .freshFor(Duration.ofHours(1))
            .build((Integer key) -> {
              IntStream.range(1, 1_000).forEach(cache.get()::invalidate);
              return "v";
            }));
    cache.get().get(0);

    assertThat(cache.get().size()).isOne();
  }
}
