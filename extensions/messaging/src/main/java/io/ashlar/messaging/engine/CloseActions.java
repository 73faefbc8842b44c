package io.ashlar.messaging.engine;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.LoggerFactory;

/** Actions that run once, when their owner has closed. Thread-safe. */
public final class CloseActions {
  private final Queue<Runnable> actions = new ConcurrentLinkedQueue<>();
  private volatile boolean hasRun;

  public void add(Runnable action) {
    actions.add(action);
    if (hasRun) {
      run();
    }
  }

  public void run() {
    hasRun = true;
    for (Runnable action = actions.poll(); action != null; action = actions.poll()) {
      try {
        action.run();
      } catch (Throwable e) {
        LoggerFactory.getLogger(CloseActions.class).warn("A close action has failed", e);
      }
    }
  }
}
