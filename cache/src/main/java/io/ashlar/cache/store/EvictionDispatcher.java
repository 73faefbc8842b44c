package io.ashlar.cache.store;

import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.RemovalListener;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The evictions that have not been reported to the listener yet, in the order in which they
 * happened.
 *
 * <p>Notifications are queued while the cache is locked, which fixes their order. After the cache
 * is unlocked, they are reported under a lock of their own, whose holder reports everything in the
 * queue. So once a thread gets that lock after its own eviction, that eviction has been reported,
 * or the thread reports it itself. This makes the listener synchronous. {@link RemovalDispatcher}
 * needs no such lock because no thread waits for them.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class EvictionDispatcher<K, V> {
  private static final Logger LOG = LoggerFactory.getLogger(RemovalListener.class);

  private record Notice<K, V>(K key, V value, RemovalCause cause) {}

  private final String cacheName;
  private final RemovalListener<? super K, ? super V> listener;
  private final ReentrantLock reportLock = new ReentrantLock();
  private final Queue<Notice<K, V>> notices = new ConcurrentLinkedQueue<>();

  /**
   * Notifications that have not been fully reported. One that was taken from the queue may still be
   * in progress.
   */
  private final AtomicLong pending = new AtomicLong();

  public EvictionDispatcher(String cacheName, RemovalListener<? super K, ? super V> listener) {
    this.cacheName = cacheName;
    this.listener = listener;
  }

  /** Queues a notification. Called with the cache locked. */
  void add(K key, V value, RemovalCause cause) {
    pending.incrementAndGet();
    notices.add(new Notice<>(key, value, cause));
  }

  /**
   * Reports all queued notifications, and returns once every notification queued before the call
   * has been reported. Called without the cache's lock.
   */
  void report() {
    // If this thread holds the lock, the listener itself caused this call. The outer call continues
    // with the new notices.
    if (pending.get() == 0 || reportLock.isHeldByCurrentThread()) {
      return;
    }
    reportLock.lock();
    try {
      for (Notice<K, V> notice = notices.poll(); notice != null; notice = notices.poll()) {
        report(notice);
      }
    } finally {
      reportLock.unlock();
    }
  }

  private void report(Notice<K, V> notice) {
    try {
      listener.onRemoval(notice.key, notice.value, notice.cause);
    } catch (Throwable failure) {
      // Catches everything, because the caller's operation has succeeded and other notices are
      // queued behind this one.
      LOG.warn(
          "cache={}, the eviction listener failed, cause={}", cacheName, notice.cause, failure);
    } finally {
      pending.decrementAndGet();
    }
  }
}
