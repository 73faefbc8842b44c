package io.ashlar.cache.load;

import static io.ashlar.cache.task.DefaultExecutor.LOST_AFTER_NANOS;

import io.ashlar.cache.AsyncLoader;
import io.ashlar.cache.BulkLoader;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.LoadInterruptedException;
import io.ashlar.cache.LoadTimeoutException;
import io.ashlar.cache.Weigher;
import io.ashlar.cache.expiry.Durations;
import io.ashlar.cache.store.EntryStore;
import io.ashlar.cache.store.Lifetime;
import io.ashlar.cache.table.Entry;
import io.ashlar.cache.task.BlockedThread;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * One load of one key, in flight or completed, called a flight for short. The thread that started
 * it runs the loader; other threads that miss the same key join it and share its outcome.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
final class InFlightLoad<K, V extends @Nullable Object> extends LoadNode {
  private static final long NOT_OUTDATED = Long.MAX_VALUE;
  private static final long FIRST_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The number of nested causes that are searched for an interrupt. */
  private static final int MAX_CAUSES = 16;

  private final K key;
  private final CountDownLatch completed = new CountDownLatch(1);

  /**
   * The entry of this flight in the table of {@link LoadRegistry}. Written once, before any thread
   * can claim the flight.
   */
  private @Nullable Entry<K, InFlightLoad<K, V>> place;

  /**
   * Completed after the latch opens. Dependent stages may run in the thread that completes the
   * load.
   */
  private final CompletableFuture<@Nullable Void> completion = new CompletableFuture<>();

  /** Whether a thread runs this flight or is about to. Guarded by the cache's lock. */
  private boolean claimed;

  /** The thread in which an asynchronous load has ended, or null. Published by the latch. */
  private @Nullable Thread completer;

  // The outcome. Written by the thread that runs this flight, or that completes an asynchronous
  // load; published by the latch.
  private @Nullable V value;
  private int weight;
  private Lifetime lifetime = Lifetime.FOREVER;
  private Set<?> tags = Set.of();
  private @Nullable Throwable failure;

  /** Whether the key was modified during the load, so that the value no longer belongs to it. */
  private boolean keyHasChanged;

  /** The number of the first invalidation that outdated the value while it was being loaded. */
  private long outdatedBy = NOT_OUTDATED;

  /**
   * The tags that were invalidated while this flight was in progress, each with the number of its
   * first invalidation; null if none was. Guarded by the cache's lock.
   */
  private @Nullable Map<Object, Long> invalidated;

  /** Whether the old value of the key is present during the load. */
  private final boolean refreshes;

  /** The thread that runs a function of the map view; null if this flight runs a loader. */
  private final @Nullable Thread updater;

  /** The expiration time that the function's result inherits. Guarded by the cache's lock. */
  private long latestEnd = Long.MAX_VALUE;

  /** Whether the outcome concerns only the thread that runs this flight. */
  private boolean isPrivate;

  /** Whether callers no longer wait for this refresh, although it has not ended. */
  private boolean abandoned;

  /** Whether the function has to run again. Guarded by the cache's lock. */
  private boolean repeats;

  /** When an executor was last given this refresh, by the ticker. Guarded by the cache's lock. */
  private long submittedAt;

  /** How long this refresh may run before a hit replaces it. Guarded by the cache's lock. */
  private long timeoutNanos = FIRST_TIMEOUT_NANOS;

  private InFlightLoad(K key, boolean refreshes, @Nullable Thread updater, long now) {
    this.key = key;
    this.refreshes = refreshes;
    this.updater = updater;
    this.submittedAt = now;
    claimed = updater != null;
    isPrivate = updater != null;
  }

  /** Creates a flight for an absent key. */
  static <K, V extends @Nullable Object> InFlightLoad<K, V> load(K key) {
    return new InFlightLoad<>(key, false, null, 0);
  }

  /** Creates a flight that refreshes the value of a key and is about to be given to an executor. */
  static <K, V extends @Nullable Object> InFlightLoad<K, V> refresh(K key, long now) {
    return new InFlightLoad<>(key, true, null, now);
  }

