package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CompletionListenerFuture;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Read-through caches whose loaders use the cache themselves, or load many keys. */
class LoadingTest {
  private final CachingProvider provider =
      Caching.getCachingProvider(AshlarCachingProvider.class.getName());
  private final List<Set<String>> bulkLoads = new ArrayList<>();

  @AfterEach
  void close() {
    provider.close();
  }

  private Cache<String, String> readThrough(Function<String, String> store) {
    CacheLoader<String, String> loader =
        new CacheLoader<>() {
          @Override
          public String load(String key) {
            return store.apply(key);
          }

          @Override
          public Map<String, String> loadAll(Iterable<? extends String> keys) {
            Map<String, String> values = new HashMap<>();
            keys.forEach(key -> values.put(key, store.apply(key)));
            bulkLoads.add(Set.copyOf(values.keySet()));
            return values;
          }
        };
    return provider
        .getCacheManager()
        .createCache(
            "shop",
            new MutableConfiguration<String, String>()
                .setReadThrough(true)
                .setCacheLoaderFactory(() -> loader));
  }

  /**
   * Each of 64 orders needs its customer, and all of them load concurrently. Fails if keys share
   * locks that are held during a load: some loads wait for each other forever.
   */
  @Test
  void loadsWithoutACycleComplete() throws Exception {
    int orders = 64;
    CyclicBarrier allLoading = new CyclicBarrier(orders);
    List<Cache<String, String>> self = new ArrayList<>();
    Cache<String, String> cache =
        readThrough(key -> {
          if (key.startsWith("customer")) {
            return key;
          }
          await(allLoading);
          return "order of " + self.get(0).get("customer" + key.substring("order".length()));
        });
    self.add(cache);

    List<CompletableFuture<String>> loading =
        IntStream.range(0, orders).mapToObj(i -> inThread(() -> cache.get("order" + i))).toList();

    for (int i = 0; i < orders; i++) {
      assertThat(loading.get(i).get(20, TimeUnit.SECONDS)).isEqualTo("order of customer" + i);
    }
  }

