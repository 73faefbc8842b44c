package io.ashlar.cache.redis;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;

/** A value in a {@link RemoteStore}, with its remaining time to live. */
final class RemoteValue {
  /** The remaining time to live of a value that does not expire. */
  static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  private final byte[] bytes;
  private final Duration remainingTtl;

  /**
   * Creates a value.
   *
   * @param bytes the value; not copied, and must not be changed afterwards
   * @param remainingTtl the remaining time to live, counted from any moment after the request; zero
   *     or less if the value has expired, {@link #FOREVER} if it does not expire
   */
  RemoteValue(byte[] bytes, Duration remainingTtl) {
    this.bytes = Objects.requireNonNull(bytes, "bytes");
    this.remainingTtl = Objects.requireNonNull(remainingTtl, "remainingTtl");
  }

  /**
   * Returns the value.
   *
   * @return its bytes, which must not be changed
   */
  byte[] bytes() {
    return bytes;
  }

  /**
   * Returns the remaining time to live.
   *
   * @return the remaining time, or {@link #FOREVER}
   */
  Duration remainingTtl() {
    return remainingTtl;
  }
}
