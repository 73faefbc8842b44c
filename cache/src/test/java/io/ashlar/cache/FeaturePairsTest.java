package io.ashlar.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.cache.update.StoreWriter;
import io.ashlar.cache.update.WriteBehindCache;
import io.ashlar.cache.update.WriteThroughCache;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Regression tests for interactions between features. */
@Timeout(60)
class FeaturePairsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Map<String, String> store = new ConcurrentHashMap<>();

  private CacheBuilder<Object, Object> builder() {
    return Cache.builder().maximumSize(10_000).ticker(nanos::get);
  }

  @Test
  void hangingRefreshIsReplacedByOneWithMoreTime() {
    LocalCache<String, String> cache = builder().refreshAfterWrite(Duration.ofSeconds(1)).build();
    List<CompletableFuture<String>> refreshes = new ArrayList<>();
    cache.put("k", "old");
    for (int minute = 0; minute < 60; minute++) {
      nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
      assertThat(
              cache
                  .async()
                  .get(
                      "k",
                      key -> {
                        refreshes.add(0, new CompletableFuture<>());
                        return refreshes.get(0);
                      }))
          .isCompletedWithValue("old");
    }
    assertThat(refreshes).hasSize(6);

    refreshes.get(0).complete("new");
    refreshes.get(5).complete("late");
    assertThat(cache.get("k")).isEqualTo("new");
  }

  @Test
  void dependentStageCanReadALaterKeyOfItsBatch() {
    LocalCache<String, String> cache = builder().build(key -> "loaded alone");
    CompletableFuture<Map<String, String>> batch = new CompletableFuture<>();
    CompletableFuture<?> all = cache.async().getAll(List.of("a", "b"), keys -> batch);
    CompletableFuture<String> dependent =
        cache.async().get("a", key -> new CompletableFuture<>()).thenApply(value -> cache.get("b"));
    batch.complete(Map.of("a", "A", "b", "B"));

    assertThat(dependent).isCompletedWithValue("B");
    assertThat(all).isCompleted();
  }

  @Test
  void restoreDoesNotBringBackWhatWasInvalidatedMeanwhile() throws IOException {
    AtomicReference<Runnable> meanwhile = new AtomicReference<>();
    CacheSnapshot<String, String> snapshot =
        CacheSnapshot.of(
            new SnapshotCodec<String, String>() {
              @Override
              public byte[] encodeKey(String key) {
                return key.getBytes(UTF_8);
              }

              @Override
              public String decodeKey(byte[] bytes) {
                return new String(bytes, UTF_8);
              }

              @Override
              public byte[] encodeValue(String value) {
                return encodeKey(value);
              }

              @Override
              public String decodeValue(byte[] bytes) {
                meanwhile.get().run();
                return decodeKey(bytes);
              }
            });
    LocalCache<String, String> cache = builder().tags((key, value) -> List.of("tag")).build();
    cache.put("k", "old");
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    snapshot.write(cache, saved);

    for (Runnable invalidation :
        List.<Runnable>of(
            () -> cache.invalidate("k"),
            () -> cache.invalidateTag("tag"),
            () -> cache.invalidateIf("k"::equals),
            cache::invalidateAll)) {
      meanwhile.set(invalidation);
      assertThat(snapshot.restore(cache, new ByteArrayInputStream(saved.toByteArray()))).isZero();
    }
    meanwhile.set(() -> cache.invalidateTag("other"));
    assertThat(snapshot.restore(cache, new ByteArrayInputStream(saved.toByteArray()))).isOne();
  }

  @Test
  void largeCacheIsRankedInSlices() {
    LocalCache<Integer, Integer> cache = builder().build();
    IntStream.range(0, 9_000).forEach(key -> cache.put(key, key));
    IntStream.range(0, 100).forEach(i -> cache.get(77));

    assertThat(cache.inspection().hottest(200)).contains(77);
    assertThat(new HashSet<>(cache.inspection().coldest(10_000))).hasSize(9_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acknowledgementOfAWriteDoesNotUndoALaterInvalidation(boolean writesBehind) {
    AtomicReference<Cache<String, String>> cache = new AtomicReference<>();
    StoreWriter<String, String> superseded =
        changes -> {
          store.put("k", "theirs");
          cache.get().invalidate("k");
        };
    LocalCache<String, String> local = builder().build();
    cache.set(
        writesBehind
            ? WriteBehindCache.builder(local, store::get, superseded).build()
            : WriteThroughCache.of(local, store::get, superseded));
    cache.get().put("k", "ours");
    if (cache.get() instanceof WriteBehindCache<?, ?> behind) {
      behind.close();
    }

    assertThat(cache.get().get("k")).isEqualTo("theirs");
  }

  @Test
  void writeBehindDoesNotRunWithTheIdentityOfACaller() {
    ThreadLocal<String> user = new InheritableThreadLocal<>();
    user.set("alice");
    try (WriteBehindCache<String, String> cache =
        WriteBehindCache.<String, String>builder(
                builder().build(),
                store::get,
                changes -> store.put("writer", String.valueOf(user.get())))
            .build()) {
      cache.put("k", "v");
    }

    assertThat(store).containsEntry("writer", "null");
  }

  @Test
  void writeThroughRejectsWeakKeys() {
    assertThatThrownBy(() ->
            WriteThroughCache.<String, String>of(
                builder().weakKeys().build(), store::get, changes -> {}))
        .hasMessageContaining("weakKeys");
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
