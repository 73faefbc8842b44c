package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.ThreadContext;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The context of a caller, carried to another thread: its {@link Deadline}, its {@link Attempt},
 * its {@link AttemptedEndpoints}, its context class loader, and its {@link ThreadContext}.
 *
 * <p>Values that the caller does not have are cleared in the other thread, so a call never sees the
 * context of another caller.
 */
public final class CallContext {

  private final @Nullable Deadline deadline;
  private final @Nullable Attempt attempt;
  private final AtomicReference<@Nullable Object> tried;
  private final ThreadContext threadLocals;
  private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

  /** Captures the context of the current thread. */
  public CallContext() {
    deadline = Deadline.current();
    attempt = Attempt.current();
    tried = AttemptedEndpoints.notes();
    threadLocals = ThreadContext.capture();
  }

  /** Makes a call in this context, and restores that of the thread afterwards. */
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call)
      throws X, InterruptedException {
    Runnable restore = threadLocals.attach();
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try {
      thread.setContextClassLoader(classLoader);
      return bound(call);
    } finally {
      thread.setContextClassLoader(before);
      restore.run();
    }
  }

  private <T extends @Nullable Object, X extends Exception> T bound(Call<T, X> call)
      throws X, InterruptedException {
    Call<T, X> timed = deadline == null ? call : () -> deadline.call(call);
    return AttemptedEndpoints.with(tried, () -> Attempt.with(attempt, timed));
  }
}
