package io.ashlar.cache.store;

/**
 * How long a value may live after its write, and when it becomes stale.
 *
 * @param nanosToLive the time to live; {@link Long#MAX_VALUE} if the value does not expire
 * @param nanosToRefresh the time until the value becomes stale; used only if each value has its own
 * @param chosenAt when a user's rule chose these durations, or {@link Long#MAX_VALUE} if they are
 *     the same for all values
 * @param isOwn whether the write has chosen the time to live, so that updates keep its end
 */
public record Lifetime(long nanosToLive, long nanosToRefresh, long chosenAt, boolean isOwn) {
  public static final Lifetime FOREVER = fixed(Long.MAX_VALUE);

  /** Returns a lifetime that begins at the write. */
  public static Lifetime fixed(long nanosToLive) {
    return new Lifetime(nanosToLive, Long.MAX_VALUE, Long.MAX_VALUE, /* isOwn= */ false);
  }

  /**
   * Returns when this lifetime begins. A rule may have derived it from a deadline, so it must not
   * end later because its write had to wait.
   */
  long start(long writtenAt) {
    return Math.min(writtenAt, chosenAt);
  }
}
