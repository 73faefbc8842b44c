package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.micrometer.context.ContextSnapshot;
import io.micrometer.context.ContextSnapshotFactory;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The context of a caller, carried to another thread: its {@link Deadline}, its {@link Attempt},
 * the endpoints that it has {@link Tried}, SLF4J's MDC, and everything that is registered with
 * {@code io.micrometer:context-propagation} if that library is present.
 *
 * <p>Values that the caller does not have are cleared in the other thread, so a call never sees the
 * context of another caller.
 */
public final class Context {
  private static final boolean HAS_LIBRARY = hasLibrary();

  private final @Nullable Deadline deadline;
  private final @Nullable Attempt attempt;
  private final AtomicReference<@Nullable Object> tried;
  private final @Nullable Map<String, String> logging;
  private final @Nullable Object registered;

  /** Captures the context of the current thread. */
  public Context() {
    this(
        Deadline.current(),
        Attempt.current(),
        Tried.notes(),
        MDC.getCopyOfContextMap(),
        HAS_LIBRARY ? Registered.capture() : null);
  }

  private Context(
      @Nullable Deadline deadline,
      @Nullable Attempt attempt,
      AtomicReference<@Nullable Object> tried,
      @Nullable Map<String, String> logging,
      @Nullable Object registered) {
    this.deadline = deadline;
    this.attempt = attempt;
    this.tried = tried;
    this.logging = logging;
    this.registered = registered;
  }

  /** Returns the context of no caller, for work that several callers share. */
  public static Context none() {
    return new Context(
        null, null, new AtomicReference<>(), null, HAS_LIBRARY ? Registered.none() : null);
  }

  private static boolean hasLibrary() {
    try {
      Class.forName("io.micrometer.context.ContextSnapshotFactory");
      return true;
    } catch (ClassNotFoundException | LinkageError absent) {
      return false;
    }
  }

  /** Loaded only if the library is present. */
  private static final class Registered {
    private static final ContextSnapshotFactory FACTORY =
        ContextSnapshotFactory.builder().clearMissing(true).build();

    static Object capture() {
      return FACTORY.captureAll();
    }

    static Object none() {
      return FACTORY.captureFrom();
    }

    @SuppressWarnings("try") // the scope is only closed
    static <T extends @Nullable Object, X extends Exception> T call(
        Object snapshot, Call<T, X> call) throws X, InterruptedException {
      try (ContextSnapshot.Scope ignored = ((ContextSnapshot) snapshot).setThreadLocals()) {
        return call.call();
      }
    }
  }

  /** Makes a call in this context, and restores that of the thread afterwards. */
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call)
      throws X, InterruptedException {
    Map<String, String> before = MDC.getCopyOfContextMap();
    setLogging(logging);
    try {
      return registered == null ? bound(call) : Registered.call(registered, () -> bound(call));
    } finally {
      setLogging(before);
    }
  }

  private <T extends @Nullable Object, X extends Exception> T bound(Call<T, X> call)
      throws X, InterruptedException {
    Call<T, X> timed = deadline == null ? call : () -> deadline.call(call);
    return Tried.with(tried, () -> Attempt.with(attempt, timed));
  }

  private static void setLogging(@Nullable Map<String, String> values) {
    if (values == null) {
      MDC.clear();
    } else {
      MDC.setContextMap(values);
    }
  }
}
