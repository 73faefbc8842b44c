package io.ashlar.messaging.engine;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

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
      Failures.callListener(Runnable::run, action);
    }
  }
}
