package io.ashlar.raft;

/** A task that runs only on the cluster's leader. See {@link Leadership#lead}. */
@FunctionalInterface
public interface LeaderTask {
  /**
   * Works until the thread is interrupted.
   *
   * @param token the fencing token of this leadership, greater than all earlier ones
   * @throws InterruptedException if this member no longer leads
   * @throws Exception if the task fails. The exception is logged, and the task restarts a second
   *     later if this member still leads
   */
  void run(long token) throws Exception;
}
