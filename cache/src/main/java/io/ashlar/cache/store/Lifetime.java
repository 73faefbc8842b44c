package io.ashlar.cache.store;

/**
 * How long a value may live after its write, and when it becomes stale.
 *
 * @param nanosToLive the time to live; {@link Long#MAX_VALUE} if the value does not expire
 * @param nanosToRefresh the time until the value becomes stale; used only if each value has its own
 */
public record Lifetime(long nanosToLive, long nanosToRefresh) {
  public static final Lifetime FOREVER = new Lifetime(Long.MAX_VALUE, Long.MAX_VALUE);
}
