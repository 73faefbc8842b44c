package io.ashlar.resilience.call;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future that guards return.
 *
 * <p>Unlike a plain future, it distinguishes two events:
 *
 * <ul>
 *   <li>the <em>result</em>: the guard knows the result, or the caller has completed the future
 *       itself;
 *   <li>the <em>end</em>: all work behind the future has ended. That may be much later, for example
 *       if a time limit has expired and the call runs on.
 * </ul>
 *
 * <p>A guard around this one watches both. It records outcomes at the result and returns permits at
 * the end. Completing or cancelling the future gives the watchers that result, as with any other
 * stage, but it does not end the work.
 *
 * <p>Completing the future early also tells the guard that its own result is {@linkplain
 * #onUnwanted unwanted}. So does the last watcher that leaves.
 *
 * <p><b>How it works.</b> One field holds an immutable {@link Progress}. Each event replaces it by
 * compare-and-set and then notifies the watchers that it found there, without a lock.
 *
 * @param <T> the type of the result
 */
public class CallFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private static final VarHandle PROGRESS;
  private static final VarHandle WANTED;
  private static final VarHandle HAS_OWNER;

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      PROGRESS = lookup.findVarHandle(CallFuture.class, "progress", Progress.class);
      WANTED = lookup.findVarHandle(CallFuture.class, "wanted", int.class);
      HAS_OWNER = lookup.findVarHandle(CallFuture.class, "hasOwner", boolean.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** A guard that waits for the result and the end. */
  public interface Watcher<T extends @Nullable Object> {
    /**
     * Called once with the result.
     *
     * @param ended whether the work has ended, too; {@link #ended} is not called then
     * @return whether a result has reached a caller
     */
    boolean onDelivery(@Nullable T result, @Nullable Throwable failure, boolean ended);

    /** Called once if the work ends after the result; perhaps while {@link #onDelivery} runs. */
    void ended();
  }

  private record Watch<T extends @Nullable Object>(Watcher<T> watcher, @Nullable Watch<T> next) {}

  private record Progress<T extends @Nullable Object>(
      boolean hasResult,
      @Nullable T result,
      @Nullable Throwable failure,
      boolean ended,
      @Nullable Watch<T> watchers) {
    private static final Progress<?> NONE = new Progress<>(false, null, null, false, null);
  }

  /** Changed by compare-and-set. */
  @SuppressWarnings("unchecked") // holds nothing
  private volatile Progress<T> progress = (Progress<T>) Progress.NONE;

  /** Watchers that still want the result. */
  @SuppressWarnings("unused") // by its handle
  private volatile int wanted;

  /** Whether a guard holds its permit until the work behind this future has ended. */
  @SuppressWarnings("unused") // by its handle
  private volatile boolean hasOwner;

  /** Creates a future without a result. */
  public CallFuture() {}

  /** Called when no caller wants the result any more; perhaps more than once. */
  protected void onUnwanted() {}

  /**
   * Gives the result. Only the first one counts.
   *
   * @param ended whether all work has ended, too
   * @return whether a result has reached a caller
   */
  @SuppressWarnings("NullAway") // a result is null only where T allows it
  protected final boolean deliver(@Nullable T result, @Nullable Throwable failure, boolean ended) {
    Progress<T> before;
    Progress<T> after;
    do {
      before = progress;
      if (before.hasResult) {
        if (ended) {
          end();
        }
        return false;
      }
      boolean over = ended || before.ended;
      after = new Progress<>(true, result, failure, over, over ? null : before.watchers);
    } while (!PROGRESS.compareAndSet(this, before, after));
    boolean claimed = false;
    for (Watch<T> watch = before.watchers; watch != null; watch = watch.next) {
      claimed |= watch.watcher.onDelivery(result, failure, after.ended);
    }
    boolean open = failure == null ? super.complete(result) : super.completeExceptionally(failure);
    return claimed || (open && before.watchers == null);
  }

  /** Reports that all work has ended. */
  protected final void end() {
    Progress<T> before;
    do {
      before = progress;
      if (before.ended) {
        return;
      }
    } while (!PROGRESS.compareAndSet(
        this,
        before,
        new Progress<>(
            before.hasResult,
            before.result,
            before.failure,
            true,
            before.hasResult ? null : before.watchers)));
    for (Watch<T> w = before.hasResult ? before.watchers : null; w != null; w = w.next) {
      w.watcher.ended();
    }
  }

  /**
   * Adds a watcher, which is notified immediately of what has happened already. Unless it awaits
   * the end, a result that is already there counts as the end.
   */
  final void watch(Watcher<T> watcher, boolean awaitsEnd) {
    WANTED.getAndAdd(this, 1);
    while (true) {
      Progress<T> before = progress;
      if (before.hasResult && (before.ended || !awaitsEnd)) {
        watcher.onDelivery(before.result, before.failure, true);
        return;
      }
      Progress<T> after =
          new Progress<>(
              before.hasResult,
              before.result,
              before.failure,
              before.ended,
              new Watch<>(watcher, before.watchers));
      if (PROGRESS.compareAndSet(this, before, after)) {
        if (before.hasResult) {
          watcher.onDelivery(before.result, before.failure, false);
        }
        return;
      }
    }
  }

  /** Called by a watcher that no longer wants the result. */
  final void leave() {
    int others = (int) WANTED.getAndAdd(this, -1) - 1;
    if (others <= 0 && (isDone() || getNumberOfDependents() == 0)) {
      onUnwanted();
    }
  }

  final boolean hasSucceeded() {
    Progress<T> now = progress;
    return now.hasResult && now.ended && now.failure == null && !isCompletedExceptionally();
  }

  /**
   * Returns true to only one guard. If every user of a shared future waited for the work behind it,
   * one lost response would use up all their permits.
   */
  final boolean tryOwnWork() {
    return HAS_OWNER.compareAndSet(this, false, true);
  }

  final boolean hasEnded() {
    return progress.ended;
  }

  /** Runs a task when all work has ended. */
  final void whenEnded(Runnable task) {
    watch(
        new Watcher<>() {
          @Override
          public boolean onDelivery(
              @Nullable T result, @Nullable Throwable failure, boolean ended) {
            if (ended) {
              task.run();
            }
            return false;
          }

          @Override
          public void ended() {
            task.run();
          }
        },
        true);
  }

  /** Returns a future that completes when all work has ended. */
  public final CompletableFuture<?> ending() {
    CompletableFuture<@Nullable Void> ending = new CompletableFuture<>();
    whenEnded(() -> ending.complete(null));
    return ending;
  }

  private boolean passOn(boolean completed, @Nullable T result, @Nullable Throwable failure) {
    if (completed) {
      deliver(result, Calls.cause(failure), false);
      onUnwanted();
    }
    return completed;
  }

  @Override
  public final boolean complete(T value) {
    return passOn(super.complete(value), value, null);
  }

  @Override
  public final boolean completeExceptionally(Throwable failure) {
    return passOn(super.completeExceptionally(failure), null, failure);
  }

  @Override
  public final boolean cancel(boolean mayInterruptIfRunning) {
    return (!isDone() && completeExceptionally(new CancellationException())) || isCancelled();
  }

  @Override
  public final CompletableFuture<T> completeAsync(Supplier<? extends T> value, Executor executor) {
    executor.execute(() -> {
      try {
        complete(value.get());
      } catch (Throwable failure) {
        completeExceptionally(failure);
      }
    });
    return this;
  }

  @Override
  public final <U> CompletableFuture<U> newIncompleteFuture() {
    return new Dependent<>(this);
  }

  /**
   * A future that depends on a guard's, for example by {@code thenApply}: its work has ended when
   * that of the guard's has.
   */
  static final class Dependent<U extends @Nullable Object> extends CompletableFuture<U> {
    final CallFuture<?> source;

    Dependent(CallFuture<?> source) {
      this.source = source;
    }

    @Override
    public <V> CompletableFuture<V> newIncompleteFuture() {
      return new Dependent<>(source);
    }
  }
}
