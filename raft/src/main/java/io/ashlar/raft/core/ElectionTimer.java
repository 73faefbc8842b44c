package io.ashlar.raft.core;

import java.util.random.RandomGenerator;

/**
 * The time that a member waits for a leader before it stands for election.
 *
 * <p>Timeouts are randomized, so that one member usually wins before the others start campaigning
 * (paper, section 5.2). Each member adds an offset derived from its id, which spreads the timeouts
 * even if the random generators have the same seed.
 *
 * <p>While a member has a leader, it picks its timeout from the first quarter of the range, because
 * clients have to wait that long when the leader falls silent. If several members time out
 * together, one of them gives way in the pre-vote. If the election fails nevertheless, their next
 * attempts use the whole range.
 *
 * <p>Only three events restart the timer: a message from the current leader, a vote given to
 * another member, and a candidacy of this member (paper, Figure 2). A rejected candidate must not
 * restart it. Otherwise a member that can never win could keep the others from trying.
 *
 * <p>The timeout doubles with each term that ends without a leader, up to four times its length. An
 * election takes two fsyncs, one after the other, and would otherwise never succeed on slow disks.
 */
final class ElectionTimer {
  private static final int MAX_DOUBLINGS = 2;

  /**
   * The delay between the campaigns of consecutive members after they lose the leader connection.
   */
  private static final int STAGGER_TICKS = 2;

  /** The range of timeouts is divided by this number while a leader is known. */
  private static final int RANGE_DIVISOR_WITH_LEADER = 4;

  /** The offsets spread this many consecutive ids evenly over the range of timeouts. */
  private static final int ID_OFFSETS_PER_RANGE = 3;

  private final CoreOptions options;
  private final RandomGenerator random;
  private int elapsed;
  private int timeout;

  /** The terms that this member has entered since it last knew a leader. */
  private int leaderlessTerms;

  ElectionTimer(CoreOptions options, RandomGenerator random) {
    this.options = options;
    this.random = random;
    randomizeTimeout(/* hasLeader= */ false);
  }

  /** Picks a new random timeout, without resetting the elapsed time. */
  void randomizeTimeout(boolean hasLeader) {
    int spread = options.maxElectionTicks() - options.minElectionTicks();
    int range = (hasLeader ? spread / RANGE_DIVISOR_WITH_LEADER : spread) + 1;
    long idOffset = (long) options.self() * (range / ID_OFFSETS_PER_RANGE);
    timeout = options.minElectionTicks() + (int) ((randomBelow(range) + idOffset) % range);
    timeout <<= Math.max(0, leaderlessTerms - 1);
  }

  void onNewTerm() {
    leaderlessTerms = Math.min(leaderlessTerms + 1, MAX_DOUBLINGS + 1);
  }

  void onLeader() {
    leaderlessTerms = 0;
  }

  /** Uses {@code nextLong()}, the only method whose result is the same in all JDK versions. */
  private long randomBelow(int bound) {
    return (random.nextLong() >>> 1) % bound;
  }

  void restart() {
    elapsed = 0;
  }

  /**
   * Shortens the timeout: the connection to the leader was lost. All members notice that at the
   * same time, so they campaign in the order of the membership. Otherwise they would often divide
   * the votes among them, and wait for a whole timeout.
   */
  void hurry(int membersBefore) {
    timeout = elapsed + 1 + membersBefore * STAGGER_TICKS;
  }

  /** Shortens the timeout to the next tick. */
  void expireSoon() {
    timeout = Math.min(timeout, elapsed + 1);
  }

  /**
   * Extends the timeout, so that a rival has time for its election. The extension is shorter than
   * the interval between the rival's attempts, so a rival that can never win does not keep this
   * member from campaigning.
   */
  void delay() {
    timeout = Math.max(timeout, elapsed + options.minElectionTicks() / 2);
  }

  void tick() {
    elapsed++;
  }

  boolean hasExpired() {
    return elapsed >= timeout;
  }

  int remaining() {
    return timeout - elapsed;
  }

  int elapsed() {
    return elapsed;
  }
}
