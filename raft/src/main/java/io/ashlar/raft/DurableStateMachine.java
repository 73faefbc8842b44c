package io.ashlar.raft;

import java.io.IOException;

/**
 * A state machine that keeps its state on disk, so that a restart need not restore a snapshot or
 * apply earlier commands again.
 *
 * <p>It stores the index of each command atomically with the command's effect. It need not fsync:
 * after a crash it may return to any earlier index, and the member applies the rest from its log.
 * Its {@link #snapshot} includes that index, and {@link #restore} replaces state and index
 * atomically.
 *
 * <p>The member rebuilds its sessions from the log, so a retried command is still applied once.
 * However, the results of commands that were not replayed are lost, so retrying one of them fails
 * with an {@link UnknownOutcomeException}.
 */
public interface DurableStateMachine extends StateMachine {
  /**
   * {@return the index of the last command that the stored state contains, 0 if none} Called once,
   * while the member is built.
   */
  long appliedIndex();

  /**
   * Deletes the whole state. Called if the member has lost its log, when the group begins to send
   * the commands again from the first one.
   *
   * @throws IOException if that fails, which stops this member
   */
  void clear() throws IOException;
}
