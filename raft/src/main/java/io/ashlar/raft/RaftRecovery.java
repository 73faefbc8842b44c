package io.ashlar.raft;

import io.ashlar.network.Cluster;
import io.ashlar.raft.engine.Restoration;
import io.ashlar.storage.log.StorageException;
import java.nio.file.Path;
import java.time.InstantSource;

/**
 * Starts a new group from the state of one that has lost its majority.
 *
 * <p>Stop all members. Run one of these methods on <b>one</b> member, empty the directories of the
 * others, delete the state of their {@link DurableStateMachine}s if any, and start all of them. The
 * new group has a new cluster id, so it rejects members of the old one. Sessions, leases and
 * watches end. An outside client that keeps running does not use the new group, unless it
 * {@linkplain Cluster#withFollowReplacement follows replacements}. Stop the holders of locks, too.
 * After an interruption, repeat the call: the member refuses to start empty.
 *
 * <p>Indexes and terms, and so revisions and fencing tokens, continue at a new <i>epoch</i>, which
 * is derived from the system clock. They exceed those of the old group even if the backup is old or
 * is restored twice.
 */
public final class RaftRecovery {
  private RaftRecovery() {}

  /**
   * Creates the directory of a member from a backup. Commands after the backup are lost.
   *
   * @param backup from {@link RaftClient#backup}
   * @param cluster the member, whose directory has no subdirectory {@code raft}
   * @throws IllegalArgumentException if the cluster has no directory
   * @throws StorageException if the directory is in use, or the backup is missing or corrupt
   */
  public static void restore(Path backup, Cluster cluster) {
    new Restoration(cluster, InstantSource.system()).restore(backup);
  }

  /**
   * Rewrites the directory of a surviving member, and keeps the old one as {@code raft.old}. The
   * new group has every command in its log, committed or not. Commands that this member had not
   * received are lost, so choose the survivor with the longest log.
   *
   * @param cluster the member, which is stopped
   * @param stateMachine a new state machine, as for a normal start
   * @throws IllegalArgumentException if the cluster has no directory
   * @throws StorageException if the directory is in use, empty or corrupt
   */
  public static void recover(Cluster cluster, StateMachine stateMachine) {
    new Restoration(cluster, InstantSource.system()).recover(stateMachine);
  }
}
