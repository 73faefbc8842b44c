package io.ashlar.cache.store;

import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.RemovalListener;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The removals that have not been reported to the listener yet, in the order in which they
 * happened.
 *
 * <p>Notifications are queued while the cache is locked, which fixes their order. After the cache
 * is unlocked, the first thread to call {@link #report} reports them; a thread that finds another
 * one reporting leaves its own notifications to it. A count of calls decides which thread reports:
 * the one that raised it from 0 continues until it can lower it to 0 again. So a notification
 * queued before a call is always reported, either by that call or by the thread that was reporting
 * at the time.
 *
 * <p>A reporting thread continues until the queue is empty, or until it has reported a number of
 * removals that it did not cause. If other threads queue notifications faster than the listener
 * processes them, it hands the rest over to the cache's executor and returns to its own work.
 *
 * <p>The queue is unbounded. A removing thread cannot be made to wait for the listener, since the
 * listener may itself be waiting for that thread. A notification cannot be dropped either, since it
 * may be the only chance to close the removed value. So the length of the queue is reported ({@link
 * #pending}), not limited.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class RemovalDispatcher<K, V> {
  private static final Logger LOG = LoggerFactory.getLogger(RemovalListener.class);

  /** The number of notifications that a caller reports even if it has not caused them. */
  public static final int MAX_FOR_OTHERS = 64;

  private record Notice<K, V>(@Nullable K key, V value, RemovalCause cause) {}

  private final String cacheName;
  private final RemovalListener<? super K, ? super V> listener;
  private final Executor executor;
  private final Queue<Notice<K, V>> notices = new ConcurrentLinkedQueue<>();

  /**
   * The number of notifications not yet reported. Counted separately, because the queue's own size
   * takes O(n).
   */
  private final AtomicLong pending = new AtomicLong();

  /** A long, because every operation of the cache increments it while a listener hangs. */
  private final AtomicLong calls = new AtomicLong();

  public RemovalDispatcher(
      String cacheName, RemovalListener<? super K, ? super V> listener, Executor executor) {
    this.cacheName = cacheName;
    this.listener = listener;
    this.executor = executor;
  }

  /**
   * Queues a notification; the key is null if it was garbage-collected. Called with the cache
   * locked.
   */
  void add(@Nullable K key, V value, RemovalCause cause) {
    pending.incrementAndGet(); // first, or a fast reporter would make the count negative
    notices.add(new Notice<>(key, value, cause));
  }

  long pending() {
    return pending.get();
  }

  /**
   * Reports the queued notifications, unless another thread is reporting or this call comes from
   * the listener.
   */
  void report() {
    if (notices.isEmpty() || calls.getAndIncrement() > 0) {
      return;
    }
    // No other thread was reporting, so this call caused nearly all notices that are queued now.
    if (!reportAll(pending.get() + MAX_FOR_OTHERS)) {
      handOver();
    }
  }

  private void handOver() {
    try {
      executor.execute(() -> reportAll(Long.MAX_VALUE));
    } catch (RuntimeException | Error noThread) { // whatever the executor throws
      calls.set(0); // the next operation reports the rest
    }
  }

  /**
   * Reports notifications until none is left, or until a number of them was reported. In the latter
   * case, the caller is still the one that has to report.
   *
   * @return whether none is left
   */
  private boolean reportAll(long maxNotices) {
    long left = maxNotices;
    long seen = 1;
    try {
      while (seen != 0) {
        left = reportQueued(left);
        if (left == 0 && !notices.isEmpty()) {
          return false;
        }
        seen = calls.addAndGet(-seen);
      }
      return true;
    } catch (RuntimeException | Error e) {
      calls.set(0); // even the logging failed; the next operation reports the rest
      throw e;
    }
  }

  /** Reports queued notifications and returns how many more may be reported. */
  @SuppressWarnings("NullAway") // the key is null only if the cause is COLLECTED
  private long reportQueued(long maxNotices) {
    long left = maxNotices;
    while (left > 0) {
      Notice<K, V> notice = notices.poll();
      if (notice == null) {
        break;
      }
      left--;
      try {
        listener.onRemoval(notice.key, notice.value, notice.cause);
      } catch (Throwable failure) {
        // Catches everything, because the caller's operation has succeeded and other notices are
        // queued behind this one.
        LOG.warn(
            "cache={}, the removal listener failed, cause={}", cacheName, notice.cause, failure);
      } finally {
        pending.decrementAndGet();
      }
    }
    return left;
  }
}
