package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheWriter;
import javax.cache.processor.EntryProcessorException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * In each race, the first operation pauses in user code until the second one has ended or waits.
 */
@Timeout(60)
class ConcurrentChangesTest {
  private final CacheManager manager =
      Caching.getCachingProvider().getCacheManager(URI.create("test:" + UUID.randomUUID()), null);
  private final Map<String, Object> store = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> paused = new CompletableFuture<>();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();

  @AfterEach
  void close() {
    manager.close();
  }

  private void pauseOnce() {
    if (paused.complete(null)) {
      resumed.join();
    }
  }

  private void race(Runnable first, Runnable second) throws InterruptedException {
    Thread one = new Thread(first);
    Thread other = new Thread(second);
    one.start();
    paused.join();
    other.start();
    await()
        .until(() ->
            other.getState() == Thread.State.WAITING
                || other.getState() == Thread.State.TIMED_WAITING
                || !other.isAlive());
    resumed.complete(null);
    one.join();
    other.join();
  }

  private final class Database implements CacheLoader<String, Object>, CacheWriter<String, Object> {
    @Override
    public Object load(String key) {
      Object value = store.get(key);
      pauseOnce();
      return value;
    }

    @Override
    public Map<String, Object> loadAll(Iterable<? extends String> keys) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void write(Cache.Entry<? extends String, ?> entry) {
      if (entry.getKey().equals("rejected")) {
        throw new IllegalArgumentException();
      }
      store.put(entry.getKey(), entry.getValue());
    }

    @Override
    public void writeAll(Collection<Cache.Entry<? extends String, ?>> entries) {
      entries.forEach(this::write);
      entries.clear();
      pauseOnce();
    }

    @Override
    public void delete(Object key) {
      store.remove(key);
    }

    @Override
    public void deleteAll(Collection<?> keys) {
      keys.forEach(this::delete);
      keys.clear();
    }
  }

  private Cache<String, Object> overDatabase() {
    return manager.createCache(
        "c",
        new MutableConfiguration<String, Object>()
            .setReadThrough(true)
            .setWriteThrough(true)
            .setCacheLoaderFactory(Database::new)
            .setCacheWriterFactory(Database::new));
  }

  private Cache<String, Object> withListener(
      boolean synchronous, CacheEntryUpdatedListener<String, Object> listener) {
    Cache<String, Object> cache =
        manager.createCache(
            "c",
            new MutableConfiguration<String, Object>()
                .addCacheEntryListenerConfiguration(
                    new MutableCacheEntryListenerConfiguration<>(
                        () -> listener, null, false, synchronous)));
    cache.put("k", 0);
    return cache;
  }

