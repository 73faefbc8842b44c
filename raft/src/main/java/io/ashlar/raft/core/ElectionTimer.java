package io.ashlar.raft.core;

import java.util.random.RandomGenerator;

/**
 * The time that a member waits for a leader before it stands for election.
 *
 * <p>Members draw their timeouts at random, so that one of them is usually the first and wins
 * before the others begin (paper, section 5.2). Members that were given equal sources of chance
 * still differ, because each adds its own share of the range.
 *
 * <p>Only three events restart the timer: a message of the present leader, a vote given to another
 * member, and a candidacy of this member (paper, Figure 2). A rejected candidate must not restart
 * it. Otherwise a member that can never win could keep the others from trying.
 */
final class ElectionTimer {
  private final CoreOptions options;
  private final RandomGenerator random;
  private int elapsed;
  private int timeout;

  ElectionTimer(CoreOptions options, RandomGenerator random) {
    this.options = options;
    this.random = random;
    draw();
  }

  /** Draws another timeout; the time that has passed still counts. */
  void draw() {
    int range = options.maxElectionTicks() - options.minElectionTicks() + 1;
    long share = (long) options.self() * range / options.members();
    timeout = options.minElectionTicks() + (int) ((below(range) + share) % range);
  }

  /** Draws by nextLong, the only method whose result is the same in all versions of the JDK. */
  private long below(int bound) {
    return (random.nextLong() >>> 1) % bound;
  }

  void restart() {
    elapsed = 0;
  }

  /**
   * Shortens the timeout: the connection to the leader was lost. All members notice that at the
   * same time, so they take turns, the one after the leader first. Otherwise they would often
   * divide the votes among them, and wait for a whole timeout.
   */
  void hurry(int leader) {
    int before = Math.floorMod(options.self() - leader - 1, options.members());
    timeout = elapsed + 1 + before * options.heartbeatTicks() / 2;
  }

  /** Shortens the timeout to the next tick. */
  void expireSoon() {
    timeout = Math.min(timeout, elapsed + 1);
  }

  /**
   * Extends the timeout, so that a rival has time for its election. The time is shorter than the
   * one between two attempts of the rival. So a rival that can never win does not keep this member
   * from standing.
   */
  void delay() {
    timeout = Math.max(timeout, elapsed + options.minElectionTicks() / 2);
  }

  /** Counts a tick and returns whether the timeout has expired. */
  boolean tick() {
    return ++elapsed >= timeout;
  }

  int elapsed() {
    return elapsed;
  }
}
