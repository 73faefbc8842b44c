package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.LocalCache;
import java.net.URI;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CompletionListenerFuture;
import javax.cache.processor.EntryProcessorException;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses the cache through the JSR-107 API, including behavior that the standard leaves open. */
class JCacheExampleTest {

  @AfterEach
  void close() {
    provider().close();
  }

  private static CachingProvider provider() {
    return Caching.getCachingProvider(AshlarCachingProvider.class.getName());
  }

  @Test
  void standardLookupFindsTheProvider() {
    CacheManager manager = Caching.getCachingProvider().getCacheManager();
    Cache<String, Integer> ages =
        manager.createCache(
            "ages",
            new MutableConfiguration<String, Integer>()
                .setExpiryPolicyFactory(
                    CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.MINUTES, 5))));
    ages.put("Ann", 30);

    assertThat(ages.get("Ann")).isEqualTo(30);
    assertThat(manager.getCachingProvider()).isInstanceOf(AshlarCachingProvider.class);
  }

  @Test
  void cacheUsesTheSizeLimitOfItsManager() {
    Properties properties = new Properties();
    properties.setProperty("ashlar.maximumSize", "2");
    CacheManager manager = provider().getCacheManager(URI.create("ashlar:small"), null, properties);
    Cache<Integer, Integer> cache = manager.createCache("small", new MutableConfiguration<>());

    for (int i = 0; i < 10; i++) {
      cache.put(i, i);
    }

    assertThat(cache).hasSize(2);
    assertThat(cache.unwrap(LocalCache.class).maximum()).isEqualTo(2);
  }

  @Test
  void rejectsAValueThatCannotBeCopied() {
    Cache<Integer, Object> cache =
        provider().getCacheManager().createCache("copies", new MutableConfiguration<>());

    assertThatThrownBy(() -> cache.put(1, new Object()))
        .isInstanceOf(CacheException.class)
        .hasMessageContaining("java.lang.Object");
  }

  @Test
  void wrapsTheFailureOfAnEntryProcessor() {
    Cache<Integer, Integer> cache =
        provider().getCacheManager().createCache("processed", new MutableConfiguration<>());

    assertThatThrownBy(() ->
            cache.invoke(
                1,
                (entry, arguments) -> {
                  throw new IllegalStateException("bad");
                }))
        .isInstanceOf(EntryProcessorException.class)
        .hasMessage("the processor failed")
        .hasRootCauseMessage("bad");
  }

  /** If only exceptions were propagated, a caller would wait for this load indefinitely. */
  @Test
  void propagatesALoadErrorToWaiters() {
    CacheLoader<Integer, Integer> loader =
        new CacheLoader<>() {
          @Override
          public Integer load(Integer key) {
            throw new AssertionError("broken");
          }

          @Override
          public Map<Integer, Integer> loadAll(Iterable<? extends Integer> keys) {
            throw new AssertionError("broken");
          }
        };
    Cache<Integer, Integer> cache =
        provider()
            .getCacheManager()
            .createCache(
                "broken",
                new MutableConfiguration<Integer, Integer>().setCacheLoaderFactory(() -> loader));
    CompletionListenerFuture loaded = new CompletionListenerFuture();

    cache.loadAll(Set.of(1), true, loaded);

    assertThatThrownBy(loaded::get).hasRootCauseMessage("broken");
  }

  /** The loaded value is older than a concurrent put or removal, so the cache must discard it. */
  @Test
  void changeDuringALoadOverridesTheLoadedValue() throws Exception {
    Map<String, Consumer<Cache<String, Integer>>> changes =
        Map.of(
            "put",
            cache -> cache.put("key", 2),
            "put and removed",
            cache -> {
              cache.put("key", 2);
              cache.remove("key");
            },
            "cleared",
            Cache::clear);
    for (String change : changes.keySet()) {
      for (boolean replace : new boolean[] {true, false}) {
        AtomicReference<Cache<String, Integer>> changed = new AtomicReference<>();
        Cache<String, Integer> cache =
            loading(
                change + replace,
                keys -> {
                  changes.get(change).accept(changed.get());
                  return Map.of("key", 1, "other", 1);
                });
        changed.set(cache);
        CompletionListenerFuture loaded = new CompletionListenerFuture();

        cache.loadAll(Set.of("key", "other"), replace, loaded);
        loaded.get();

        assertThat(cache.get("key")).as(change).isEqualTo(change.equals("put") ? 2 : null);
        assertThat(cache.get("other")).as(change).isEqualTo(change.equals("cleared") ? null : 1);
      }
    }
  }

  private static Cache<String, Integer> loading(
      String name, Function<Iterable<? extends String>, Map<String, Integer>> store) {
    CacheLoader<String, Integer> loader =
        new CacheLoader<>() {
          @Override
          public Integer load(String key) {
            throw new AssertionError("not asked for one");
          }

          @Override
          public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
            return store.apply(keys);
          }
        };
    return provider()
        .getCacheManager()
        .createCache(
            name, new MutableConfiguration<String, Integer>().setCacheLoaderFactory(() -> loader));
  }
}
