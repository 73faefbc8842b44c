package io.ashlar.coordination;

import java.time.Instant;

/**
 * The parts of an id in Twitter's layout: a zero bit, 41 bits of milliseconds since an epoch, 10
 * bits of worker number and 12 bits of sequence.
 *
 * @param time when the id was generated, by the clock of its generator
 * @param worker from 0 to {@value #MAX_WORKER}
 * @param sequence its position within the millisecond, from 0 to {@value #MAX_SEQUENCE}
 */
public record SnowflakeId(Instant time, int worker, int sequence) {
  /** The highest worker number. */
  public static final int MAX_WORKER = 1023;

  /** The highest sequence number. */
  public static final int MAX_SEQUENCE = 4095;

  // The sequence occupies bits 0 to 11, the worker bits 12 to 21, and the time the bits above.
  private static final int WORKER_SHIFT = 12;
  private static final int TIME_SHIFT = 22;

  /**
   * {@return the parts of an id}
   *
   * @param id not negative
   * @param epoch the epoch of the generator that created the id
   */
  public static SnowflakeId parse(long id, Instant epoch) {
    if (id < 0) {
      throw new IllegalArgumentException("id=" + id + ", must not be negative");
    }
    return new SnowflakeId(
        epoch.plusMillis(id >> TIME_SHIFT),
        (int) (id >> WORKER_SHIFT) & MAX_WORKER,
        (int) id & MAX_SEQUENCE);
  }

  /**
   * {@return the id with these parts} With a worker and a sequence of zero, the result is the lower
   * bound of a range query by time.
   *
   * @param millis since the epoch, from 0 to 2<sup>41</sup> - 1
   * @param worker from 0 to {@value #MAX_WORKER}
   * @param sequence from 0 to {@value #MAX_SEQUENCE}
   */
  public static long compose(long millis, int worker, int sequence) {
    if (millis >>> (Long.SIZE - 1 - TIME_SHIFT) != 0
        || (worker & ~MAX_WORKER) != 0
        || (sequence & ~MAX_SEQUENCE) != 0) {
      throw new IllegalArgumentException(
          "millis=%d since the epoch, worker=%d and sequence=%d must fit into 41, 10 and 12 bits"
              .formatted(millis, worker, sequence));
    }
    return millis << TIME_SHIFT | (long) worker << WORKER_SHIFT | sequence;
  }
}
