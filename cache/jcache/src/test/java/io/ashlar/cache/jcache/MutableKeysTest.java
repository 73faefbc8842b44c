package io.ashlar.cache.jcache;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.util.Date;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CompletionListenerFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A cache stores by value, so a caller may change its key as soon as its own call has returned. */
class MutableKeysTest {
  private final CacheManager manager =
      Caching.getCachingProvider().getCacheManager(URI.create("test:" + UUID.randomUUID()), null);
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private final CompletableFuture<Date> loadedKey = new CompletableFuture<>();
  private final CompletionListenerFuture refresh = new CompletionListenerFuture();
  private final Cache<Date, String> cache =
      manager.createCache(
          "c",
          new MutableConfiguration<Date, String>()
              .setReadThrough(true)
              .setCacheLoaderFactory(OverlappingLoader::new));

  /** Each single load starts a refresh of the same key, which outlasts it. */
  private final class OverlappingLoader implements CacheLoader<Date, String> {
    @Override
    public String load(Date key) {
      loadedKey.complete(key);
      cache.loadAll(Set.of(new Date(key.getTime())), /* replaceExistingValues= */ true, refresh);
      started.join();
      return "loaded";
    }

    @Override
    public Map<Date, String> loadAll(Iterable<? extends Date> keys) {
      started.complete(null);
      resumed.join();
      return Map.of(keys.iterator().next(), "stale");
    }
  }

  @AfterEach
  void close() {
    manager.close();
  }

  @Test
  void writeSupersedesALoadThatOverlappedWithTheCallOfAReusedKey() throws Exception {
    Date reused = new Date(1);
    cache.get(reused);
    reused.setTime(2);

    cache.put(new Date(1), "written");
    reused.setTime(1);
    resumed.complete(null);
    refresh.get(1, MINUTES);

    assertThat(cache.get(new Date(1))).isEqualTo("written");
  }

  @Test
  void backgroundLoadIsNotAffectedByAKeyThatItsCallerReuses() throws Exception {
    Date reused = new Date(1);
    cache.loadAll(Set.of(reused), /* replaceExistingValues= */ true, refresh);
    started.join();

    reused.setTime(2);
    resumed.complete(null);
    refresh.get(1, MINUTES);

    assertThat(cache).extracting(Cache.Entry::getKey).containsExactly(new Date(1));
  }

  @Test
  void iteratorRemovesTheEntryThatItReturnedEvenIfItsKeyWasReused() {
    cache.put(new Date(1), "old");
    Iterator<Cache.Entry<Date, String>> entries = cache.iterator();
    Date reused = entries.next().getKey();
    reused.setTime(2);
    cache.put(reused, "new");

    entries.remove();

    assertThat(cache).extracting(Cache.Entry::getValue).containsExactly("new");
  }

  @Test
  void loaderGetsACopyOfTheKeyBecauseOtherCallersShareItsResult() {
    Date key = new Date(1);

    cache.get(key);
    resumed.complete(null);

    assertThat(loadedKey).isCompletedWithValueMatching(loaded -> loaded != key);
  }

  @Test
  void waiterKeepsItsLockWhenThePreviousHolderReusesItsKey() throws Exception {
    cache.put(new Date(1), "first");
    FutureTask<String> second =
        new FutureTask<>(() ->
            cache.invoke(
                new Date(1),
                (entry, _) -> {
                  resumed.join();
                  return entry.getValue();
                }));
    Thread waiter = new Thread(second);
    Date reused = new Date(1);
    cache.invoke(
        reused,
        (_, _) -> {
          waiter.start();
          await().until(() -> waiter.getState() == Thread.State.TIMED_WAITING);
          return null;
        });

    reused.setTime(2);
    resumed.complete(null);

    assertThat(second.get(1, MINUTES)).isEqualTo("first");
  }
}