  @Test
  void aCycleOfLoadsFails() {
    List<Cache<String, String>> self = new ArrayList<>();
    Cache<String, String> cache = readThrough(key -> self.get(0).get(key.equals("a") ? "b" : "a"));
    self.add(cache);

    assertThatThrownBy(() -> cache.get("a"))
        .isInstanceOf(CacheLoaderException.class)
        .hasStackTraceContaining("a load waits for itself");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCycleThroughAnEntryProcessorFails(boolean bothAreProcessors) {
    CyclicBarrier bothLoading = new CyclicBarrier(2);
    AtomicInteger loads = new AtomicInteger();
    List<Cache<String, String>> self = new ArrayList<>();
    Cache<String, String> cache =
        readThrough(key -> {
          if (loads.incrementAndGet() <= 2) {
            await(bothLoading);
          }
          return self.get(0).get(key.equals("a") ? "b" : "a");
        });
    self.add(cache);
    Function<String, String> process =
        key -> cache.invoke(key, (entry, arguments) -> entry.getValue());

    List<CompletableFuture<String>> calls =
        List.of(
            inThread(() -> process.apply("a")),
            inThread(() -> bothAreProcessors ? process.apply("b") : cache.get("b")));

    for (CompletableFuture<String> call : calls) {
      assertThatThrownBy(() -> call.get(20, TimeUnit.SECONDS))
          .hasStackTraceContaining("RecursiveLoadException");
    }
  }

  @Test
  void aReadThatOvertakesALoadingProcessorStoresNothing() {
    AtomicInteger loads = new AtomicInteger();
    List<Cache<String, String>> self = new ArrayList<>();
    Cache<String, String> cache =
        readThrough(key -> {
          if (loads.incrementAndGet() > 1) {
            return "reader";
          }
          assertThat(inThread(() -> self.get(0).get(key)))
              .succeedsWithin(20, TimeUnit.SECONDS)
              .isEqualTo("reader");
          assertThat(self.get(0).containsKey(key)).isFalse();
          return "processor";
        });
    self.add(cache);

    cache.invoke("a", (entry, arguments) -> entry.getValue());

    assertThat(cache.get("a")).isEqualTo("processor");
  }

  @Test
  void getAllLoadsAllMissingKeysWithOneCall() {
    Cache<String, String> cache = readThrough(key -> "value of " + key);
    cache.put("0", "present");
    Set<String> keys =
        IntStream.range(0, 100).mapToObj(Integer::toString).collect(Collectors.toSet());

    assertThat(cache.getAll(keys)).hasSize(100).containsEntry("0", "present");

    assertThat(bulkLoads)
        .singleElement()
        .satisfies(loaded -> assertThat(loaded).hasSize(99).doesNotContain("0"));
    assertThat(cache.get("99")).isEqualTo("value of 99");
  }

  private static CompletableFuture<String> inThread(Supplier<String> call) {
    return CompletableFuture.supplyAsync(
        call,
        task -> {
          Thread thread = new Thread(task, "load");
          thread.setDaemon(true);
          thread.start();
        });
  }

  private static void await(CyclicBarrier barrier) {
    try {
      barrier.await(20, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadlockOverAKeyLockEndsWithAnException(boolean bothAreProcessors) {
    CyclicBarrier bothInside = new CyclicBarrier(2);
    AtomicInteger loads = new AtomicInteger();
    List<Cache<String, String>> self = new ArrayList<>();
    Function<String, String> changeA =
        value -> {
          await(bothInside);
          self.get(0).put("a", value);
          return value;
        };
    Cache<String, String> cache =
        readThrough(key ->
            bothAreProcessors || loads.incrementAndGet() > 1 ? "loaded" : changeA.apply("loaded"));
    self.add(cache);

    CompletableFuture<String> first =
        inThread(() ->
            cache.invoke(
                "a",
                (entry, arguments) -> {
                  await(bothInside);
                  return cache.get("b");
                }));
    CompletableFuture<String> second =
        inThread(() ->
            bothAreProcessors
                ? cache.invoke("b", (entry, arguments) -> changeA.apply("processed"))
                : cache.get("b"));

    assertThatThrownBy(() -> CompletableFuture.allOf(first, second).get(20, TimeUnit.SECONDS))
        .hasStackTraceContaining("Deadlock: the thread that has locked this key");
    cache.put("a", "still usable");
    assertThat(cache.get("a")).isEqualTo("still usable");
  }

  /** A loader written in Kotlin throws an IOException. */
  @Test
  void loadAllReportsAnUndeclaredCheckedException() {
    Cache<String, String> cache = readThrough(key -> throwUndeclared(new IOException("down")));
    CompletionListenerFuture loaded = new CompletionListenerFuture();

    cache.loadAll(Set.of("a"), true, loaded);

    assertThatThrownBy(() -> loaded.get(20, TimeUnit.SECONDS))
        .hasCauseInstanceOf(CacheLoaderException.class)
        .hasRootCauseMessage("down");
  }

  @SuppressWarnings("unchecked")
  private static <X extends Exception> String throwUndeclared(Exception failure) throws X {
    throw (X) failure;
  }

  @Test
  void cacheNameMayContainQuotesAndWildcards() {
    MutableConfiguration<String, String> configuration = new MutableConfiguration<>();

    Cache<String, String> cache =
        provider.getCacheManager().createCache("\"a\"*?", configuration.setStatisticsEnabled(true));

    assertThat(cache.getName()).isEqualTo("\"a\"*?");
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
        provider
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

  private Cache<String, Integer> loading(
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
    return provider
        .getCacheManager()
        .createCache(
            name, new MutableConfiguration<String, Integer>().setCacheLoaderFactory(() -> loader));
  }
}
