package io.ashlar.raft;

import java.nio.file.Path;

/** A state machine for tests that need no state, so its snapshots are empty. */
@FunctionalInterface
public interface StatelessMachine extends StateMachine {
  /** Gives a lambda this type. */
  static StateMachine of(StatelessMachine machine) {
    return machine;
  }

  @Override
  default SnapshotTask snapshot(Path folder) {
    return () -> {};
  }

  @Override
  default void restore(Path folder) {}
}
