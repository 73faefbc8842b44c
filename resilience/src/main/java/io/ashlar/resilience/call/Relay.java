package io.ashlar.resilience.call;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks of a thread one after the other instead of one within the other.
 *
 * <p>A call that returns its permit admits the next one, which may end immediately and return the
 * permit, and so on: without this class, the stack would be as deep as the queue is long.
 */
public final class Relay {
  private static final ThreadLocal<@Nullable ArrayDeque<Runnable>> OPEN = new ThreadLocal<>();

  private Relay() {}

  /** Runs a task now, or after the one that this thread is running here. */
  public static void run(Runnable task) {
    ArrayDeque<Runnable> open = OPEN.get();
    if (open != null) {
      open.add(task);
      return;
    }
    open = new ArrayDeque<>();
    OPEN.set(open);
    try {
      for (Runnable next = task; next != null; next = open.poll()) {
        next.run();
      }
    } finally {
      OPEN.remove();
    }
  }
}
