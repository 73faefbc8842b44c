package io.ashlar.cache.jcache;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Factory;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CacheWriter;
import javax.cache.integration.CacheWriterException;
import org.jspecify.annotations.Nullable;

/** The loader and the writer behind a cache, if they are configured. */
final class LoaderWriterAdapter<K, V> {
  private final @Nullable CacheLoader<K, V> loader;
  private final @Nullable CacheWriter<K, V> writer;
  private final boolean readThrough;

  @SuppressWarnings("unchecked") // a writer for supertypes takes these entries, too
  LoaderWriterAdapter(CompleteConfiguration<K, V> settings) {
    Factory<CacheLoader<K, V>> loaders = settings.getCacheLoaderFactory();
    loader = loaders == null ? null : loaders.create();
    readThrough = settings.isReadThrough();
    Factory<CacheWriter<? super K, ? super V>> writers = settings.getCacheWriterFactory();
    writer =
        writers == null || !settings.isWriteThrough() ? null : (CacheWriter<K, V>) writers.create();
  }

  boolean readsThrough() {
    return readThrough && loader != null;
  }

  @Nullable V load(K key) {
    CacheLoader<K, V> configuredLoader = loader;
    return configuredLoader == null ? null : callLoader(() -> configuredLoader.load(key));
  }

  Map<K, V> loadAll(Iterable<? extends K> keys) {
    CacheLoader<K, V> configuredLoader = loader;
    Map<K, V> loaded =
        configuredLoader == null ? null : callLoader(() -> configuredLoader.loadAll(keys));
    return loaded == null ? Map.of() : loaded;
  }

  private static <T> @Nullable T callLoader(Supplier<@Nullable T> load) {
    try {
      return load.get();
    } catch (CacheLoaderException e) {
      throw e;
    } catch (Exception e) { // Kotlin, for example, throws undeclared checked exceptions.
      throw new CacheLoaderException("the loader failed", e);
    }
  }

  void write(K key, V value) {
    if (writer != null) {
      callWriter(() -> writer.write(new JCacheEntry<>(key, value)));
    }
  }

  void delete(K key) {
    if (writer != null) {
      callWriter(() -> writer.delete(key));
    }
  }

  /**
   * Writes a batch, and removes the entries that could not be written from the map. Returns the
   * failure, or null on success.
   */
  @Nullable CacheException writeAll(Map<K, V> entries) {
    if (writer == null || entries.isEmpty()) {
      return null;
    }
    Collection<Cache.Entry<? extends K, ? extends V>> unprocessed = new ArrayList<>();
    entries.forEach((key, value) -> unprocessed.add(new JCacheEntry<>(key, value)));
    try {
      callWriter(() -> writer.writeAll(unprocessed));
      return null;
    } catch (CacheException e) {
      unprocessed.forEach(entry -> entries.remove(entry.getKey()));
      return e;
    }
  }

  /** Deletes a batch, and removes the keys that could not be deleted from the collection. */
  @Nullable CacheException deleteAll(Collection<K> keys) {
    if (writer == null || keys.isEmpty()) {
      return null;
    }
    Collection<K> unprocessed = new ArrayList<>(keys);
    try {
      callWriter(() -> writer.deleteAll(unprocessed));
      return null;
    } catch (CacheException e) {
      keys.removeAll(unprocessed);
      return e;
    }
  }

  void close() {
    Closeables.closeAll(loader, writer);
  }

  private static void callWriter(Runnable write) {
    try {
      write.run();
    } catch (CacheWriterException e) {
      throw e;
    } catch (Exception e) { // Kotlin, for example, throws undeclared checked exceptions.
      throw new CacheWriterException("the writer failed", e);
    }
  }
}
