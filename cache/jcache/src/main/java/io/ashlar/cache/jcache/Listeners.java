package io.ashlar.cache.jcache;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.Factory;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryEventFilter;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryListener;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/**
 * The listeners of a cache. All of them, including the asynchronous ones, are called after the
 * change, in the thread that caused it.
 */
final class Listeners<K, V> {
  private final List<Registration<K, V>> registrations = new CopyOnWriteArrayList<>();

  private record Registration<K, V>(
      CacheEntryListenerConfiguration<K, V> configuration,
      CacheEntryListener<? super K, ? super V> listener,
      @Nullable CacheEntryEventFilter<? super K, ? super V> filter) {

    boolean wants(EventType type) {
      return switch (type) {
        case CREATED -> listener instanceof CacheEntryCreatedListener;
        case UPDATED -> listener instanceof CacheEntryUpdatedListener;
        case REMOVED -> listener instanceof CacheEntryRemovedListener;
        case EXPIRED -> listener instanceof CacheEntryExpiredListener;
      };
    }

    @SuppressWarnings("unchecked") // a listener for supertypes takes these events, too
    void deliver(CacheEntryEvent<K, V> event) {
      if (!wants(event.getEventType()) || (filter != null && !filter.evaluate(event))) {
        return;
      }
      List<CacheEntryEvent<? extends K, ? extends V>> one = List.of(event);
      Iterable<CacheEntryEvent<? extends K, ? extends V>> events = one;
      switch (event.getEventType()) {
        case CREATED -> ((CacheEntryCreatedListener<K, V>) listener).onCreated(events);
        case UPDATED -> ((CacheEntryUpdatedListener<K, V>) listener).onUpdated(events);
        case REMOVED -> ((CacheEntryRemovedListener<K, V>) listener).onRemoved(events);
        case EXPIRED -> ((CacheEntryExpiredListener<K, V>) listener).onExpired(events);
      }
    }
  }

  void add(CacheEntryListenerConfiguration<K, V> configuration) {
    if (registrations.stream().anyMatch(known -> known.configuration.equals(configuration))) {
      throw new IllegalArgumentException("this listener is already registered");
    }
    Factory<CacheEntryEventFilter<? super K, ? super V>> filter =
        configuration.getCacheEntryEventFilterFactory();
    registrations.add(
        new Registration<>(
            configuration,
            configuration.getCacheEntryListenerFactory().create(),
            filter == null ? null : filter.create()));
  }

  void remove(CacheEntryListenerConfiguration<K, V> configuration) {
    removeIf(known -> known.configuration.equals(configuration));
  }

  void close() {
    removeIf(known -> true);
  }

  private void removeIf(Predicate<Registration<K, V>> predicate) {
    List<Registration<K, V>> removed = registrations.stream().filter(predicate).toList();
    registrations.removeAll(removed);
    removed.forEach(
        registration -> Closeables.closeAll(registration.listener, registration.filter));
  }

  boolean anyWants(EventType type) {
    if (registrations.isEmpty()) {
      return false; // Every read asks, and most caches have no listener.
    }
    for (Registration<K, V> registration : registrations) {
      if (registration.wants(type)) {
        return true;
      }
    }
    return false;
  }

  /** Calls all listeners, and then throws the first failure of a synchronous one. */
  void deliver(CacheEntryEvent<K, V> event) {
    CacheEntryListenerException firstFailure = null;
    for (Registration<K, V> registration : registrations) {
      try {
        registration.deliver(event);
      } catch (Exception e) {
        if (firstFailure == null && registration.configuration.isSynchronous()) {
          firstFailure =
              e instanceof CacheEntryListenerException own
                  ? own
                  : new CacheEntryListenerException("a listener failed", e);
        } else {
          log(e);
        }
      }
    }
    if (firstFailure != null) {
      throw firstFailure;
    }
  }

  boolean isEmpty() {
    return registrations.isEmpty();
  }

  /** Reports the failure of a listener for which no caller waits. */
  static void log(Throwable failure) {
    System.getLogger(Listeners.class.getName())
        .log(System.Logger.Level.WARNING, "A cache entry listener has failed", failure);
  }
}
