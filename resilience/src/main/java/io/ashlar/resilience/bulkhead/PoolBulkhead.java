package io.ashlar.resilience.bulkhead;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.AbandonedWork;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardedFuture;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.call.UnclaimedResultHandler;
import io.ashlar.resilience.call.WorkerTask;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A bulkhead with its own threads, which make the calls while callers wait. Hystrix calls this
 * thread isolation.
 *
 * <pre>{@code
 * try (PoolBulkhead pool = PoolBulkhead.builder(10).maxWait(Duration.ofMillis(20)).build()) {
 *   Deadline deadline = Deadline.after(Duration.ofMillis(200));
 *   int left = deadline.call(() -> pool.call(() -> stock.query(item)));
 * }
 * }</pre>
 *
 * <p><b>When to use it.</b> A {@link Bulkhead} costs a few nanoseconds, but its caller's thread
 * returns only when the call does. If a call can hang, for example in a driver without timeouts,
 * the caller can abandon it only if it runs in another thread. That costs two thread hand-offs. The
 * call runs with the caller's context, but not with its transactions and locks.
 *
 * <p><b>Permits.</b> There is one permit for each thread. A call keeps it until the call has ended,
 * even if its caller has given up. So a pool full of hanging calls rejects further calls and does
 * not grow.
 *
 * <p><b>Cancellation.</b> Callers wait until their {@link Deadline} passes. Without a deadline,
 * they wait until the call finishes. A caller that is interrupted interrupts its call.
 *
 * <p>Thread-safe. A call that makes another call through the same pool needs two threads.
 */
public final class PoolBulkhead implements Guard, AutoCloseable {
  private static final long IDLE_SECONDS = 60;

  private final String name;
  private final Duration closeTimeout;
  private final Bulkhead permits;
  private final ThreadPoolExecutor executor;
  private final UnclaimedResultHandler unclaimed;

  PoolBulkhead(PoolBulkheadBuilder options) {
    this.name = options.name;
    this.closeTimeout = options.closeTimeout;
    this.permits = options.permits.build();
    this.unclaimed = new UnclaimedResultHandler("pool " + name, options.unclaimed);
    // The permits limit the queue: a task is in it only until a thread has finished its last call.
    this.executor =
        new ThreadPoolExecutor(
            options.threads,
            options.threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            options.threads());
    executor.allowCoreThreadTimeOut(true);
  }

  /**
   * {@return a builder} By default, no caller waits for a thread.
   *
   * @param threads from 1 to 10,000
   * @throws IllegalArgumentException if the number is out of range
   */
  public static PoolBulkheadBuilder builder(int threads) {
    return new PoolBulkheadBuilder(threads);
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /**
   * {@return the number of running calls, including those whose callers have given up, from 0 to
   * the number of threads}
   */
  public int inFlight() {
    return permits.inFlight();
  }

  /** {@return the number of callers that wait for a thread, from 0 to the capacity of the queue} */
  public int waiting() {
    return permits.waiting();
  }

  private final class Task<T extends @Nullable Object> extends WorkerTask<T> {
    private final @Nullable Attempt attempt = Attempt.startWaiting();

    Task(Call<T, ?> call) {
      super(call, unclaimed);
    }

    @Override
    protected void onBegin() {
      Attempt.stopWaiting(attempt);
    }

    @Override
    protected void onEnd() {
      permits.release();
    }

    @Override
    protected void onNeverBegins() {
      Attempt.stopWaiting(attempt);
      permits.release();
    }
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    checkOpen();
    permits.acquire();
    Task<T> task;
    try {
      task = new Task<>(call);
    } catch (RuntimeException | Error noContext) {
      permits.release();
      throw noContext;
    }
    start(task);
    try {
      return await(task);
    } catch (TimeoutException e) {
      if (task.abandon()) {
        AbandonedWork.add(task.end());
        if (task.withdraw()) {
          throw new DeadlineExceededException(name);
        }
        throw Attempt.expiry(Deadline.current()).get();
      }
      return task.<X>result(); // it has ended after all, at the last moment
    } catch (InterruptedException e) {
      task.abandonResult();
      AbandonedWork.add(task.end());
      throw Calls.interrupted(e);
    } catch (CancellationException e) { // of the task; an exception of the call comes as a cause
      throw closed(e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof CallAbandonedException && executor.isShutdown()) {
        throw closed(cause);
      }
      throw Calls.<X>rethrow(cause);
    }
  }

  private static <T extends @Nullable Object> T await(Task<T> task)
      throws InterruptedException, ExecutionException, TimeoutException {
    Deadline deadline = Deadline.current();
    return deadline == null ? task.get() : task.get(deadline.leftNanos(), TimeUnit.NANOSECONDS);
  }

  private void start(WorkerTask<?> task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException e) {
      task.abandon();
      throw closed(e);
    } catch (RuntimeException | Error noThread) {
      task.abandon();
      throw noThread;
    }
  }

