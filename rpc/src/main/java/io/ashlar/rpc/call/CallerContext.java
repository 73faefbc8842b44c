package io.ashlar.rpc.call;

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
public final class CallerContext {
  private static final boolean HAS_LIBRARY = hasLibrary();

  /** The context of a caller that has none. Running in it costs nothing. */
  public static final CallerContext NONE = new CallerContext(Map.of(), null);

  private final Map<String, String> logging;
  private final @Nullable Object snapshot;

  private CallerContext(Map<String, String> logging, @Nullable Object snapshot) {
    this.logging = logging;
    this.snapshot = snapshot;
  }

  /** Returns the context of the current thread. */
  public static CallerContext capture() {
    Map<String, String> logging = Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
    Object snapshot = HAS_LIBRARY ? Registered.capture() : null;
    return logging.isEmpty() && snapshot == null ? NONE : new CallerContext(logging, snapshot);
  }

  /** Runs a task in this context, and restores that of the thread afterwards. */
  public void run(Runnable task) {
    if (logging.isEmpty() && snapshot == null) {
      task.run();
      return;
    }
    Map<String, String> before = MDC.getCopyOfContextMap();
    MDC.setContextMap(logging);
    try {
      if (snapshot == null) {
        task.run();
      } else {
        Registered.run(snapshot, task);
      }
    } finally {
      MDC.setContextMap(Objects.requireNonNullElse(before, Map.of()));
    }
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

    static @Nullable Object capture() {
      for (ThreadLocalAccessor<?> each : ContextRegistry.getInstance().getThreadLocalAccessors()) {
        if (each.getValue() != null) {
          return FACTORY.captureAll();
        }
      }
      return null;
    }

    static void run(Object snapshot, Runnable task) {
      ((ContextSnapshot) snapshot).wrap(task).run();
    }
  }
}
