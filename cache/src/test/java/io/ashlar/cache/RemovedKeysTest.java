package io.ashlar.cache;

import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A key may be large, or keep a class loader in memory. The cache must not refer to removed keys.
 */
class RemovedKeysTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Cache<Object, String> cache =
      Cache.builder()
          .maximumWeight(100)
          .weigher((Object key, String value) -> value.length())
          .expireAfterWrite(Duration.ofNanos(10))
          .ticker(nanos::get)
          .build();

  static Stream<Arguments> removals() {
    return Stream.of(
        removal("invalidated", test -> {}),
        removal("all invalidated", test -> test.cache.invalidateAll()),
        removal(
            "expired",
            test -> {
              test.nanos.addAndGet(Duration.ofDays(1).toNanos());
              test.cache.size();
            }),
        removal("evicted", test -> test.cache.setMaximum(0)));
  }

  private static Arguments removal(String name, Consumer<RemovedKeysTest> removal) {
    return Arguments.of(name, removal);
  }

  /** Fails if a queue, a timer or an index keeps the key of an entry that was removed. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("removals")
  void removedKeyCanBeGarbageCollected(String name, Consumer<RemovedKeysTest> removal) {
    cache.put("other", "v");
    WeakReference<Object> key = put();
    if (name.equals("invalidated")) {
      cache.invalidate(key.get());
    }

    removal.accept(this);

    await()
        .atMost(Duration.ofSeconds(20))
        .until(() -> {
          System.gc();
          return key.get() == null;
        });
  }

  private WeakReference<Object> put() {
    Object key = new Object();
    cache.put(key, "v");
    return new WeakReference<>(key);
  }
}
