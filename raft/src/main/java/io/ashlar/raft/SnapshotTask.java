package io.ashlar.raft;

import java.io.IOException;

/** The slow part of a snapshot, which runs in the background. See {@link Snapshotter#snapshot}. */
@FunctionalInterface
public interface SnapshotTask {
  /**
   * Writes the state as it was when the snapshot began. Runs in a thread of its own, while further
   * commands are applied. Only a {@link DurableStateMachine} may include those commands.
   *
   * @throws IOException if that fails, which abandons this snapshot
   */
  void write() throws IOException;
}
