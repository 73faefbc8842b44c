package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.net.URI;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A cache with a loader and a writer, whose callbacks may use the cache themselves, or fail. */
class ReadAndWriteThroughTest {
  private final CacheManager manager =
      Caching.getCachingProvider().getCacheManager(URI.create("test:" + UUID.randomUUID()), null);
  private final Map<String, Object> store = new HashMap<>();
  private final MutableConfiguration<String, Object> configuration =
      new MutableConfiguration<String, Object>()
          .setReadThrough(true)
          .setWriteThrough(true)
          .setCacheLoaderFactory(Database::new)
          .setCacheWriterFactory(Database::new);
  private Runnable beforeDelete = () -> {};
  private boolean failsToClose;
  private int closes;

  /** Loads the whole table for any batch of keys. */
  private final class Database
      implements CacheLoader<String, Object>, CacheWriter<String, Object>, Closeable {
    @Override
    public Object load(String key) {
      return store.get(key);
    }

    @Override
    public Map<String, Object> loadAll(Iterable<? extends String> keys) {
      return store;
    }

    @Override
    public void write(Cache.Entry<? extends String, ?> entry) {
      store.put(entry.getKey(), entry.getValue());
    }

    @Override
    public void writeAll(Collection<Cache.Entry<? extends String, ?>> entries) {
      entries.forEach(this::write);
      entries.clear();
    }

    @Override
    public void delete(Object key) {
      beforeDelete.run();
      store.remove(key);
    }

    @Override
    public void deleteAll(Collection<?> keys) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() throws IOException {
      closes++;
      if (failsToClose) {
        throw new IOException("expected");
      }
    }
  }

  private static final class Counted implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final AtomicInteger COPIES = new AtomicInteger();

    private void writeObject(ObjectOutputStream out) throws IOException {
      COPIES.incrementAndGet();
      out.defaultWriteObject();
    }
  }

  @AfterEach
  void close() {
    manager.close();
  }

  @Test
  void writtenValueThatCannotBeCopiedLeavesNoOldValueBehind() {
    Cache<String, Object> cache = manager.createCache("c", configuration);
    List.of("a", "b", "c").forEach(key -> cache.put(key, "old"));
    Map<String, Object> batch = new TreeMap<>(Map.of("b", new Object(), "c", "new"));

    assertThatThrownBy(() -> cache.put("a", new Object()))
        .hasRootCauseInstanceOf(NotSerializableException.class);
    assertThatThrownBy(() -> cache.putAll(batch))
        .hasRootCauseInstanceOf(NotSerializableException.class);

    assertThat(cache.iterator().hasNext()).isFalse();
    assertThat(cache.get("c")).isEqualTo("new");
  }

  /** The writer's read loads the value, which must not stay cached after its deletion. */
  @Test
  void removeDropsTheValueThatItsWriterHasLoaded() {
    Cache<String, Object> cache = manager.createCache("c", configuration);
    store.put("k", 1);
    beforeDelete = () -> assertThat(cache.get("k")).isEqualTo(1);

    cache.remove("k");

    assertThat(cache.get("k")).isNull();
  }

  /** Extending the lifetime must not store the value that the processor saw at its start. */
  @Test
  void accessOfAProcessorDoesNotUndoItsNestedChanges() {
    configuration.setExpiryPolicyFactory(AccessedExpiryPolicy.factoryOf(Duration.ONE_DAY));
    Cache<String, Object> cache = manager.createCache("c", configuration);
    cache.put("replaced", 1);
    cache.put("removed", 1);

    cache.invoke("replaced", (entry, arguments) -> cache.replace("replaced", entry.getValue(), 2));
    cache.invoke("removed", (entry, arguments) -> cache.remove("removed", entry.getValue()));

    assertThat(cache.get("replaced")).isEqualTo(2);
    assertThat(cache.get("removed")).isNull();
  }

  @Test
  void getAllIgnoresLoadedKeysThatWereNotMissing() {
    Cache<String, Object> cache = manager.createCache("c", configuration.setWriteThrough(false));
    store.putAll(Map.of("cached", 1, "missing", 1, "unrequested", 1));
    cache.put("cached", 2);

    assertThat(cache.getAll(Set.of("cached", "missing")))
        .isEqualTo(Map.of("cached", 2, "missing", 1));
  }

  @Test
  void removeAllRemovesEveryKeyEvenIfAListenerFails() {
    CacheEntryRemovedListener<String, Object> listener =
        events -> {
          throw new IllegalStateException("expected");
        };
    configuration.addCacheEntryListenerConfiguration(
        new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, true));
    Cache<String, Object> cache = manager.createCache("c", configuration.setWriteThrough(false));
    cache.putAll(Map.of("a", 1, "b", 2));

    assertThatThrownBy(cache::removeAll).isInstanceOf(CacheEntryListenerException.class);

    assertThat(cache.iterator().hasNext()).isFalse();
  }

  @Test
  void managerClosesEverythingEvenIfClosingFails() {
    manager.createCache("a", configuration);
    manager.createCache("b", configuration);
    failsToClose = true;

    manager.close();

    assertThat(closes).isEqualTo(4);
  }

  @Test
  void longestDurationDoesNotOverflow() {
    configuration.setExpiryPolicyFactory(
        CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.DAYS, Long.MAX_VALUE)));
    Cache<String, Object> cache = manager.createCache("c", configuration);

    cache.put("k", 1);

    assertThat(cache.containsKey("k")).isTrue();
  }

  @Test
  void putWithoutAListenerCopiesTheValueOnce() {
    Cache<String, Object> cache = manager.createCache("c", configuration);
    Counted.COPIES.set(0);

    cache.put("k", new Counted());

    assertThat(Counted.COPIES).hasValue(1);
  }

  @Test
  @SuppressWarnings("unchecked")
  void changingTheReturnedConfigurationDoesNotAffectTheCache() {
    Cache<String, Object> cache = manager.createCache("c", configuration);

    cache.getConfiguration(MutableConfiguration.class).setWriteThrough(false);

    assertThat(cache.getConfiguration(MutableConfiguration.class).isWriteThrough()).isTrue();
  }
}
