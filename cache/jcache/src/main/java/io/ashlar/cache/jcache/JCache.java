package io.ashlar.cache.jcache;

import static java.util.stream.Collectors.toCollection;

import io.ashlar.cache.concurrent.BackgroundTasks;
import io.ashlar.cache.jcache.ProcessedEntry.Change;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CompletionListener;
import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorException;
import javax.cache.processor.EntryProcessorResult;
import org.jspecify.annotations.Nullable;

/**
 * The JSR-107 cache implementation. Each method is an operation on a {@link JCacheEntryStore.Slot},
 * which calls the writer first, then changes the entry, and updates the statistics last.
 */
final class JCache<K, V> implements Cache<K, V> {
  private final Executor backgroundLoads = new BackgroundTasks();
  private final JCacheManager manager;
  private final String name;
  private final Settings<K, V> settings;
  private final LoaderWriterAdapter<K, V> loaderWriter;
  private final Statistics statistics = new Statistics();
  private final Listeners<K, V> listeners = new Listeners<>();
  private final Expirations expirations;
  private final JCacheEntryStore<K, V> slots;

  private volatile boolean closed;

  JCache(JCacheManager manager, String name, Settings<K, V> settings, CacheLimits limits) {
    this.manager = manager;
    this.name = name;
    this.settings = settings;
    this.loaderWriter = new LoaderWriterAdapter<>(settings);
    settings.getCacheEntryListenerConfigurations().forEach(listeners::add);
    UnaryOperator<Object> copier =
        settings.isStoreByValue() ? new Copier(manager.getClassLoader()) : UnaryOperator.identity();
    this.expirations = new Expirations(settings.getExpiryPolicyFactory().create());
    this.slots = new JCacheEntryStore<>(this, limits, expirations, listeners, copier);
  }

  Settings<K, V> settings() {
    return settings;
  }

  Statistics statistics() {
    return statistics;
  }

  private long begin(@Nullable Object... arguments) {
    return beginAll(Arrays.asList(arguments));
  }