  /**
   * Creates a flight for a function that changes the value of a key. It is run by the thread that
   * creates it, and its result is for that thread only. Other functions and loads of the key wait
   * for its end.
   */
  static <K, V extends @Nullable Object> InFlightLoad<K, V> update(K key) {
    return new InFlightLoad<>(key, false, Thread.currentThread(), 0);
  }

  boolean refreshes() {
    return refreshes;
  }

  /** Returns whether this flight runs a function of the map view, not a loader. */
  boolean updates() {
    return updater != null;
  }

  /**
   * Makes the calling thread the one that runs this flight, if no thread does yet. Called with the
   * cache locked.
   *
   * @return false if another thread already runs it
   */
  boolean claim() {
    if (claimed) {
      return false;
    }
    claimed = true;
    return true;
  }

  /**
   * Returns whether this refresh should be given to the executor again because the executor seems
   * to have dropped it. Returns true only once per attempt. Called with the cache locked.
   */
  boolean wasDropped(long now) {
    if (claimed || now - submittedAt < LOST_AFTER_NANOS) {
      return false;
    }
    submittedAt = now;
    return true;
  }

  /**
   * Returns whether this is a refresh that has been running for so long that callers should no
   * longer wait for it. Called with the cache locked.
   */
  boolean hangs(long now) {
    return refreshes && claimed && now - submittedAt >= LOST_AFTER_NANOS;
  }

  /**
   * Returns whether this is a refresh that has run for longer than its timeout. Called with the
   * cache locked.
   */
  boolean isOverdue(long now) {
    return refreshes && claimed && now - submittedAt >= timeoutNanos;
  }

  /**
   * Creates the refresh that replaces this one. Its timeout doubles, so that a slow loader finishes
   * eventually and a hanging one takes few threads.
   */
  InFlightLoad<K, V> successor(long now) {
    InFlightLoad<K, V> next = refresh(key, now);
    next.timeoutNanos = 2 * timeoutNanos;
    return next;
  }

  /**
   * Releases all callers that wait for this flight. They request the key again. Called without the
   * lock, because stages that depend on this flight run in the calling thread.
   */
  void abandon() {
    abandoned = true;
    completeLoad();
  }

  @Override
  K key() {
    return key;
  }

  /** Sets the entry of this flight in the table. Called with the cache locked. */
  void register(Entry<K, InFlightLoad<K, V>> entry) {
    place = entry;
  }

  /** Returns the entry of this flight in the table. */
  Entry<K, InFlightLoad<K, V>> place() {
    return Objects.requireNonNull(place);
  }

  /**
   * Makes the function run again, unless it has changed its own key. Called with the cache locked.
   */
  void repeat() {
    repeats = updater != Thread.currentThread();
  }

  /** Returns whether the function has to run again. Only for the thread that ran this flight. */
  boolean repeats() {
    return repeats;
  }

  /**
   * Runs the loader in the calling thread, then determines the weight, lifetime and tags of the
   * value, and records the outcome. Throws nothing.
   */
  void run(
      CacheLoader<? super K, ? extends V> loader,
      Weigher<? super K, ? super @NonNull V> weigher,
      EntryStore<K, @NonNull V> store) {
    LoadNode enclosing = enter();
    try {
      keep(loader.load(key), weigher, store);
    } catch (Throwable e) {
      failLoad(e);
    } finally {
      leave(enclosing);
    }
  }

