package io.ashlar.raft.engine;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The threads between which the work on snapshots moves. That work can outlast its member, so each
 * executor drops the tasks that arrive after it was shut down. The next start deletes the files
 * that they leave behind.
 *
 * @param loop the event loop
 * @param writer is the only one to change the snapshot store, and can be busy for minutes
 * @param reader reads pieces of snapshots and old entries, so that no follower waits for the writer
 */
record SnapshotThreads(Executor loop, Executor writer, Executor reader) {
  SnapshotThreads {
    loop = untilShutdown(loop);
    writer = untilShutdown(writer);
    reader = untilShutdown(reader);
  }

  private static Executor untilShutdown(Executor executor) {
    return task -> {
      try {
        executor.execute(task);
      } catch (RejectedExecutionException e) {
        // The member is closed, and has failed all callers that waited for the task.
      }
    };
  }
}
