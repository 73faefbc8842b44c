package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.concurrent.ThreadContext;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The context of a caller, carried to another thread: its {@link CallContext}, its {@link
 * CallLocals}, its {@link ThreadContext} and its context class loader. Values that the caller does
 * not have are cleared there, so a call never sees the context of another caller.
 */
public final class CarriedContext {
  private final CallContext context;
  private final @Nullable Object[] callLocals = CallLocals.capture();
  private final ThreadContext threadLocals = ThreadContext.capture();
  private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

  /** Captures the thread-local values of the current thread, to be used with the given context. */
  public CarriedContext(CallContext context) {
    this.context = context;
  }

  /** Returns the context in which calls are made. */
  public CallContext context() {
    return context;
  }

  /** Makes a call in this context, and then restores the thread's previous context. */
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Runnable restore = threadLocals.attach();
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    @Nullable Object[] ownLocals = CallLocals.capture();
    try {
      CallLocals.install(callLocals);
      thread.setContextClassLoader(classLoader);
      return context.call(call);
    } finally {
      thread.setContextClassLoader(before);
      CallLocals.install(ownLocals);
      restore.run();
    }
  }

  /** Starts an asynchronous call in this context. Every exception fails the stage. */
  public <T extends @Nullable Object> CompletionStage<T> begin(
      Call<? extends CompletionStage<T>, ?> call) {
    return Calls.begin(() -> call(call));
  }
}