  private void checkOpen() {
    if (executor.isShutdown()) {
      throw closed(null);
    }
  }

  /** The cause tells other guards that the service has nothing to do with it. */
  private IllegalStateException closed(@Nullable Throwable cause) {
    return new IllegalStateException(
        "pool bulkhead " + name + " is closed",
        cause == null ? new RejectedExecutionException("closed") : cause);
  }

  /**
   * Starts a call in one of the threads. The permit is released when the call's stage has ended.
   *
   * @param call starts the call; it may block
   * @param <T> the type of the result
   * @return a future of the result; it fails with {@link BulkheadFullException} if there is no
   *     thread in time, and with {@link IllegalStateException} if the pool is closed
   */
  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    return executor.isShutdown()
        ? CompletableFuture.failedFuture(closed(null))
        : permits.callAsync(() -> new Started<>(call).start());
  }

  /** The future of an asynchronous call that is started by one of the threads. */
  private final class Started<T extends @Nullable Object> extends GuardedFuture<T> {
    private final WorkerTask<Boolean> task;

    @SuppressWarnings("FutureReturnValueIgnored") // this
    Started(Call<? extends CompletionStage<T>, ?> call) {
      this.task =
          new WorkerTask<>(
              () -> {
                CompletionStage<T> stage = Calls.begin(call);
                // The caller's callbacks must neither occupy this thread after its permit
                // has returned, nor run in the context of the finished call.
                SharedThreads.handOver(() -> follow(stage), SharedThreads.WORKERS);
                return true;
              },
              nothing -> {}) {
            @Override
            protected void onNeverBegins() {
              onDelivery(null, new CancellationException("the call did not begin"), true);
            }

            // The caller's context could not be entered.
            @Override
            protected void setException(Throwable failure) {
              super.setException(failure);
              onDelivery(null, failure, true);
            }
          };
    }

    Started<T> start() {
      PoolBulkhead.this.start(task);
      return this;
    }

    @Override
    protected boolean give(@Nullable T result, @Nullable Throwable failure, boolean ended) {
      boolean closed = failure instanceof CancellationException && executor.isShutdown();
      return deliver(result, closed ? closed(failure) : failure, ended)
          || (failure == null && unclaimed.take(result));
    }

    /** Interrupts the call if it still blocks its thread. */
    @Override
    protected void onUnwanted() {
      task.abandon();
      super.onUnwanted();
    }
  }

  /**
   * Closes the pool: accepts no more calls, waits for the running ones for up to {@link
   * PoolBulkheadBuilder#closeTimeout}, and then interrupts them. Their callers and those that still
   * wait for a thread get an {@link IllegalStateException}. An interrupt of this thread ends the
   * wait. Closing again has no effect.
   */
  @Override
  public void close() {
    executor.shutdown();
    boolean ended = false;
    try {
      ended = executor.awaitTermination(closeTimeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (!ended) {
      for (Runnable queued : executor.shutdownNow()) {
        if (queued instanceof WorkerTask<?> task) {
          task.abandon();
        }
      }
    }
    permits.setLimit(Integer.MAX_VALUE); // callers that wait find out that the pool is closed
  }

  @Override
  public String toString() {
    return "PoolBulkhead[name="
        + name
        + ", threads="
        + executor.getMaximumPoolSize()
        + ", inFlight="
        + inFlight()
        + ", waiting="
        + waiting()
        + "]";
  }
}
