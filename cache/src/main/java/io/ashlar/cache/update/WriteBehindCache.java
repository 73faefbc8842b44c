package io.ashlar.cache.update;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.LocalCache;
import io.ashlar.cache.task.ChangeTracker;
import io.ashlar.cache.update.DirtyKeys.Dirty;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A write-behind cache: writes return immediately and reach the store a little later, in batches.
 *
 * <pre>{@code
 * WriteBehindCache<Long, User> users =
 *     WriteBehindCache.builder(cache, repository::find, repository::write).build();
 * users.put(42L, user); // returns immediately
 * users.close(); // returns when everything is written, or throws
 * }</pre>
 *
 * <h2>How it works</h2>
 *
 * A changed key is <em>dirty</em> until the store has its latest change. Dirty keys are in a
 * separate table, not in the cache, with one slot per key. A later change replaces an earlier one
 * that was not written yet (coalescing), so a counter that is put a thousand times per second costs
 * one write per second. Reads look in that table first. So an unwritten value cannot be evicted,
 * and no read goes to the store for a value that the store does not have yet: every thread reads
 * its own writes.
 *
 * <p>A key is written {@link WriteBehindCacheBuilder#delay} after it became dirty, which gives
 * changes time to coalesce. Due keys are written in batches. When the store has acknowledged a
 * batch, its values are put into the cache (or removed from it, if they were deleted), and only
 * then do the keys stop being dirty. A load that read the old value meanwhile is superseded by this
 * put, and no load that begins later can read the old value.
 *
 * <h2>Order</h2>
 *
 * The store receives the changes of each key in the order in which they were made, though not all
 * of them, and never an older one after it has acknowledged a newer one. The reason is that a key
 * is in only one batch at a time, even with several {@link WriteBehindCacheBuilder#writers}, and
 * that a retry writes the latest change, not the one that failed. There is no order between
 * different keys.
 *
 * <h2>Failures</h2>
 *
 * A failed batch is retried with exponential backoff. Retries and new keys are written in the order
 * in which they become due. With each failure, the keys are retried in batches of half the size, so
 * a change that the store rejects is soon written alone. Once retries succeed, their batches grow
 * again. By default changes are retried indefinitely. With {@link
 * WriteBehindCacheBuilder#onDeadLetter}, a change that has failed a given number of times is passed
 * to a handler. The number of dirty keys is limited, and {@link OverflowPolicy} determines what
 * happens to changes beyond that limit.
 *
 * <p><b>Limitations.</b> Write-behind is not durable: until a change is written it exists only in
 * this process, and a crash loses it. If that is not acceptable, use {@link WriteThroughCache}. It
 * also does not coordinate with other processes: their changes to the same keys are overwritten.
 *
 * <p>Thread-safe. The cache must be used only through this object; otherwise its readers see old
 * values. A put is O(1) and briefly takes one lock. A read is a lookup in the table of dirty keys,
 * followed by the cache's {@code get}, and takes no lock of this class. Loader, writer, handler and
 * cache are called without the lock. The keys' {@code equals} and {@code hashCode}, the ticker, the
 * random generator and the scheduler's {@code schedule} run under it.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class WriteBehindCache<K, V> implements Cache<K, V>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WriteBehindCache.class);

  private static final int MIN_ATTEMPTS_WHILE_CLOSING = 4;

  private enum State {
    OPEN,
    CLOSING,
    CLOSED
  }

  private final LocalCache<K, V> cache;
  private final CacheLoader<? super K, ? extends V> loader;
  private final StoreWriter<K, V> writer;
  private final WrittenValues<K, V> values;
  private final DeadLetterHandler<K, V> deadLetters;
  private final OverflowPolicy whenFull;
  private final int maxDirty;
  private final int writers;
  private final long delayNanos;
  private final long closeNanos;
  private final Backoff backoff;
  private final LongSupplier ticker;
  private final ScheduledExecutorService scheduler;
  private final boolean ownsScheduler;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition room = lock.newCondition();

  // All fields below are guarded by the lock, except that the latest changes of dirty keys may be
  // read without it.
  private final DirtyKeys<K, V> dirty;

  /** The changes given up while closing and, once closed, those that were not written. */
  private final List<Change<K, V>> unwritten = new ArrayList<>();

  private State state = State.OPEN;
  private @Nullable Future<?> timeLimit;

  /**
   * The threads that are currently writing. If one of them changes a key, in the dead-letter
   * handler or in a listener of the cache, it must not wait for space that it has to free itself.
   */
  private final List<Thread> writing = new ArrayList<>();

  /** The number of calls of the dead-letter handler that are in progress. */
  private int handlers;

  /** Whether a task is scheduled, and for when. */
  private boolean scheduled;

  private long scheduledFor;

  private long changes;
  private long coalesced;
  private long calls;
  private long failedCalls;
  private long written;
  private long deadLettered;

  WriteBehindCache(WriteBehindCacheBuilder<K, V> options) {
    cache = options.cache;
    values = new WrittenValues<>(cache);
    loader = options.loader;
    writer = options.writer;
    deadLetters = options.deadLetters;
    whenFull = options.whenFull;
    maxDirty = options.maxDirty;
    writers = options.writers;
    delayNanos = options.delayNanos;
    closeNanos = options.closeNanos;
    backoff = options.backoff();
    ticker = options.ticker;
    ownsScheduler = options.scheduler == null;
    scheduler = options.scheduler == null ? options.ownScheduler() : options.scheduler;
    dirty = new DirtyKeys<>(options.maxBatch, options.maximumAttempts);
  }

  /**
   * {@return a builder} Everything but the three arguments has a default.
   *
   * @param cache stores the values that the store already has; must be used only through this
   *     object
   * @param loader reads the store
   * @param writer writes the store
   * @param <K> type of the keys
   * @param <V> type of the values
   */
  public static <K, V> WriteBehindCacheBuilder<K, V> builder(
      LocalCache<K, V> cache,
      CacheLoader<? super K, ? extends V> loader,
      StoreWriter<K, V> writer) {
    return new WriteBehindCacheBuilder<>(cache, loader, writer);
  }

  /**
   * Returns the latest value of a key: the last one put, even if it is not written yet, or else the
   * one in the cache or the store. Also works after {@link #close}.
   *
   * @param key the key
   * @return its value, or null if there is none
   * @throws io.ashlar.cache.CacheLoadException if the value had to be loaded and the load failed
   */
  @Override
  public @Nullable V get(K key) {
    Objects.requireNonNull(key, "key");
    Change<K, V> pending = dirty.pending(key);
    return pending != null ? pending.value() : cache.get(key, loader);
  }

  /**
   * Sets the value of a key. Readers see it immediately; the store receives it later.
   *
   * @param key the key
   * @param value its new value
   * @throws DirtyLimitException if the limit of dirty keys is reached, with {@link
   *     OverflowPolicy#REJECT}; or if the thread was interrupted while it waited for space, with
   *     {@link OverflowPolicy#BLOCK}, in which case its interrupt flag is set. Nothing has changed
   * @throws StoreWriteException if the limit of dirty keys is reached and the store failed, with
   *     {@link OverflowPolicy#WRITE_NOW}
   * @throws IllegalStateException if this write-behind cache is closed
   */
  @Override
  public void put(K key, V value) {
    change(Change.put(key, value));
  }

  /**
   * Deletes a key. Readers see the deletion immediately; the store receives it later.
   *
   * @param key the key
   * @throws DirtyLimitException as for {@link #put}
   * @throws StoreWriteException as for {@link #put}
   * @throws IllegalStateException if this write-behind cache is closed
   */
  @Override
  public void delete(K key) {
    change(Change.delete(key));
  }

  /**
   * Removes a value from memory, because the store was changed by others. A change that is not
   * written yet is kept: it is newer than what the store has.
   *
   * @param key the key
   */
  @Override
  public void invalidate(K key) {
    values.invalidate(key);
  }

  /** Returns the name of the underlying local cache. */
  @Override
  public String name() {
    return cache.name();
  }

  private void change(Change<K, V> change) {
    Dirty<K, V> mine = null;
    long due = ticker.getAsLong() + delayNanos;
    lock.lock();
    try {
      requireOpen();
      boolean accepted = coalesce(change);
      while (!accepted) {
        if (dirty.size() < maxDirty || writing.contains(Thread.currentThread())) {
          dirty.add(change, due);
          accepted = true;
        } else {
          mine = overflow(change);
          accepted = mine != null || coalesce(change); // the key may be dirty by now
        }
      }
      changes++;
      arrange();
    } finally {
      lock.unlock();
    }
    if (mine != null) {
      writeNow(mine);
    }
  }

  private boolean coalesce(Change<K, V> change) {
    boolean replaced = dirty.replace(change);
    coalesced += replaced ? 1 : 0;
    return replaced;
  }

  /** Waits for space, rejects the change, or adds the key for this thread to write itself. */
  private @Nullable Dirty<K, V> overflow(Change<K, V> change) {
    return switch (whenFull) {
      case REJECT -> throw new DirtyLimitException(maxDirty, null);
      case WRITE_NOW -> dirty.addTaken(change);
      case BLOCK -> awaitRoom();
    };
  }

  /** Waits once. The caller then checks again whether there is space. */
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  private @Nullable Dirty<K, V> awaitRoom() {
    try {
      room.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DirtyLimitException(maxDirty, e);
    }
    requireOpen();
    return null;
  }

  private void requireOpen() {
    if (state != State.OPEN) {
      throw new IllegalStateException("write-behind of cache=" + cache.name() + " is closed");
    }
  }

  /** Ensures that a task runs when the next key is due. Called with the lock held. */
  @SuppressWarnings("FutureReturnValueIgnored") // the task's result is not needed
  private void arrange() {
    if (writing.size() == writers || state == State.CLOSED) {
      return; // a writer checks again when it has finished
    }
    long now = ticker.getAsLong();
    OptionalLong next = dirty.nextDue(now, hurries());
    if (next.isEmpty() || (scheduled && next.getAsLong() - scheduledFor >= 0)) {
      return;
    }
    long due = next.getAsLong();
    try {
      scheduler.schedule(() -> wake(due), Math.max(0, due - now), TimeUnit.NANOSECONDS);
      scheduled = true;
      scheduledFor = due;
    } catch (RejectedExecutionException e) {
      LOG.atError()
          .addKeyValue("cache", cache.name())
          .setCause(e)
          .log("cache={}, the scheduler is shut down, only close() writes now", cache.name());
    }
  }

  private boolean hurries() {
    return state != State.OPEN || dirty.size() >= maxDirty;
  }

  private void wake(long due) {
    lock.lock();
    try {
      if (!scheduled || scheduledFor != due) {
        return; // superseded by a task scheduled for an earlier time
      }
      scheduled = false;
      writing.add(Thread.currentThread());
    } finally {
      lock.unlock();
    }
    try {
      writeWhatIsDue();
    } finally {
      lock.lock();
      try {
        writing.remove(Thread.currentThread());
        arrange();
      } finally {
        lock.unlock();
      }
    }
  }

  private void writeWhatIsDue() {
    boolean more = true;
    while (more && !Thread.currentThread().isInterrupted()) {
      more = writeBatch();
    }
  }

  private boolean writeBatch() {
    long now = ticker.getAsLong();
    List<Dirty<K, V>> batch;
    lock.lock();
    try {
      if (state == State.CLOSED) {
        return false;
      }
      batch = dirty.take(now, hurries());
      arrange(); // there may be work for another writer
    } finally {
      lock.unlock();
    }
    if (batch.isEmpty()) {
      return false;
    }
    Throwable failure = write(batch);
    if (failure == null) {
      acknowledged(batch);
    } else {
      failed(batch, failure);
    }
    finishIfDone();
    return true;
  }

  /**
   * Calls the writer once, and caches what it has written. Catches everything, since an exception
   * must not leave a key taken indefinitely.
   */
  private @Nullable Throwable write(List<Dirty<K, V>> batch) {
    List<ChangeTracker<K>.Watch> watches = new ArrayList<>();
    try {
      batch.forEach(dirtyKey -> watches.add(values.beginWrite(dirtyKey.key)));
      writer.write(batch.stream().map(Dirty::writing).toList());
      for (int i = 0; i < batch.size(); i++) {
        keep(batch.get(i).writing(), watches.get(i));
      }
      return null;
    } catch (Throwable e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      return e;
    } finally {
      watches.forEach(watch -> watch.close());
    }
  }

  private void acknowledged(List<Dirty<K, V>> batch) {

    long due = ticker.getAsLong() + delayNanos;
    lock.lock();
    try {
      calls++;
      written += batch.size();
      batch.forEach(key -> dirty.written(key, due));
      room.signalAll();
      arrange(); // a newer change may be queued, and WRITE_NOW callers do not check again
    } finally {
      lock.unlock();
    }
  }

  /**
   * Updates the cache with what the store now has. The key is still dirty, so reads do not reach
   * the cache yet.
   */
  private void keep(Change<K, V> change, ChangeTracker<K>.Watch watch) {
    try {
      values.keep(change, watch);
    } catch (Throwable e) { // an Error, too, must not leave the key taken indefinitely
      LOG.atWarn()
          .addKeyValue("cache", cache.name())
          .setCause(e)
          .log("cache={}, a written value cannot be cached", cache.name());
    }
  }

  private void failed(List<Dirty<K, V>> batch, Throwable failure) {
    LOG.atWarn()
        .addKeyValue("cache", cache.name())
        .addKeyValue("count", batch.size())
        .setCause(failure)
        .log("cache={}, {} changes were not written", cache.name(), batch.size());
    long now = ticker.getAsLong();
    List<Dirty<K, V>> lastAttempts = new ArrayList<>();
    lock.lock();
    try {
      calls++;
      failedCalls++;
      long maxPauseNanos =
          state == State.OPEN
              ? Long.MAX_VALUE
              : Math.max(1, closeNanos / MIN_ATTEMPTS_WHILE_CLOSING);
      double shorter = backoff.draw();
      for (Dirty<K, V> key : batch) {
        int failures = dirty.failed(key);
        if (failures == 0) {
          lastAttempts.add(key);
        } else {
          dirty.retry(key, now + Math.min(backoff.nanos(failures, shorter), maxPauseNanos));
        }
      }
    } finally {
      lock.unlock();
    }
    lastAttempts.forEach(key -> giveUp(key, failure));
  }

  private void giveUp(Dirty<K, V> key, Throwable failure) {
    Change<K, V> change = key.writing();
    cache.invalidate(key.key); // the next read gets the store's value
    long due = ticker.getAsLong() + delayNanos;
    lock.lock();
    try {
      room.signalAll();
      if (!dirty.drop(key, due)) {
        return; // a newer change replaces this one
      }
      deadLettered++;
      // Closing must not end, and the process with it, before the handler returns.
      handlers++;
      if (state == State.CLOSING) {
        unwritten.add(change);
      }
    } finally {
      lock.unlock();
    }
    try {
      deadLetters.handle(change, failure);
    } catch (Throwable e) { // an Error, too, must not prevent the end of close
      LOG.atError()
          .addKeyValue("cache", cache.name())
          .setCause(e)
          .log("cache={}, the dead-letter handler failed, a change is lost", cache.name());
    } finally {
      lock.lock();
      try {
        handlers--;
      } finally {
        lock.unlock();
      }
    }
  }

  private void writeNow(Dirty<K, V> mine) {
    Throwable failure = write(List.of(mine));
    if (failure == null) {
      acknowledged(List.of(mine));
    } else {
      cache.invalidate(mine.key); // the next read gets the store's value
      long due = ticker.getAsLong() + delayNanos;
      lock.lock();
      try {
        room.signalAll();
        dirty.drop(mine, due);
        changes--;
        calls++;
        failedCalls++;
        arrange(); // a newer change may have been queued
      } finally {
        lock.unlock();
      }
    }
    finishIfDone();
    if (failure != null) {
      throw new StoreWriteException(mine.key, failure);
    }
  }

  /**
   * Rejects further changes and writes all remaining ones without delay. Failed changes are retried
   * immediately and then with the usual backoff, which is capped at a quarter of the close timeout.
   * Does not block, which makes it suitable for simulated time.
   *
   * @return a future that completes when everything is written. It fails with an {@link
   *     UnwrittenChangesException} if a change was given up meanwhile or is not written after
   *     {@link WriteBehindCacheBuilder#closeTimeout}
   */
  public CompletableFuture<Void> closeAsync() {
    long now = ticker.getAsLong();
    lock.lock();
    try {
      if (state != State.OPEN) {
        return closed.copy();
      }
      state = State.CLOSING;
      dirty.retryNow(now);
      room.signalAll();
      arrange();
    } finally {
      lock.unlock();
    }
    finishIfDone();
    limitTime();
    return closed.copy();
  }

  /**
   * Adds an action that runs once when this cache is closed, or immediately if it is closed
   * already.
   *
   * @param action for example the removal of meters; its exceptions are ignored
   */
  public void onClose(Runnable action) {
    CompletableFuture<?> unused = closed.whenComplete((nothing, failure) -> action.run());
  }

  private void limitTime() {
    if (closed.isDone()) {
      return;
    }
    try {
      Future<?> limit = scheduler.schedule(this::timeIsUp, closeNanos, TimeUnit.NANOSECONDS);
      lock.lock();
      try {
        timeLimit = limit;
      } finally {
        lock.unlock();
      }
    } catch (RejectedExecutionException e) {
      writeWhatIsDue(); // the scheduler is shut down: try each key once, in this thread
      timeIsUp();
    }
  }

  /**
   * Rejects further changes, writes all remaining ones and waits until they are written, but at
   * most for {@link WriteBehindCacheBuilder#closeTimeout}. An interrupt ends both the wait and the
   * writing; the interrupt flag is set.
   *
   * @throws UnwrittenChangesException if some changes could not be written; contains all of them.
   *     Thrown again by every further call
   */
  @Override
  public void close() {
    CompletableFuture<Void> closing = closeAsync();
    try {
      closing.get(closeNanos, TimeUnit.NANOSECONDS);
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      timeIsUp();
    } catch (ExecutionException | TimeoutException e) {
      timeIsUp();
    }
    List<Change<K, V>> missing = unwritten();
    if (!missing.isEmpty()) {
      throw new UnwrittenChangesException(missing); // a separate exception for each caller
    }
  }

  private List<Change<K, V>> unwritten() {
    lock.lock();
    try {
      return List.copyOf(unwritten);
    } finally {
      lock.unlock();
    }
  }

  private void finishIfDone() {
    finish(false);
  }

  private void timeIsUp() {
    finish(true);
  }

  private void finish(boolean nowOrNever) {
    List<Change<K, V>> missing;
    lock.lock();
    try {
      boolean idle = dirty.size() == 0 && handlers == 0;
      if (state != State.CLOSING || !(nowOrNever || idle)) {
        return;
      }
      state = State.CLOSED;
      unwritten.addAll(dirty.changes());
      missing = List.copyOf(unwritten);
      if (timeLimit != null) {
        timeLimit.cancel(false);
      }
    } finally {
      lock.unlock();
    }
    if (ownsScheduler) {
      scheduler.shutdown();
    }
    if (missing.isEmpty()) {
      closed.complete(null);
    } else {
      closed.completeExceptionally(new UnwrittenChangesException(missing));
    }
  }

  /**
   * Returns the statistics since this cache was built.
   *
   * @return the counts, all taken at one instant
   */
  public WriteBehindStats stats() {
    lock.lock();
    try {
      return new WriteBehindStats(
          changes, coalesced, calls, failedCalls, written, deadLettered, dirty.size());
    } finally {
      lock.unlock();
    }
  }

  @Override
  public String toString() {
    return "WriteBehindCache[" + cache + ", " + stats() + "]";
  }
}
