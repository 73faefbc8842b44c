package io.ashlar.kv.node;

import java.util.concurrent.TimeUnit;

/** Runs tasks as iterations of the event loop, unless it has ended. */
interface Turns {
  /** Runs a task soon. Called by any thread. */
  void execute(Runnable task);

  /** Runs a task after the connections and other timers have had their turn, and after a delay. */
  void schedule(Runnable task, long delay, TimeUnit unit);
}
