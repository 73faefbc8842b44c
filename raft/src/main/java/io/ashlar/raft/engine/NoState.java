package io.ashlar.raft.engine;

import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import java.nio.file.Path;

/**
 * The state machine of a group that only elects a leader. Its empty snapshots keep the log short.
 *
 * <p>Its version is below that of all other state machines. A member that lacks its state machine
 * by mistake therefore stops before it can replace the group's state with an empty snapshot.
 */
public final class NoState implements StateMachine {
  static final int VERSION = 0;
  static final String MISSING = "has no state machine: set RaftNodeBuilder.stateMachine";

  @Override
  public int version() {
    return VERSION;
  }

  @Override
  public int versionOf(byte[] command) {
    return VERSION;
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    return new byte[0];
  }

  @Override
  public SnapshotTask snapshot(Path folder) {
    return () -> {};
  }

  @Override
  public void restore(Path folder) {}
}
