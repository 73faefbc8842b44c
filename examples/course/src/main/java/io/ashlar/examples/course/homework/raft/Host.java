package io.ashlar.examples.course.homework.raft;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The simulated machine that a member runs on: its network, timers, disk and state machine. The
 * host calls one method of the member at a time, so the member needs no threads and no locks.
 */
public interface Host {
  /** Returns this member's name. */
  String name();

  /** Returns the names of the other members. */
  List<String> peers();

  /** Returns the only source of randomness that a seed can reproduce. */
  RandomGenerator random();

  /** Sends a message immediately. On a healthy network, it arrives after 1 to 5 ms. */
  void send(String peer, Message message);

  /**
   * Schedules one call of {@code onElectionTimeout}, and cancels the call that was scheduled
   * before. A timer cannot be stopped, so ignore a timeout that your current role does not need.
   */
  void resetElectionTimer(int millis);

  /** Schedules one call of {@code onHeartbeatTimeout}, and cancels the one scheduled before. */
  void resetHeartbeatTimer(int millis);

  /**
   * Passes a committed command to the state machine, from phase 2 on. Each call must have the index
   * that follows the last applied entry or the loaded snapshot.
   */
  void apply(int index, String command);

  /**
   * Writes a copy of the persistent state to disk, from phase 3 on. The write is atomic, and it is
   * durable when this method returns. Everything else is lost in a crash, including the contents of
   * the state machine.
   *
   * @param votedFor the candidate that has this member's vote in the current term, or null
   */
  void save(long currentTerm, String votedFor, Log log);

  /** Replaces the contents of the state machine with a snapshot, in phase 4. */
  void loadSnapshot(Snapshot snapshot);

  /** Adds a line of your own to the events that a failed check shows. */
  void note(String text);
}
