package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call in a worker thread, which its caller may leave behind.
 *
 * <p>{@link FutureTask} guarantees that an interrupt is sent only while the call runs, and that it
 * has arrived before the task ends. If the call has not noticed it, it is cleared here, so it never
 * hits the next call of the thread.
 *
 * @param <T> the type of the result
 */
public class WorkerTask<T extends @Nullable Object> extends FutureTask<T> {
  private final Body<T> body;
  private final Consumer<@Nullable Object> unclaimed;

  private enum Phase {
    QUEUED,
    RUNNING,
    NEVER_BEGINS
  }

  /** The call, and who decides whether it begins: the worker or its caller. */
  private static final class Body<T extends @Nullable Object> implements Callable<T> {
    private final Call<T, ?> call;
    private final CallContext context;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.QUEUED);
    private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

    /** Written by the worker, and read after the call has ended. */
    private @Nullable T result;

    private boolean hasResult;
    private @Nullable WorkerTask<T> task;

    Body(Call<T, ?> call, CallContext context) {
      this.call = call;
      this.context = context;
    }

    @Override
    public T call() throws Exception {
      if (!phase.compareAndSet(Phase.QUEUED, Phase.RUNNING)) {
        throw new CancellationException(); // the caller left just now, and does not look at this
      }
      WorkerTask<T> owner = task;
      if (owner != null) {
        owner.onBegin();
      }
      try {
        T made = context.call(() -> Calls.make(call));
        result = made;
        hasResult = true;
        return made;
      } finally {
        if (owner != null) {
          owner.onEnd();
        }
      }
    }
  }

  /**
   * Creates a task in the context of the current thread.
   *
   * @param unclaimed takes the result if the caller has given up
   */
  public WorkerTask(Call<T, ?> call, Consumer<@Nullable Object> unclaimed) {
    this(new Body<>(call, new CallContext()), unclaimed);
  }

  private WorkerTask(Body<T> body, Consumer<@Nullable Object> unclaimed) {
    super(body);
    this.body = body;
    this.unclaimed = unclaimed;
    body.task = this;
  }

  /** Called by the worker when the call begins. */
  protected void onBegin() {}

  /** Called by the worker when the call has ended, before its result is available. */
  protected void onEnd() {}

  /** Called instead of the other two if the call never begins. */
  protected void onNeverBegins() {}

  @Override
  public final void run() {
    super.run();
    if (isCancelled()) {
      clearInterrupt();
      handOverResult();
    }
    body.end.complete(null);
  }

  @SuppressWarnings({"ThreadInterrupted", "ResultOfMethodCallIgnored"})
  private static void clearInterrupt() {
    Thread.interrupted();
  }

  private void handOverResult() {
    if (body.hasResult) {
      unclaimed.accept(body.result);
    }
  }

  /** Keeps a queued call from beginning. Returns false if it is too late for that. */
  public final boolean withdraw() {
    if (body.phase.compareAndSet(Phase.QUEUED, Phase.NEVER_BEGINS)) {
      onNeverBegins();
      body.end.complete(null);
    }
    return body.phase.get() == Phase.NEVER_BEGINS;
  }

  /** Returns a future that completes when the call has ended or will never begin. */
  public final CompletableFuture<@Nullable Void> end() {
    return body.end;
  }

  /**
   * Leaves the call behind: it is interrupted if it runs, and never begins if it does not.
   *
   * @return false if it has ended already, and its result is available
   */
  public final boolean abandon() {
    boolean abandoned = cancel(true);
    return withdraw() || abandoned;
  }

  /** Leaves the call behind; a result that is available already is handed over, too. */
  public final void abandonResult() {
    if (!abandon()) {
      handOverResult();
    }
  }

  /** Returns the result of a call that has ended, or throws what the call threw. */
  public final <X extends Exception> T result() throws X {
    try {
      return get();
    } catch (ExecutionException e) {
      throw Calls.<X>rethrow(e.getCause());
    } catch (InterruptedException e) {
      throw Calls.interrupted(e);
    }
  }
}
