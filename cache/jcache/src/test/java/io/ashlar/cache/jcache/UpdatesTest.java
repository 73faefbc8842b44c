package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An update that keeps the entry's lifetime is made in place, and must look like any other. */
class UpdatesTest {
  private final CachingProvider provider = new AshlarCachingProvider();
  private final Properties limits = new Properties();
  private final MutableConfiguration<String, Integer> configuration = new MutableConfiguration<>();

  @AfterEach
  void close() {
    provider.close();
  }

  @Test
  void concurrentUpdatesAreAllAppliedAndCounted() {
    Cache<String, Integer> cache = create();
    cache.put("count", 0);

    // More threads than the cache has cells for its counts.
    try (ExecutorService threads = Executors.newFixedThreadPool(70)) {
      for (int task = 0; task < 1_000; task++) {
        threads.execute(() ->
            cache.invoke(
                "count",
                (entry, _) -> {
                  entry.setValue(entry.getValue() + 1);
                  return null;
                }));
      }
    }

    assertThat(cache.get("count")).isEqualTo(1_000);
    assertThat(unwrap(cache).stats().puts()).isEqualTo(1_001);
  }

  @Test
  void listenerGetsTheOldAndTheNewValue() {
    List<String> changes = new ArrayList<>();
    CacheEntryUpdatedListener<String, Integer> listener =
        events ->
            events.forEach(event -> changes.add(event.getOldValue() + ">" + event.getValue()));
    configuration.addCacheEntryListenerConfiguration(
        new MutableCacheEntryListenerConfiguration<>(() -> listener, null, true, true));
    Cache<String, Integer> cache = create();
    cache.put("a", 1);

    cache.invoke(
        "a",
        (entry, _) -> {
          cache.put("a", 2);
          entry.setValue(3);
          return null;
        });

    assertThat(changes).containsExactly("1>2", "2>3");
    assertThat(cache.getAndPut("a", 4)).isEqualTo(3);
  }

  @Test
  void updateDoesNotProlongALifetimeThatBeganWithTheCreation() {
    configuration.setExpiryPolicyFactory(
        CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.MILLISECONDS, 200)));
    Cache<String, Integer> cache = create();
    cache.put("a", 1);

    await().pollInterval(1, TimeUnit.MILLISECONDS).until(() -> !cache.replace("a", 2));

    assertThat(cache.get("a")).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ashlar.expireAfterWrite", "ashlar.expireAfterAccess"})
  void updateRenewsTheLimitOfTheManager(String limit) {
    limits.setProperty(limit, "1h");
    Cache<String, Integer> cache = create();
    cache.put("a", 1);
    long[] endOfProcessor = new long[1];

    cache.invoke(
        "a",
        (entry, _) -> {
          await().pollDelay(20, TimeUnit.MILLISECONDS).until(() -> true);
          entry.setValue(2);
          endOfProcessor[0] = System.nanoTime();
          return null;
        });

    long leftNanos = unwrap(cache).expiresIn("a").orElseThrow().toNanos();
    assertThat(leftNanos + System.nanoTime() - endOfProcessor[0])
        .isGreaterThanOrEqualTo(TimeUnit.HOURS.toNanos(1));
  }

  @Test
  void updatesKeepTheBoundAndBringNoClearedEntryBack() {
    limits.setProperty("ashlar.maximumSize", "10");
    Cache<String, Integer> cache = create();
    for (int i = 0; i < 200; i++) {
      cache.put("key" + i / 2, i);
    }
    assertThat(cache).hasSize(10);
    String present = cache.iterator().next().getKey();

    cache.invoke(
        present,
        (entry, _) -> {
          cache.clear();
          entry.setValue(-1);
          return null;
        });

    assertThat(cache).isEmpty();
  }

  private Cache<String, Integer> create() {
    return provider
        .getCacheManager(URI.create("ashlar:updates"), null, limits)
        .createCache("updated", configuration);
  }

  @SuppressWarnings("unchecked") // The keys are stored as they are.
  private static io.ashlar.cache.Cache<String, ?> unwrap(Cache<String, Integer> cache) {
    return cache.unwrap(io.ashlar.cache.Cache.class);
  }
}
