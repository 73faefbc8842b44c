package io.ashlar.raft;

import java.io.IOException;

/** The slow part of a snapshot, which runs in the background. See {@link StateMachine#snapshot}. */
@FunctionalInterface
public interface SnapshotTask {
  /**
   * Writes the state as it was when the snapshot began. Runs in a thread of its own, while further
   * commands are applied.
   *
   * @throws IOException if that fails. The snapshot is abandoned, and the member continues
   */
  void write() throws IOException;
}
