package io.ashlar.cache.generated;

import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.Caller;
import io.ashlar.cache.RemovalCause;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One call of a loader, which returns only when the test releases it. */
final class HeldBatch {
  /** The load or refresh of one key, and its outcome in the model. */
  static final class Load {
    final int key;
    final boolean isRefresh;
    final HeldBatch batch;

    /** The value that {@code reload} has received, if it was called. */
    @Nullable Integer oldValue;

    /** When the value that a refresh should replace was written, if the key had one. */
    @Nullable Long oldWrittenAt;

    /** What has discarded this load, or null. */
    @Nullable RemovalCause discardedBy;

    boolean hasEnded;
    boolean hasFailed;
    @Nullable Integer value;

    private Load(int key, boolean isRefresh, HeldBatch batch) {
      this.key = key;
      this.isRefresh = isRefresh;
      this.batch = batch;
    }
  }

  final List<Load> loads = new ArrayList<>();

  /** The keys that the cache has passed to the loader, or null if it has not called it. */
  volatile @Nullable Set<?> requested;

  /** The thread of a blocking loader, or null if the loader is asynchronous. */
  volatile @Nullable Thread runner;

  private final CompletableFuture<Map<Integer, Integer>> stage = new CompletableFuture<>();
  private volatile boolean hasReturned;
  private volatile boolean isInterruptedInChannel;

  Load add(int key, boolean isRefresh) {
    Load load = new Load(key, isRefresh, this);
    loads.add(load);
    return load;
  }

  Set<Integer> keys() {
    return loads.stream().map(load -> load.key).collect(Collectors.toSet());
  }

  Map<Integer, Integer> loadBlocking(Set<?> keys) throws Exception {
    runner = Thread.currentThread();
    requested = Set.copyOf(keys);
    try {
      return stage.get();
    } catch (ExecutionException e) {
      throw (Exception) e.getCause();
    } catch (InterruptedException e) {
      if (!isInterruptedInChannel) {
        throw e;
      }
      Thread.currentThread().interrupt();
      throw new ClosedByInterruptException();
    } finally {
      hasReturned = true;
    }
  }

  CompletableFuture<Map<Integer, Integer>> loadAsync(Set<?> keys) {
    runner = null;
    requested = Set.copyOf(keys);
    return stage;
  }

  /** Returns the type of exception that callers get if this batch fails. */
  Class<? extends Exception> failureForCallers() {
    if (requested == null) {
      return RejectedExecutionException.class; // The executor was full, so no loader has run.
    }
    boolean hasWeigherFailed = !stage.isCompletedExceptionally();
    return hasWeigherFailed || failsUnchecked()
        ? ArithmeticException.class
        : CacheLoadException.class;
  }

  private boolean failsUnchecked() {
    return loads.get(0).key % 2 == 0;
  }

  /** Lets the loader return these values, or fail if they are null. */
  void release(@Nullable Map<Integer, Integer> values) {
    if (values == null) {
      stage.completeExceptionally(
          failsUnchecked() ? new ArithmeticException() : new IOException("down"));
    } else {
      stage.complete(values);
    }
    Thread thread = runner;
    if (thread != null) {
      Caller.await("the loader returns", () -> hasReturned);
      Caller.awaitIdle(thread);
    }
  }

  /** Interrupts a blocking loader, or cancels the stage of an asynchronous one. */
  void abort(boolean isInChannel) {
    isInterruptedInChannel = isInChannel;
    Thread thread = runner;
    if (thread == null) {
      stage.cancel(false);
    } else {
      thread.interrupt();
    }
  }

  /** Fails the loader as a remote call does whose caller has given up. */
  void failByCancellation() {
    stage.completeExceptionally(new IOException(new CancellationException()));
  }
}
