package io.ashlar.storage.lsm.generated;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Runs tasks on the calling thread, or keeps them until it is released. Not thread-safe. */
final class HeldExecutor implements Executor {
  private final Queue<Runnable> kept = new ArrayDeque<>();
  private boolean isHeld;

  @Override
  public void execute(Runnable task) {
    if (isHeld) {
      kept.add(task);
    } else {
      task.run();
    }
  }

  void hold() {
    isHeld = true;
  }

  void release() {
    isHeld = false;
    while (!kept.isEmpty()) {
      kept.remove().run();
    }
  }
}