  /** Checks the arguments of an operation and returns its start time. */
  private long beginAll(@Nullable Collection<? extends @Nullable Object> arguments) {
    requireOpen();
    for (Object argument : Objects.requireNonNull(arguments, "arguments")) {
      Objects.requireNonNull(argument, "neither keys nor values may be null");
    }
    return statistics.start();
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the cache is closed: " + name);
    }
  }

  @Override
  @SuppressWarnings("NullAway") // JSR-107 returns null for an absent key
  public V get(K key) {
    requireOpen();
    V value = find(Objects.requireNonNull(key, "key"), statistics.start());
    return value == null && loaderWriter.readsThrough() ? loadOnce(key) : value;
  }

  private @Nullable V find(K key, long startNanos) {
    V stored = slots.access(key);
    statistics.recordGet(stored != null, startNanos);
    return slots.copyOrNull(stored);
  }

  /** Loads a missing value, or waits for another thread that is loading it. */
  @SuppressWarnings("NullAway") // a loader may return null, which is not stored
  private @Nullable V loadOnce(K key) {
    return slots.loadShared(
        key,
        missing ->
            slots.loading(
                Set.of(missing),
                load -> {
                  V loaded = loaderWriter.load(missing);
                  setLoaded(load, missing, loaded, false);
                  return loaded;
                }));
  }

  @Override
  public Map<K, V> getAll(Set<? extends K> keys) {
    long startNanos = beginAll(keys);
    Map<K, V> found = new HashMap<>();
    Set<K> missing = new HashSet<>();
    for (K key : keys) {
      V value = find(key, startNanos);
      if (value == null) {
        missing.add(key);
      } else {
        found.put(key, value);
      }
    }
    if (loaderWriter.readsThrough()) {
      found.putAll(loadAll(missing, false));
    }
    return found;
  }

  @Override
  public boolean containsKey(K key) {
    begin(key);
    return slots.peek(key) != null;
  }

  @Override
  public void loadAll(
      Set<? extends K> keys, boolean replaceExisting, @Nullable CompletionListener listener) {
    beginAll(keys);
    // The caller may change its keys while the load runs.
    Set<K> keysToLoad = keys.stream().<K>map(slots::copy).collect(toCollection(HashSet::new));
    backgroundLoads.execute(() -> {
      try {
        if (!replaceExisting) {
          keysToLoad.removeIf(this::containsKey);
        }
        loadAll(keysToLoad, replaceExisting);
      } catch (RuntimeException e) {
        if (listener != null) {
          listener.onException(e);
        }
        return;
      } catch (Error e) {
        if (listener != null) {
          // Otherwise a thread that waits for the listener would hang.
          listener.onException(new CacheLoaderException("the loader failed", e));
        }
        throw e;
      }
      if (listener != null) {
        listener.onCompletion();
      }
    });
  }

  /** Loads several values with one call and returns them. */
  private Map<K, V> loadAll(Set<K> keys, boolean replaceExisting) {
    if (keys.isEmpty()) {
      return Map.of();
    }
    return slots.loading(
        keys,
        load -> {
          Map<K, V> loaded = new HashMap<>(loaderWriter.loadAll(new HashSet<>(keys)));
          // A loader may return keys that were not requested, whose cached values can be newer.
          loaded.keySet().retainAll(keys);
          loaded.values().removeIf(Objects::isNull);
          loaded.forEach((key, value) -> setLoaded(load, key, value, replaceExisting));
          return loaded;
        });
  }

  private void setLoaded(
      LoadRegistry.Load<K> load, K key, @Nullable V value, boolean replaceExisting) {
    if (value == null) {
      return;
    }
    if (replaceExisting) {
      slots.withLock(
          key,
          slot -> {
            slot.setLoaded(value, load);
            return null;
          });
    } else {
      slots.reading(
          key,
          slot -> {
            if (!slot.isPresent()) {
              slot.setLoaded(value, load);
            }
            return null;
          });
    }
  }

  /** Calls the writer and then sets the value. Returns whether the value was stored. */
  private boolean writeAndSet(JCacheEntryStore<K, V>.Slot slot, V value, long startNanos) {
    loaderWriter.write(slot.key, value);
    return setInCache(slot, value, startNanos);
  }

  private boolean setInCache(JCacheEntryStore<K, V>.Slot slot, V value, long startNanos) {
    V copy;
    try {
      copy = slots.copy(value);
    } catch (RuntimeException e) {
      dropIfWritten(slot);
      throw e;
    }
    boolean stored = slot.set(copy);
    if (stored) {
      statistics.recordPut(startNanos);
    }
    return stored;
  }

  /**
   * Removes a value that the writer has replaced in the store, but that cannot be replaced here.
   */
  private boolean dropIfWritten(JCacheEntryStore<K, V>.Slot slot) {
    return settings.isWriteThrough() && slot.remove();
  }

  /** Calls the writer and then removes the entry. Returns whether there was one. */
  private boolean deleteAndRemove(JCacheEntryStore<K, V>.Slot slot, long startNanos) {
    loaderWriter.delete(slot.key);
    return removeFromCache(slot, startNanos);
  }

  private boolean removeFromCache(JCacheEntryStore<K, V>.Slot slot, long startNanos) {
    boolean removed = slot.remove();
    if (removed) {
      statistics.recordRemoval(startNanos);
    }
    return removed;
  }

  @Override
  public void put(K key, V value) {
    long startNanos = begin(key, value);
    slots.withLock(key, slot -> writeAndSet(slot, value, startNanos));
  }

  @Override
  @SuppressWarnings("NullAway") // JSR-107 returns null if the key was absent
  public V getAndPut(K key, V value) {
    long startNanos = begin(key, value);
    return slots.withLock(
        key,
        slot -> {
          statistics.recordGet(slot.isPresent(), startNanos);
          V old = slot.value();
          writeAndSet(slot, value, startNanos);
          return old;
        });
  }

  @Override
  public void putAll(Map<? extends K, ? extends V> map) {
    requireOpen();
    beginAll(map.values());
    long startNanos = beginAll(map.keySet());
    Map<K, V> entries = new LinkedHashMap<>(map);
    changeAll(
        entries.keySet(),
        () -> {
          CacheException failure = loaderWriter.writeAll(entries);
          Iterator<Map.Entry<K, V>> pending = entries.entrySet().iterator();
          try {
            while (pending.hasNext()) {
              Map.Entry<K, V> next = pending.next();
              slots.withLock(next.getKey(), slot -> setInCache(slot, next.getValue(), startNanos));
            }
          } finally {
            pending.forEachRemaining(left -> slots.withLock(left.getKey(), this::dropIfWritten));
          }
          return failure;
        });
  }

  /**
   * Applies a bulk change, and throws the failure that it returns, if any. With a writer, the keys
   * stay locked, so that the cache and the store get their changes in the same order. Listeners run
   * last, so that their failure does not skip the remaining keys.
   */
  private void changeAll(Set<K> keys, Supplier<@Nullable CacheException> change) {
    CacheException failure =
        settings.isWriteThrough()
            ? slots.withLocks(keys, change)
            : EventDispatcher.deferring(change);
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public boolean putIfAbsent(K key, V value) {
    long startNanos = begin(key, value);
    return slots.withLock(
        key,
        slot -> {
          statistics.recordGet(slot.isPresent(), startNanos);
          return !slot.isPresent() && writeAndSet(slot, value, startNanos);
        });
  }

  @Override
  public boolean remove(K key) {
    long startNanos = begin(key);
    return slots.withLock(key, slot -> deleteAndRemove(slot, startNanos));
  }

  @Override
  public boolean remove(K key, V oldValue) {
    long startNanos = begin(key, oldValue);
    return slots.withLock(
        key,
        slot -> {
          statistics.recordGet(slot.isPresent(), startNanos);
          if (slot.holds(oldValue)) {
            return deleteAndRemove(slot, startNanos);
          }
          slot.recordAccess();
          return false;
        });
  }

  @Override
  @SuppressWarnings("NullAway") // JSR-107 returns null if the key was absent
  public V getAndRemove(K key) {
    long startNanos = begin(key);
    return slots.withLock(
        key,
        slot -> {
          statistics.recordGet(slot.isPresent(), startNanos);
          V old = slot.value();
          deleteAndRemove(slot, startNanos);
          return old;
        });
  }

  @Override
  public boolean replace(K key, V oldValue, V newValue) {
    long startNanos = begin(key, oldValue, newValue);
    return slots.withLock(
        key,
        slot -> {
          statistics.recordGet(slot.isPresent(), startNanos);
          if (slot.holds(oldValue)) {
            writeAndSet(slot, newValue, startNanos);
            return true;
          }
          slot.recordAccess();
          return false;
        });
  }

  @Override
  public boolean replace(K key, V value) {
    return getAndReplace(key, value) != null;
  }

  @Override
  @SuppressWarnings("NullAway") // JSR-107 returns null if the key was absent
  public V getAndReplace(K key, V value) {
    long startNanos = begin(key, value);
    return slots.withLock(
        key,
        slot -> {
          statistics.recordGet(slot.isPresent(), startNanos);
          V old = slot.value();
          if (old != null) {
            writeAndSet(slot, value, startNanos);
          }
          return old;
        });
  }

  @Override
  public void removeAll(Set<? extends K> keys) {
    long startNanos = beginAll(keys);
    Set<K> removable = new HashSet<>(keys);
    changeAll(
        removable,
        () -> {
          CacheException failure = loaderWriter.deleteAll(removable);
          removable.forEach(key -> slots.withLock(key, slot -> removeFromCache(slot, startNanos)));
          return failure;
        });
  }

  @Override
  public void removeAll() {
    requireOpen();
    slots.supersedeLoads();
    removeAll(slots.keys());
  }

  @Override
  public void clear() {
    requireOpen();
    slots.clear();
  }

  @Override
  @SuppressWarnings("NullAway") // the processor may return null
  public <T> T invoke(K key, EntryProcessor<K, V, T> processor, Object... arguments) {
    long startNanos = begin(key, processor);
    return slots.withLock(
        key,
        slot -> {
          statistics.recordGet(slot.isPresent(), startNanos);
          if (slot.isPresent() || !loaderWriter.readsThrough()) {
            return process(slot, processor, arguments, startNanos, null);
          }
          return slots.loading(
              Set.of(key), load -> process(slot, processor, arguments, startNanos, load));
        });
  }

  /** Runs a processor and applies its change. The load is null if the processor cannot load. */
  private <T> T process(
      JCacheEntryStore<K, V>.Slot slot,
      EntryProcessor<K, V, T> processor,
      Object[] arguments,
      long startNanos,
      LoadRegistry.@Nullable Load<K> load) {
    ProcessedEntry<K, V> entry = new ProcessedEntry<>(slot.key, slot.value(), loaderWriter, slots);
    T result;
    try {
      result = processor.process(entry, arguments);
    } catch (EntryProcessorException e) {
      throw e;
    } catch (Exception e) {
      throw new EntryProcessorException("the processor failed", e);
    }
    V value = entry.value();
    if (entry.change() == Change.REMOVED) {
      deleteAndRemove(slot, startNanos);
    } else if (entry.change() == Change.READ) {
      slot.recordAccess();
    } else if (value != null && entry.change() == Change.SET) {
      writeAndSet(slot, value, startNanos);
    } else if (value != null && entry.change() == Change.LOADED) {
      slot.setLoaded(value, Objects.requireNonNull(load));
    }
    return result;
  }

  @Override
  public <T> Map<K, EntryProcessorResult<T>> invokeAll(
      Set<? extends K> keys, EntryProcessor<K, V, T> processor, Object... arguments) {
    beginAll(keys);
    begin(processor);
    Map<K, EntryProcessorResult<T>> results = new HashMap<>();
    for (K key : keys) {
      try {
        T result = invoke(key, processor, arguments);
        if (result != null) {
          results.put(key, () -> result);
        }
      } catch (CacheException e) {
        results.put(
            key,
            () -> {
              throw e instanceof EntryProcessorException own ? own : new EntryProcessorException(e);
            });
      }
    }
    return results;
  }

  @Override
  public Iterator<Entry<K, V>> iterator() {
    requireOpen();
    Iterator<K> keys = slots.keyIterator();
    return new Iterator<>() {
      private @Nullable Entry<K, V> next;

      // The stored keys, because the caller may change the copy in an entry.
      private @Nullable K nextKey;
      private @Nullable K lastKey;

      @Override
      public boolean hasNext() {
        while (next == null && keys.hasNext()) {
          K key = keys.next();
          nextKey = key;
          V value = slots.copyOrNull(slots.peek(key));
          next = value == null ? null : new JCacheEntry<>(slots.copy(key), value);
        }
        return next != null;
      }

      @Override
      public Entry<K, V> next() {
        requireOpen();
        long startNanos = statistics.start();
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        Entry<K, V> current = Objects.requireNonNull(next);
        if (!expirations.ignoresAccess()) {
          slots.access(current.getKey());
        }
        statistics.recordGet(true, startNanos);
        lastKey = nextKey;
        next = null;
        return current;
      }

      @Override
      public void remove() {
        if (lastKey == null) {
          throw new IllegalStateException("no entry to remove: call next first");
        }
        JCache.this.remove(slots.copy(lastKey));
        lastKey = null;
      }
    };
  }

  @Override
  public void registerCacheEntryListener(CacheEntryListenerConfiguration<K, V> configuration) {
    requireOpen();
    listeners.add(configuration);
    settings.addCacheEntryListenerConfiguration(configuration);
  }

  @Override
  public void deregisterCacheEntryListener(CacheEntryListenerConfiguration<K, V> configuration) {
    requireOpen();
    listeners.remove(configuration);
    settings.removeCacheEntryListenerConfiguration(configuration);
  }

  @Override
  public <C extends Configuration<K, V>> C getConfiguration(Class<C> type) {
    return Unwrapping.to(type, new Settings<>(settings));
  }

  void registerMBeans() {
    enableManagement(settings.isManagementEnabled());
    enableStatistics(settings.isStatisticsEnabled());
  }

  void enableManagement(boolean enabled) {
    settings.setManagementEnabled(enabled);
    MBeanRegistrar.setRegistered(
        enabled, "CacheConfiguration", this, new MBeanRegistrar.Description(settings));
  }

  void enableStatistics(boolean enabled) {
    settings.setStatisticsEnabled(enabled);
    statistics.enable(enabled);
    MBeanRegistrar.setRegistered(enabled, "CacheStatistics", this, statistics);
  }

  @Override
  public void close() {
    if (!closed) {
      enableManagement(false);
      enableStatistics(false);
      manager.forget(this);
      discard();
    }
  }

  /**
   * Releases the entries and resources. For a cache that the manager never registered, this is all
   * that closing requires.
   */
  void discard() {
    closed = true;
    slots.entries().invalidateAll();
    listeners.close();
    expirations.close();
    loaderWriter.close();
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public CacheManager getCacheManager() {
    return manager;
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    return Unwrapping.to(type, this, slots.entries());
  }
}
