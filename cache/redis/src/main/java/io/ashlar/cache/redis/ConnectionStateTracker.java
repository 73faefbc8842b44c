package io.ashlar.cache.redis;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Combines the states of the links to one or more servers for the caches: changes may go unnoticed
 * from the moment the first link is down until the last one is up again.
 */
final class ConnectionStateTracker implements TrackingConnection.Owner {
  /** Held while the listeners are notified of link states, so that they receive them in order. */
  private final ReentrantLock lock = new ReentrantLock();

  /** The links that are down. Guarded by the lock. */
  private final Set<TrackingConnection> down = new HashSet<>();

  /** Whether the links are permanently closed. Guarded by the lock. */
  private boolean isClosed;

  /** The listener of each store that uses these links. Listeners are added under the lock. */
  private final Map<Object, Subscription> subscriptions = new ConcurrentHashMap<>();

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Subscription(byte[] prefix, RemoteListener listener) {
    void invalidated(byte[] key) {
      if (key.length >= prefix.length
          && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
        listener.invalidated(Arrays.copyOfRange(key, prefix.length, key.length));
      }
    }
  }

  void listen(Object store, byte[] prefix, RemoteListener newListener) {
    lock.lock();
    try {
      if (subscriptions.putIfAbsent(store, new Subscription(prefix, newListener)) != null) {
        throw new IllegalStateException(
            "this store already has a listener: each cache needs its own store");
      }
      if (isClosed || !down.isEmpty()) {
        newListener.lost();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Unsubscribes a store, and notifies its listener that it will miss changes from now on. */
  void stopListening(Object store) {
    lock.lock();
    try {
      Subscription ended = subscriptions.remove(store);
      if (ended != null) {
        ended.listener.lost();
      }
    } finally {
      lock.unlock();
    }
  }

  private void notifyListeners(Consumer<RemoteListener> event) {
    subscriptions.values().forEach(each -> event.accept(each.listener));
  }

  /** Records that a link is down. It was either up or has never been connected. */
  @Override
  public void down(TrackingConnection link) {
    lock.lock();
    try {
      if (link.isClosed()) {
        return; // A closed link is no longer needed, so it does not count as down.
      }
      down.add(link);
      notifyListeners(RemoteListener::lost);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void up(TrackingConnection link) {
    lock.lock();
    try {
      down.remove(link);
      notifyLinkNoLongerDown();
    } finally {
      lock.unlock();
    }
  }

  /** Forgets a link that is no longer needed. It must be closed. */
  void forget(TrackingConnection link) {
    lock.lock();
    try {
      if (down.remove(link)) {
        notifyLinkNoLongerDown();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Notifies the namespaces that are still open that the connection is permanently lost. */
  void close() {
    lock.lock();
    try {
      isClosed = true;
      notifyListeners(RemoteListener::lost);
    } finally {
      lock.unlock();
    }
  }

  /** Reports that tracking is restored or, while other links are down, only drops all copies. */
  private void notifyLinkNoLongerDown() {
    if (!isClosed && down.isEmpty()) {
      notifyListeners(RemoteListener::restored);
    } else {
      notifyListeners(RemoteListener::invalidatedAll);
    }
  }

  @Override
  public void invalidated(@Nullable List<?> keys) {
    if (keys == null) {
      notifyListeners(RemoteListener::invalidatedAll);
      return;
    }
    for (Object key : keys) {
      subscriptions.values().forEach(each -> each.invalidated((byte[]) key));
    }
  }
}
