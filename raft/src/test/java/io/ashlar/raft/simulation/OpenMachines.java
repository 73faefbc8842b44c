package io.ashlar.raft.simulation;

import io.ashlar.raft.StateMachine;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/** Creates state machines, and closes those that hold resources such as a store. */
final class OpenMachines implements AutoCloseable {
  private final Supplier<? extends StateMachine> factory;
  private final Queue<AutoCloseable> open = new ArrayDeque<>();

  OpenMachines(Supplier<? extends StateMachine> factory) {
    this.factory = factory;
  }

  StateMachine create() {
    StateMachine machine = factory.get();
    if (machine instanceof AutoCloseable closeable) {
      open.add(closeable);
    }
    return machine;
  }

  /** Closes the state machines that were created so far. */
  @Override
  public void close() {
    while (!open.isEmpty()) {
      try {
        open.remove().close();
      } catch (Exception e) {
        throw new AssertionError("a state machine could not be closed: " + e, e);
      }
    }
  }
}
