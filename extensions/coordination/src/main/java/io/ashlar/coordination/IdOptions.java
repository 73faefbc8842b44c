package io.ashlar.coordination;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Objects;

/** The options of an {@link IdGenerator}. Immutable. */
public final class IdOptions {
  private static final IdOptions DEFAULTS =
      new IdOptions(
          Instant.parse("2025-01-01T00:00:00Z"),
          0,
          SnowflakeId.MAX_WORKER,
          Duration.ofSeconds(1),
          InstantSource.system());

  private final Instant epoch;
  private final int minWorker;
  private final int maxWorker;
  private final Duration maxWait;
  private final InstantSource clock;

  private IdOptions(
      Instant epoch, int minWorker, int maxWorker, Duration maxWait, InstantSource clock) {
    this.epoch = epoch;
    this.minWorker = minWorker;
    this.maxWorker = maxWorker;
    this.maxWait = maxWait;
    this.clock = clock;
  }

  /** {@return the default options} */
  public static IdOptions ofDefaults() {
    return DEFAULTS;
  }

  /**
   * {@return a copy with the given epoch, from which timestamps count} Ids last for 69 years from
   * then. All generators with the same name must always use the same epoch. Default: the beginning
   * of 2025 in UTC.
   *
   * @param epoch in the past; truncated to milliseconds
   */
  public IdOptions withEpoch(Instant epoch) {
    return new IdOptions(
        epoch.truncatedTo(ChronoUnit.MILLIS), minWorker, maxWorker, maxWait, clock);
  }

  /**
   * {@return a copy that leases only worker numbers in the given range} Regions with separate
   * backends need disjoint ranges. Default: all 1,024.
   *
   * @param min the first number, from 0
   * @param max the last number, up to 1,023
   */
  public IdOptions withWorkers(int min, int max) {
    if (min < 0 || max < min || max > SnowflakeId.MAX_WORKER) {
      throw new IllegalArgumentException(
          "workers="
              + min
              + " to "
              + max
              + ", must be a range within 0 to "
              + SnowflakeId.MAX_WORKER);
    }
    return new IdOptions(epoch, min, max, maxWait, clock);
  }

  /**
   * {@return a copy with the given limit on waiting for a clock that has stepped back} After a
   * larger step, calls fail until the clock has caught up. Default: 1 second.
   *
   * @param maxWait from zero to 1 day
   */
  public IdOptions withMaxWait(Duration maxWait) {
    return new IdOptions(
        epoch,
        minWorker,
        maxWorker,
        CoordinationOptions.requireRange("maxWait", maxWait, Duration.ZERO),
        clock);
  }

  /**
   * {@return a copy with another source of timestamps} Default: the system's clock.
   *
   * @param clock may step in both directions
   */
  public IdOptions withClock(InstantSource clock) {
    return new IdOptions(
        epoch, minWorker, maxWorker, maxWait, Objects.requireNonNull(clock, "clock"));
  }

  /** {@return the origin of timestamps} */
  public Instant epoch() {
    return epoch;
  }

  /** {@return the first worker number} */
  public int minWorker() {
    return minWorker;
  }

  /** {@return the last worker number} */
  public int maxWorker() {
    return maxWorker;
  }

  /** {@return the longest wait for a clock that has stepped back} */
  public Duration maxWait() {
    return maxWait;
  }

  /** {@return the source of timestamps} */
  public InstantSource clock() {
    return clock;
  }
}