  /**
   * Records that the loader failed in the calling thread. If the thread was interrupted, the
   * failure concerns this thread, not the key. So the callers that joined do not share it, and one
   * of them loads the value again.
   */
  private void failLoad(Throwable cause) {
    boolean interrupted = Thread.currentThread().isInterrupted();
    Throwable next = cause;
    for (int i = 0; next != null && !interrupted && i < MAX_CAUSES; i++) {
      interrupted = next instanceof InterruptedException;
      next = next.getCause();
    }
    if (cause instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    isPrivate |= interrupted;
    fail(cause);
  }

  /** Starts an asynchronous load. Called in the thread that requested the key. */
  CompletionStage<? extends V> begin(AsyncLoader<? super K, ? extends V> loader) throws Exception {
    needLater(this);
    LoadNode enclosing = enter();
    try {
      return Objects.requireNonNull(loader.load(key), "what the loader returned");
    } finally {
      leave(enclosing);
    }
  }

  /** Records the outcome of an asynchronous load. Throws nothing. */
  void arrive(
      @Nullable V loaded,
      @Nullable Throwable cause,
      Weigher<? super K, ? super @NonNull V> weigher,
      EntryStore<K, @NonNull V> store) {
    completer = Thread.currentThread();
    if (cause != null) {
      // A stage that depends on another one wraps that one's failure.
      Throwable failed =
          cause instanceof CompletionException && cause.getCause() != null
              ? cause.getCause()
              : cause;
      isPrivate |= failed instanceof CancellationException; // concerns the caller that began it
      fail(failed);
      return;
    }
    try {
      keep(loaded, weigher, store);
    } catch (Throwable e) {
      fail(e);
    }
  }

  /**
   * Runs one loader for several flights in the calling thread. Each flight gets its value from the
   * result, and if the loader fails, all of them fail. The first flight is the one that runs, and
   * the others depend on it. So a thread that waits for any of them waits for whatever the loader
   * waits for, and cycles are detected as usual. Throws nothing.
   */
  static <K, V extends @Nullable Object> void runTogether(
      List<InFlightLoad<K, V>> together,
      BulkLoader<? super K, ? extends V> loader,
      Weigher<? super K, ? super @NonNull V> weigher,
      EntryStore<K, @NonNull V> store) {
    InFlightLoad<K, V> first = together.get(0);
    List<InFlightLoad<K, V>> others = together.subList(1, together.size());
    others.forEach(other -> other.waitFor(first));
    LoadNode enclosing = first.enter();
    try {
      Set<K> keys = new LinkedHashSet<>();
      together.forEach(flight -> keys.add(flight.key));
      Map<?, ? extends V> loaded = ask(loader, keys);
      for (InFlightLoad<K, V> flight : together) {
        flight.keep(loaded.get(flight.key), weigher, store);
      }
    } catch (Throwable e) {
      together.forEach(flight -> flight.failLoad(e));
    } finally {
      first.leave(enclosing);
      others.forEach(other -> other.waitFor(null));
    }
  }

  private static <K, V extends @Nullable Object> Map<K, V> ask(
      BulkLoader<K, V> loader, Set<? extends K> keys) throws Exception {
    return Objects.requireNonNull(
        loader.loadAll(Collections.unmodifiableSet(keys)), "what the loader returned");
  }

  private void keep(
      @Nullable V loaded,
      Weigher<? super K, ? super @NonNull V> weigher,
      EntryStore<K, @NonNull V> store) {
    if (loaded != null) {
      weight = weigher.weigh(key, loaded);
      lifetime = store.lifetime(key, loaded);
      tags = store.tags(key, loaded);
      keyHasChanged = !place().hasHash(store.hash(key));
      value = loaded;
    }
  }

  /**
   * Marks this flight as failed. An earlier failure is kept, because the exception of the loader is
   * the one that matters. Only for the thread that runs this flight, before it completes.
   */
  void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  /**
   * Returns the value to store, or null if there is none. Only for the thread that runs this
   * flight.
   */
  @Nullable V loaded() {
    return failure == null ? value : null;
  }

  /** Returns the weight of {@link #loaded}. */
  int weight() {
    return weight;
  }

  /**
   * Limits the lifetime of the function's result. The entry from which the result is derived may be
   * gone when the function returns. Called with the cache locked.
   */
  void expireNoLaterThan(long end) {
    latestEnd = end;
  }

  /** Returns how long {@link #loaded} may live from now on. */
  Lifetime lifetime(long now) {
    return latestEnd == Long.MAX_VALUE
        ? lifetime
        : new Lifetime(
            Math.min(lifetime.nanosToLive(), Math.max(0, latestEnd - now)),
            lifetime.nanosToRefresh());
  }

  /** Returns the tags of {@link #loaded}. */
  Set<?> tags() {
    return tags;
  }

  /** Records that a tag was invalidated. Called with the cache locked. */
  void invalidate(Object tag, long number) {
    if (invalidated == null) {
      invalidated = new HashMap<>();
    }
    invalidated.putIfAbsent(tag, number);
  }

  /**
   * Determines whether an invalidation has outdated the value. A null has no tags, so any
   * invalidation outdates it. Only for the thread that runs this flight, before it completes, with
   * the cache locked.
   *
   * @return true if the value is outdated
   */
  boolean isOutdated() {
    if (invalidated != null && failure == null) {
      for (Map.Entry<Object, Long> tag : invalidated.entrySet()) {
        if (value == null || tags.contains(tag.getKey())) {
          outdatedBy = Math.min(outdatedBy, tag.getValue());
        }
      }
    }
    return outdatedBy != NOT_OUTDATED;
  }

  /**
   * Returns whether a caller that joined may use the outcome of this flight, given the number of
   * invalidations it knew of when it joined.
   */
  boolean isFreshFor(long invalidations) {
    return hasCompleted() && !abandoned && !isPrivate && outdatedBy > invalidations;
  }

  /**
   * Returns whether a caller that requested a future may use the outcome of this flight.
   *
   * @param began whether that caller began this flight
   * @param invalidations the number of invalidations it knew of at that time
   */
  boolean serves(boolean began, long invalidations) {
    return began ? !abandoned : isFreshFor(invalidations);
  }

  /** Returns whether the key was modified during the load. Its value must not be stored then. */
  boolean keyHasChanged() {
    return keyHasChanged;
  }

  boolean failed() {
    return failure != null;
  }

  /** Wakes the threads that wait, without running dependent stages. */
  void releaseThreads() {
    completed.countDown();
  }

  /** Completes the flight: every caller that joined, or joins later, sees the outcome. */
  void completeLoad() {
    completed.countDown();
    completion.complete(null);
  }

  /**
   * Returns a future that completes when this flight has completed. It never fails, and callers
   * must not complete it.
   */
  CompletableFuture<@Nullable Void> completion() {
    return hasCompleted() ? CompletableFuture.completedFuture(null) : completion;
  }

  /**
   * Returns the outcome as a future, for callers that did not wait. Valid after the flight has
   * completed.
   */
  CompletableFuture<V> asFuture() {
    return failure == null
        ? CompletableFuture.completedFuture(outcome())
        : CompletableFuture.failedFuture(new CacheLoadException(key, failure));
  }

  @Override
  void runOwedStages() {
    if (hasCompleted() && Thread.currentThread().equals(completer)) {
      // Completing a future again runs those of its stages that have not started yet.
      runApart(this::completeLoad);
    }
  }

  @Override
  boolean hasCompleted() {
    return completed.getCount() == 0;
  }

  /**
   * Waits until another thread's flight has completed, or until it is a refresh that takes so long
   * that the caller should check whether to wait any longer.
   *
   * @param longestWait the longest time to wait, or null for no limit
   * @param waitedNanos the part of that time that has already passed
   */
  void join(@Nullable Duration longestWait, long waitedNanos) {
    if (!hasCompleted()) {
      awaitCompletion(longestWait, waitedNanos);
    }
  }

  /** Returns the cause of the failure, or null. */
  @Nullable Throwable failure() {
    return failure;
  }

  /** Returns the outcome for the thread that ran the flight: an error is not wrapped. */
  V ownOutcome() {
    if (failure instanceof Error error) {
      throw error;
    }
    return outcome();
  }

  /** Returns the outcome for callers that joined. */
  @SuppressWarnings("NullAway") // null only if the loader returned it, and then V includes it
  V outcome() {
    if (failure != null) {
      throw new CacheLoadException(key, failure);
    }
    return value;
  }

  private void awaitCompletion(@Nullable Duration longestWait, long waitedNanos) {
    completeDependencies();
    LoadNode waiting = joined();
    BlockedThread blocked = BlockedThread.begin(this::runner);
    try {
      if (longestWait == null) {
        if (refreshes) {
          completed.await(LOST_AFTER_NANOS, TimeUnit.NANOSECONDS);
        } else {
          completed.await();
        }
        return;
      }
      long left = Math.max(0, Durations.saturatedNanos(longestWait)) - waitedNanos;
      long wait = refreshes ? Math.min(left, LOST_AFTER_NANOS) : left;
      if (!completed.await(wait, TimeUnit.NANOSECONDS) && wait == left) {
        throw new LoadTimeoutException(key, longestWait);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LoadInterruptedException(key, e);
    } finally {
      blocked.end();
      if (waiting != null) {
        waiting.waitFor(null);
      }
    }
  }
}
