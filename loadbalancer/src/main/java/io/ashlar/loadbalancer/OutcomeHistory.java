package io.ashlar.loadbalancer;

import java.util.concurrent.TimeUnit;

/**
 * Which of a member's last {@value #CAPACITY} calls were bad. Immutable.
 *
 * @param bits one bit for each call, set if it was bad; the latest call is the lowest bit
 * @param size the number of calls, at most the capacity
 * @param streak the number of bad calls since the last good one, which may exceed the capacity
 * @param tick the time of the latest call, see {@link PackedEwma#tick}
 */
record OutcomeHistory(long bits, int size, long streak, int tick) {
  static final int CAPACITY = Long.SIZE;
  static final OutcomeHistory EMPTY = new OutcomeHistory(0, 0, 0, 0);

  /** Bad calls are forgotten after two minutes without a call. */
  private static final int MAX_AGE = PackedEwma.tick(TimeUnit.MINUTES.toNanos(2));

  /**
   * Returns whether a call needs to be recorded. A good call does not if the history is already
   * full of good calls.
   */
  boolean isChangedBy(boolean isBad) {
    return isBad || bits != 0 || size < CAPACITY;
  }

  boolean hasOnlyBadCalls() {
    return size > 0 && streak >= size;
  }

  /** Returns this history, or an empty one if it is outdated. */
  OutcomeHistory at(int nowTick) {
    return bits != 0 && PackedEwma.age(nowTick, tick) > MAX_AGE ? EMPTY : this;
  }

  OutcomeHistory plus(boolean isBad, int nowTick) {
    OutcomeHistory past = at(nowTick);
    return new OutcomeHistory(
        past.bits << 1 | (isBad ? 1 : 0),
        Math.min(past.size + 1, CAPACITY),
        isBad ? past.streak + 1 : 0,
        nowTick);
  }

  /**
   * Returns the history up to the last good call. This leaves out the failures of a server's
   * current outage.
   */
  OutcomeHistory beforeStreak() {
    return streak >= size
        ? EMPTY
        : new OutcomeHistory(bits >>> streak, size - (int) streak, 0, tick);
  }

  /** Returns how often a good call has followed a bad one. */
  int recoveries() {
    return Long.bitCount(bits >>> 1 & ~bits);
  }

  /** Returns the number of calls in a window of the latest 1 to {@value #CAPACITY} calls. */
  int calls(int window) {
    return Math.min(size, window);
  }

  int badCalls(int window) {
    return Long.bitCount(bits << (CAPACITY - window));
  }

  double badRate(int window) {
    return size == 0 ? 0 : (double) badCalls(window) / calls(window);
  }
}
