package io.ashlar.cache.store;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wakes a cache when an entry expires, so that the entry is removed even if the cache is idle.
 *
 * <p>No task runs without a reason: one is scheduled for the first entry to expire, and when it
 * runs, it schedules the next. Wake-ups are rounded up to multiples of an eighth of a second. That
 * is how late an entry may be removed, and it limits how often the cache is woken, however many
 * entries it has. (Readers treat an entry as expired from its exact nanosecond on in any case.)
 *
 * <p>If a new entry expires before the next outstanding task, an additional task is scheduled. It
 * is earlier than all others, so the outstanding tasks form a stack with the next one on top. Tasks
 * are never cancelled, since a cancelled task may stay in a scheduler's queue until its time comes.
 *
 * <p>A task references the cache weakly, so an unused cache can be garbage-collected with all its
 * entries.
 *
 * <p>All methods except {@link #schedule} are called with the cache's lock held.
 */
final class ExpiryTimer {
  private static final Logger LOG = LoggerFactory.getLogger("io.ashlar.cache.Cache");
  private static final int ROUNDED_BITS = 27; // 2^27 ns is about an eighth of a second
  private static final long MIN_DELAY_NANOS = 1L << 20;
  private static final long NEVER = Long.MAX_VALUE;

  private final String cacheName;
  private final ScheduledExecutorService scheduler;
  private final WeakReference<EntryStore<?, ?>> store;

  /** The times of the scheduled tasks, the next one on top. */
  private final Deque<Long> outstanding = new ArrayDeque<>();

  /** The time for which another task is needed. Written under the lock. */
  private volatile long wanted = NEVER;

  ExpiryTimer(String cacheName, ScheduledExecutorService scheduler, EntryStore<?, ?> store) {
    this.cacheName = cacheName;
    this.scheduler = scheduler;
    this.store = new WeakReference<>(store);
  }

  /** Records that an entry expires at the given time. */
  void expect(long end) {
    long at = ((end >>> ROUNDED_BITS) + 1) << ROUNDED_BITS;
    if (at > 0 && at < wanted && (outstanding.isEmpty() || at < outstanding.peek())) {
      wanted = at;
    }
  }

  /**
   * Records that the task scheduled for the given time is running and thus no longer outstanding.
   */
  void woken(long at) {
    while (!outstanding.isEmpty() && outstanding.peek() <= at) {
      outstanding.pop();
    }
  }

  /**
   * Schedules the task that is needed, if any. Called by any thread that does not hold the lock.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // the task logs its own failures
  void schedule() {
    EntryStore<?, ?> cache = wanted == NEVER ? null : store.get();
    if (cache == null) {
      return;
    }
    long now = cache.reader().now();
    long at;
    cache.lock.lock();
    try {
      at = wanted;
      wanted = NEVER;
      if (at == NEVER) {
        return; // another thread schedules it
      }
      outstanding.push(at);
    } finally {
      cache.lock.unlock();
    }
    long delay = Math.max(MIN_DELAY_NANOS, at - now);
    WeakReference<EntryStore<?, ?>> known = store;
    String name = cacheName;
    try {
      scheduler.schedule(() -> wake(name, known, at), delay, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The time stays on the stack, so after the scheduler has shut down, this is logged only once
      // for each earlier end.
      LOG.warn(
          "cache={}, the scheduler rejected a task, so expired entries are not removed",
          cacheName,
          e);
    }
  }

  private static void wake(String name, WeakReference<EntryStore<?, ?>> store, long at) {
    EntryStore<?, ?> cache = store.get();
    if (cache == null) {
      return;
    }
    try {
      cache.wake(at);
    } catch (RuntimeException e) {
      // Thrown by the ticker, since exceptions of listeners are caught. The next write schedules
      // another task.
      LOG.warn("cache={}, the ticker failed, so expired entries are not removed", name, e);
    }
  }

  /** Returns the number of scheduled tasks; for tests. */
  int outstanding() {
    return outstanding.size();
  }
}