  @Test
  void putAllAndPutLeaveTheSameValueInCacheAndStore() throws InterruptedException {
    Cache<String, Object> cache = overDatabase();
    race(() -> cache.putAll(Map.of("k", 1)), () -> cache.put("k", 2));

    assertThat(cache.get("k")).isEqualTo(store.get("k"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readDoesNotSeeAnIntermediateValueOfAProcessor(boolean iterates) throws InterruptedException {
    Cache<String, Object> cache = manager.createCache("plain", new MutableConfiguration<>());
    CompletableFuture<Object> seen = new CompletableFuture<>();

    race(
        () ->
            cache.invoke(
                "key",
                (entry, arguments) -> {
                  cache.put("key", "intermediate");
                  pauseOnce();
                  entry.setValue("final");
                  return null;
                }),
        () -> seen.complete(iterates ? cache.iterator().next().getValue() : cache.get("key")));

    assertThat(seen).isCompletedWithValue("final");
  }

  @Test
  void firstStepOfAnIteratorDoesNotVisitAllKeys() {
    AtomicInteger hashed = new AtomicInteger();
    final class Key {
      @Override
      public boolean equals(Object other) {
        return this == other;
      }

      @Override
      public int hashCode() {
        hashed.incrementAndGet();
        return super.hashCode();
      }
    }
    Cache<Key, String> cache =
        manager.createCache("keys", new MutableConfiguration<Key, String>().setStoreByValue(false));
    for (int i = 0; i < 1_000; i++) {
      cache.put(new Key(), "value");
    }
    hashed.set(0);

    assertThat(cache.iterator().next().getValue()).isEqualTo("value");

    assertThat(hashed.get()).isLessThan(10);
  }

  @Test
  void getAfterRemoveDoesNotJoinAnOlderLoad() throws InterruptedException {
    Cache<String, Object> cache = overDatabase();
    store.put("k", 1);
    AtomicReference<Object> seen = new AtomicReference<>("nothing yet");
    race(
        () -> cache.get("k"),
        () -> {
          cache.remove("k");
          seen.set(cache.get("k"));
        });

    assertThat(seen.get()).isNull();
  }

  @Test
  void callersOfOneLoadGetSeparateCopies() throws InterruptedException {
    Cache<String, Object> cache = overDatabase();
    store.put("k", new ArrayList<>());
    List<Object> seen = new CopyOnWriteArrayList<>();
    race(() -> seen.add(cache.get("k")), () -> seen.add(cache.get("k")));

    assertThat(seen.get(0)).isNotSameAs(seen.get(1));
  }

  @Test
  void listenerSeesTheUpdatesOfAKeyInOrderEvenIfItChangesTheKeyItself()
      throws InterruptedException {
    List<Object> seen = new CopyOnWriteArrayList<>();
    Cache<String, Object> cache =
        withListener(
            true,
            events ->
                events.forEach(event -> {
                  pauseOnce();
                  if (event.getValue().equals(1)) {
                    manager.getCache("c").put("k", 3);
                  }
                  seen.add(event.getValue());
                }));
    race(() -> cache.put("k", 1), () -> cache.put("k", 2));

    assertThat(seen).containsExactly(1, 2, 3);
  }

  @Test
  void failureOfAnAsynchronousListenerDoesNotFailThePut() {
    Cache<String, Object> cache =
        withListener(
            false,
            events -> {
              throw new IllegalStateException("expected");
            });

    assertThat(cache.getAndPut("k", 1)).isEqualTo(0);
  }

  @Test
  void writerFailureInInvokeAllConcernsOnlyItsKey() {
    var results =
        overDatabase()
            .invokeAll(
                Set.of("k", "rejected"),
                (entry, arguments) -> {
                  entry.setValue(1);
                  return "done";
                });

    assertThat(results.get("k").get()).isEqualTo("done");
    assertThatThrownBy(results.get("rejected")::get).isInstanceOf(EntryProcessorException.class);
  }

  @Test
  void processorCanChangeOtherKeysWhileAPutAllWaitsForItsKey() throws InterruptedException {
    Cache<String, Object> cache = overDatabase();
    race(
        () ->
            cache.invoke(
                "k",
                (entry, arguments) -> {
                  pauseOnce();
                  cache.removeAll(Set.of("a"));
                  return true;
                }),
        () -> cache.putAll(new TreeMap<>(Map.of("a", 1, "k", 2))));
    assertThat(store).isEqualTo(Map.of("a", 1, "k", 2));
  }

  @Test
  void loadDoesNotSurviveRemoveAll() throws InterruptedException {
    Cache<String, Object> cache = overDatabase();
    store.put("k", 1);
    race(() -> cache.get("k"), cache::removeAll);
    assertThat(cache.containsKey("k")).isFalse();
  }

  @Test
  void longBacklogOfEventsIsDelivered() {
    AtomicInteger seen = new AtomicInteger();
    Cache<String, Object> cache =
        withListener(
            true,
            events -> {
              if (seen.getAndIncrement() == 0) {
                for (int i = 0; i < 5_000; i++) {
                  manager.getCache("c").put("k", i);
                }
              }
            });
    cache.put("k", 1);
    assertThat(seen).hasValue(5_001);
  }

  @Test
  void creationDoesNotOvertakeTheExpiryOfTheOldValue() throws InterruptedException {
    Cache<String, Object> cache =
        manager.createCache(
            "c",
            new MutableConfiguration<String, Object>()
                .setExpiryPolicyFactory(
                    CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.MILLISECONDS, 100))));
    List<String> seen = new CopyOnWriteArrayList<>();
    CacheEntryCreatedListener<String, Object> created = events -> seen.add("created");
    CacheEntryExpiredListener<String, Object> expired =
        events -> {
          pauseOnce();
          seen.add("expired");
        };
    cache.registerCacheEntryListener(
        new MutableCacheEntryListenerConfiguration<>(() -> created, null, false, true));
    cache.registerCacheEntryListener(
        new MutableCacheEntryListenerConfiguration<>(() -> expired, null, false, true));
    cache.put("k", 1);
    race(
        () ->
            await().pollInSameThread().until(() -> !cache.containsKey("other") && paused.isDone()),
        () -> cache.put("k", 2));
    assertThat(seen).startsWith("created", "expired", "created");
  }

  /** A read stores its value again to extend the lifetime. Fails if that undoes the clear. */
  @Test
  void accessDoesNotBringBackAClearedValue() throws InterruptedException {
    ExpiryPolicy policy =
        new ExpiryPolicy() {
          @Override
          public Duration getExpiryForCreation() {
            return Duration.ONE_DAY;
          }

          @Override
          public Duration getExpiryForAccess() {
            pauseOnce();
            return Duration.ONE_DAY;
          }

          @Override
          public Duration getExpiryForUpdate() {
            return Duration.ONE_DAY;
          }
        };
    Cache<String, Object> cache =
        manager.createCache(
            "c", new MutableConfiguration<String, Object>().setExpiryPolicyFactory(() -> policy));
    cache.put("k", 1);

    race(() -> cache.get("k"), cache::clear);

    assertThat(cache.containsKey("k")).isFalse();
    cache.put("k", 2);
    assertThat(cache.get("k")).isEqualTo(2);
  }

  /** The store changes and the cache is emptied while a processor loads the old value. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void loadOfAProcessorSurvivesNeitherClearNorRemoveAll(boolean clears)
      throws InterruptedException {
    Cache<String, Object> cache = overDatabase();
    store.put("k", 1);
    Runnable emptying = clears ? cache::clear : cache::removeAll;

    race(() -> cache.invoke("k", (entry, arguments) -> entry.getValue()), emptying);

    assertThat(cache.containsKey("k")).isFalse();
  }

  /** A processor decrements a count that is not cached, and removes the entry at zero. */
  @Test
  void processorDeletesAnEntryThatItHasLoadedAndSet() {
    resumed.complete(null);
    Cache<String, Object> cache = overDatabase();
    store.put("k", 1);

    cache.invoke(
        "k",
        (entry, arguments) -> {
          entry.setValue((Integer) entry.getValue() - 1);
          entry.remove();
          return true;
        });

    assertThat(store).isEmpty();
  }

  /** A counter expires while a processor runs. Fails if its count starts a new lifetime. */
  @Test
  void updateExpiresWithTheEntryThatItWasDerivedFrom() {
    Cache<String, Object> cache =
        manager.createCache(
            "c",
            new MutableConfiguration<String, Object>()
                .setExpiryPolicyFactory(
                    CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.MILLISECONDS, 100))));
    io.ashlar.cache.Cache<?, ?> entries = cache.unwrap(io.ashlar.cache.Cache.class);
    cache.put("k", 1);

    cache.invoke(
        "k",
        (entry, arguments) -> {
          await().until(() -> entries.size() == 0);
          if (entry.exists()) {
            entry.setValue(2);
          }
          return true;
        });

    assertThat(cache.containsKey("k")).isFalse();
  }
}
