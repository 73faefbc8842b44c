package io.ashlar.rpc.call;

import io.ashlar.resilience.concurrent.ElasticExecutor;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes the tasks of a read batch to an executor. The default threads are woken once for the whole
 * batch; any other executor gets each task immediately. Thread-safe.
 */
public final class HandOff implements Executor {
  private final Executor executor;
  private final @Nullable ElasticExecutor threads;

  public HandOff(Executor executor) {
    this.executor = executor;
    this.threads = executor instanceof ElasticExecutor own ? own : null;
  }

  /** Adds a task. The same thread must call {@link #flush} before it waits for anything. */
  @Override
  public void execute(Runnable task) {
    if (threads == null) {
      executor.execute(task);
    } else {
      threads.add(task);
    }
  }

  /** Ends the batch. */
  public void flush() {
    if (threads != null) {
      threads.dispatch();
    }
  }
}
