package io.ashlar.cache.load;

import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.RecursiveLoadException;
import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.concurrent.Blocking;
import io.ashlar.cache.store.PreparedValue;
import io.ashlar.cache.table.Entry;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The right to write a key when a loader or a remapping function has returned.
 *
 * <p>Other callers start to wait for a claim only under the cache's lock, and the claim ends under
 * that lock. The latch and the futures can therefore be created when the first caller waits, and an
 * uncontended load needs neither. The thread that runs the claim writes the outcome before it opens
 * the latch or completes the futures, which makes the outcome visible to the waiters.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
final class Claim<K, V> implements Ticket<K, V> {
  enum Kind {
    /** Loads an absent key for callers that wait. */
    LOAD,
    /** Loads a key in the background. No thread waits for it. */
    REFRESH,
    /** Runs a remapping function, which owns the key. */
    UPDATE
  }

  /** The number of nested causes that are searched for an interrupt or a cancellation. */
  private static final int MAX_CAUSES = 16;

  final Kind kind;
  final K key;
  final int hash;

  /** The node of this claim in {@link Claims}. */
  final Entry<K, Claim<K, V>> node;

  /** When the loader was called, by the ticker. */
  long startNanos;

  /** The thread that is running this claim, or null; see {@link WaitsForGraph}. */
  @Nullable Thread runner;

  /** The entry that the key had when this refresh was registered, or null. */
  @Nullable Entry<K, V> oldEntry;

  /** The value of {@link #oldEntry}, kept here because removing an entry clears its value. */
  @Nullable V oldValue;

  /** The loader's result, even if the load has failed afterwards. */
  @Nullable V loaded;

  /** The cause to report for a loaded value that is not stored. Guarded by the cache's lock. */
  RemovalCause discardCause = RemovalCause.EXPLICIT;

  /** The value whose write has discarded this load, or null. Guarded by the cache's lock. */
  @Nullable V replacement;

  private @Nullable PreparedValue<V> result;
  private @Nullable Throwable failure;

  /** Whether the failure says nothing about the key, so that other callers should try again. */
  private boolean wasAborted;

  // Guarded by the cache's lock until the claim has ended.
  private boolean hasEnded;
  private @Nullable CountDownLatch latch;

  /**
   * One for each asynchronous caller that still waits. A caller removes its own without the lock.
   */
  private @Nullable Set<CompletableFuture<Claim<K, V>>> futures;

  /**
   * Creates a claim that the calling thread runs, unless it is a refresh.
   *
   * @param heldKey the form in which tables hold the key
   */
  Claim(Kind kind, K key, K heldKey, int hash) {
    this.kind = kind;
    this.key = key;
    this.hash = hash;
    node = new Entry<>(heldKey, hash, this);
    runner = kind == Kind.REFRESH ? null : Thread.currentThread();
  }

  @Override
  public Claim<K, V> own() {
    return this;
  }

  /** Records the loader's result, which is null if the key has no value. */
  void succeed(@Nullable PreparedValue<V> loaded) {
    result = loaded;
  }

  /**
   * Records a failure, unless one is already recorded. The first failure is kept because it is the
   * one that the loader threw.
   */
  void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
      result = null;
    }
  }

  /** Records that a blocking loader has failed in the calling thread, perhaps by an interrupt. */
  void failInThread(Throwable cause) {
    if (cause instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    wasAborted = Thread.currentThread().isInterrupted() || isCancellation(cause);
    fail(cause);
  }

  /** Records that the stage of an asynchronous loader has failed or was cancelled. */
  void failInStage(Throwable cause) {
    // A stage that depends on another one wraps that one's failure.
    Throwable unwrapped =
        cause instanceof CompletionException && cause.getCause() != null ? cause.getCause() : cause;
    wasAborted = isCancellation(unwrapped);
    fail(unwrapped);
  }

  /** Returns whether a load has failed only because the caller that ran it gave up. */
  private static boolean isCancellation(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(cause ->
            cause instanceof InterruptedException || cause instanceof CancellationException);
  }

  @Nullable PreparedValue<V> result() {
    return result;
  }

  /** Returns whether a refresh has returned the very object that the key had before. */
  @SuppressWarnings("ReferenceEquality")
  boolean hasKeptOldValue() {
    return loaded != null && loaded == oldValue;
  }

  /**
   * Returns whether the loader has returned a value that is neither the same object as {@link
   * #oldValue} nor the same object as {@link #replacement}.
   */
  @SuppressWarnings("ReferenceEquality")
  boolean hasLoadedNewValue() {
    return loaded != null && loaded != oldValue && loaded != replacement;
  }

  @Nullable Throwable failure() {
    return failure;
  }

  /** Returns whether a caller that has waited for this claim may use its outcome. */
  boolean isShared() {
    return kind != Kind.UPDATE && !wasAborted;
  }

  /** Returns the loaded value, or throws the failure of the load. */
  @Nullable V outcome() {
    throwIfFailed(key);
    return result == null ? null : result.value();
  }

  /**
   * Throws an unchecked failure as it is, and wraps a checked one.
   *
   * @param requested the key or keys that the loader was given
   */
  void throwIfFailed(Object requested) {
    if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    } else if (failure instanceof Error error) {
      throw error;
    } else if (failure != null) {
      throw new CacheLoadException(requested, failure);
    }
  }

  /** Prepares for a thread that will wait. Called with the lock held. */
  Claim<K, V> expectWaiter() {
    if (latch == null) {
      latch = new CountDownLatch(hasEnded ? 0 : 1);
    }
    return this;
  }

  /**
   * Returns a new future that completes when this claim has ended. Called with the lock held.
   *
   * @param caller the result of the waiting caller. If that completes first, for example by a
   *     timeout, the claim forgets the future, so that abandoned waits do not pile up behind a
   *     hanging load
   */
  // The stage only cleans up, and the set compares its futures by identity.
  @SuppressWarnings({"FutureReturnValueIgnored", "UndefinedEquals"})
  CompletableFuture<Claim<K, V>> futureFor(CompletableFuture<?> caller) {
    if (hasEnded) {
      return CompletableFuture.completedFuture(this);
    }
    if (futures == null) {
      futures = Collections.synchronizedSet(new LinkedHashSet<>());
    }
    Set<CompletableFuture<Claim<K, V>>> waiting = futures;
    CompletableFuture<Claim<K, V>> future = new CompletableFuture<>();
    waiting.add(future);
    caller.handle((value, thrown) -> waiting.remove(future));
    return future;
  }

  /** Returns whether a caller has asked for a future of this claim. Called with the lock held. */
  boolean hasFuture() {
    return futures != null;
  }

  /** Ends this claim and wakes the threads that wait. Called with the lock held. */
  void end() {
    hasEnded = true;
    runner = null;
    if (latch != null) {
      latch.countDown();
    }
  }

  /** Runs the stages that depend on this claim. Called after {@link #end}, without the lock. */
  void completeFutures() {
    if (futures != null) {
      List.copyOf(futures).forEach(future -> future.complete(this));
    }
  }

  /**
   * Waits until this claim has ended. Called after {@link #expectWaiter}, without the lock.
   *
   * @throws RecursiveLoadException if that would deadlock
   */
  void await() throws InterruptedException {
    WaitsForGraph.addEdge(() -> this);
    try {
      Blocking.await(Objects.requireNonNull(latch));
    } finally {
      WaitsForGraph.removeEdge();
    }
  }

  /** Waits as {@link #await} does, but keeps an interrupt for later, as a monitor would. */
  void awaitUninterruptibly() {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          await();
          return;
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
