package io.ashlar.resilience.concurrent;

import io.micrometer.context.ContextRegistry;
import io.micrometer.context.ContextSnapshot;
import io.micrometer.context.ContextSnapshotFactory;
import io.micrometer.context.ThreadLocalAccessor;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The thread-local context of the code that has started a call, for the callbacks that run in other
 * threads: SLF4J's MDC, and everything that is registered with {@code
 * io.micrometer:context-propagation} if that library is present. The deadline is not included,
 * because a callback may start unrelated calls. Immutable.
 */
public final class ThreadContext {
  private static final boolean HAS_LIBRARY = tryLoadLibrary();

  /** Leaves the context of the running thread as it is, and costs nothing. */
  public static final ThreadContext NONE = new ThreadContext(null, null);

  /** Null only for {@link #NONE}. */
  private final @Nullable Map<String, String> logging;

  private final @Nullable Object snapshot;

  private ThreadContext(@Nullable Map<String, String> logging, @Nullable Object snapshot) {
    this.logging = logging;
    this.snapshot = snapshot;
  }

  /**
   * Returns the context of the current thread. Values that it does not have are cleared while a
   * task runs, so the task never sees the context of another caller.
   */
  public static ThreadContext capture() {
    return new ThreadContext(currentLogging(), HAS_LIBRARY ? Registered.capture() : null);
  }

  /** Returns the context of the current thread, or {@link #NONE} if that is empty. */
  public static ThreadContext captureIfPresent() {
    Map<String, String> logging = currentLogging();
    Object snapshot = HAS_LIBRARY && Registered.hasValue() ? Registered.capture() : null;
    return logging.isEmpty() && snapshot == null ? NONE : new ThreadContext(logging, snapshot);
  }

  /** Runs a task in this context, and restores that of the thread afterwards. */
  public void run(Runnable task) {
    Runnable restore = attach();
    try {
      task.run();
    } finally {
      restore.run();
    }
  }

  /** Installs this context in the current thread, and returns the action that undoes that. */
  public Runnable attach() {
    if (logging == null) {
      return () -> {};
    }
    Map<String, String> before = currentLogging();
    setLogging(logging);
    try {
      Runnable restoreRegistered = snapshot == null ? () -> {} : Registered.attach(snapshot);
      return () -> {
        try {
          restoreRegistered.run();
        } finally {
          setLogging(before);
        }
      };
    } catch (RuntimeException | Error accessorFailed) {
      setLogging(before);
      throw accessorFailed;
    }
  }

  private static Map<String, String> currentLogging() {
    return Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
  }

  private static void setLogging(Map<String, String> values) {
    if (values.isEmpty()) {
      MDC.clear();
    } else {
      MDC.setContextMap(values);
    }
  }

  private static boolean tryLoadLibrary() {
    try {
      Class<?> factory = Class.forName("io.micrometer.context.ContextSnapshotFactory");
      // The library may be on the class path while this module is on the module path.
      ThreadContext.class.getModule().addReads(factory.getModule());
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

    static boolean hasValue() {
      for (ThreadLocalAccessor<?> each : ContextRegistry.getInstance().getThreadLocalAccessors()) {
        if (each.getValue() != null) {
          return true;
        }
      }
      return false;
    }

    static Runnable attach(Object snapshot) {
      return ((ContextSnapshot) snapshot).setThreadLocals()::close;
    }
  }
}
