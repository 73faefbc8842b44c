package io.ashlar.raft;

import java.io.IOException;

/**
 * A state machine that keeps its state on disk, so that a restart need not restore a snapshot or
 * apply earlier commands again.
 *
 * <p>It stores the index of each command atomically with the command's effect. It need not fsync:
 * after a crash it may return to any earlier index, and the member applies the rest from its log.
 * Its {@link #snapshot} includes that index, and both {@link #restore} and {@link #clear} change
 * the state and the index atomically.
 *
 * <p>A {@link SnapshotTask} may save a later state than the one at which the snapshot began, as
 * {@code () -> store.backup(folder)} does. A member that restores it skips the commands that it
 * already contains. The task can run at the same time as {@link #restore}, and may then fail.
 *
 * <p>The member rebuilds its sessions from the log, so a retried command is still applied once.
 * However, the results of commands that were skipped are lost, so retrying one of them fails with
 * an {@link UnknownOutcomeException}.
 */
public interface DurableStateMachine extends StateMachine {
  /**
   * {@return the index of the last command that the stored state contains, 0 if none} Called while
   * the member is built, and after each {@link #restore}.
   */
  long appliedIndex();

  /**
   * Deletes the whole state and its applied index <b>atomically</b>, for example in one write
   * batch. Called if the member has lost its log, when the group begins to send the commands again
   * from the first one.
   *
   * <p>If a crash or a failure left only the index, the member would skip commands whose effects
   * are gone. If it left only the state, the member would apply commands twice.
   *
   * @throws IOException if that fails, which stops this member
   */
  void clear() throws IOException;
}
