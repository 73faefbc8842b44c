package io.ashlar.raft;

/**
 * A state machine with leases or other timers. It must not read a clock, so leaders measure the
 * time and replicate it, about four times a second.
 *
 * <p>Replicated time stands still while there is no leader. It never runs ahead of real time by
 * more than {@link #MAX_STEP_MILLIS}.
 */
public interface TimedStateMachine extends StateMachine {
  /** The largest step of the replicated time, even if the leader was suspended for longer. */
  long MAX_STEP_MILLIS = 500;

  /** {@return whether a timer is running} It must depend on the state alone. */
  boolean hasTimers();

  /**
   * Advances the time, under the rules of {@link #apply}. Called only while there are timers.
   *
   * @param index the position of this step in the log
   * @param millis from 0 to {@link #MAX_STEP_MILLIS}
   */
  void elapse(long index, long millis);
}
