package io.ashlar.resilience.limiter;

import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable description of a rate limit: the rate, and the algorithm that enforces it.
 *
 * <p>Let the limit be L permits per interval W. The algorithms differ in the largest burst that
 * they allow, and in their cost:
 *
 * <table>
 *   <caption>Kinds of limits</caption>
 *   <tr><th>kind</th><th>most permits in any interval W</th><th>memory</th><th>use</th></tr>
 *   <tr><td>{@link #tokenBucket}, burst B</td><td>B + L</td><td>two longs</td><td>the usual choice:
 *   allows bursts and smooths the rest</td></tr>
 *   <tr><td>{@link #leakyBucket}</td><td>1 + L</td><td>two longs</td><td>pacing: callers queue up
 *       and proceed evenly spaced</td></tr>
 *   <tr><td>{@link #slidingLog}</td><td>L</td><td>about 40 bytes for each grant</td><td>contracts: an exact
 *   sliding window</td></tr>
 * </table>
 */
public final class Limit {
  private static final int MAX_LOG = 1 << 20;

  enum Kind {
    TOKEN_BUCKET,
    LEAKY_BUCKET,
    SLIDING_LOG
  }

  private final Kind kind;
  private final Rate rate;

  /** The burst or the capacity, if the kind has one. */
  private final long detail;

  private Limit(Kind kind, Rate rate, long detail) {
    this.kind = kind;
    this.rate = Objects.requireNonNull(rate, "rate");
    this.detail = detail;
  }

  /**
   * {@return a leaky-bucket limit, which queues callers and releases them at even intervals} Use it
   * for services that do not tolerate bursts. In any interval of length W, at most {@code rate * W
   * + 1} callers proceed.
   *
   * <p>A caller that would wait behind more permits than the capacity is rejected immediately.
   *
   * @param rate the rate at which permits are granted
   * @param capacity the number of permits that may be ahead of a waiting caller, at least 0; with 0
   *     no caller waits
   * @throws IllegalArgumentException if the capacity is negative
   */
  public static Limit leakyBucket(Rate rate, long capacity) {
    if (capacity < 0) {
      throw new IllegalArgumentException("capacity=" + capacity + ", must be >= 0");
    }
    return new Limit(Kind.LEAKY_BUCKET, rate, capacity);
  }

  /**
   * {@return a token-bucket limit, which refills at a steady rate and stores unused permits up to
   * the burst size} In any interval of length W, at most {@code burst + rate * W} permits are
   * granted, and exactly {@code rate * W} in the long run. Nothing is rounded. The bucket starts
   * full.
   *
   * <p>A limiter rejects the limit if the burst takes longer than 36 years to refill, or if rate
   * and burst cannot be represented in 64 bits with a relative precision of 2<sup>-20</sup>.
   *
   * @param rate the refill rate
   * @param burst the number of permits that can be saved up, at least 1
   * @throws IllegalArgumentException if the burst is below 1
   */
  public static Limit tokenBucket(Rate rate, long burst) {
    if (burst < 1) {
      throw new IllegalArgumentException("burst=" + burst + ", must be >= 1");
    }
    return new Limit(Kind.TOKEN_BUCKET, rate, burst);
  }

  /**
   * {@return a sliding-log limit, which records the time of every grant} It is exact: it never
   * exceeds the limit in any period, and never rejects a request that fits. It needs about 40 bytes
   * per grant.
   *
   * @param rate how many permits there are in any period, at most 1,048,576
   * @throws IllegalArgumentException if the rate has more permits
   */
  public static Limit slidingLog(Rate rate) {
    if (rate.permits() > MAX_LOG) {
      throw new IllegalArgumentException(
          "permits=" + rate.permits() + ", a log holds at most " + MAX_LOG);
    }
    return new Limit(Kind.SLIDING_LOG, rate, 0);
  }

  /**
   * Returns the rate.
   *
   * @return the number of permits and the time
   */
  public Rate rate() {
    return rate;
  }

  /**
   * Returns the burst if this is a token bucket, for limiters that support only token buckets.
   *
   * @param user the name of the limiter, for the exception message
   * @return at least 1
   * @throws IllegalArgumentException if this is another kind of limit
   */
  public long burstFor(String user) {
    if (!isTokenBucket()) {
      throw new IllegalArgumentException(user + " supports only token buckets, not: " + this);
    }
    return detail;
  }

  /** {@return whether this is a {@link #slidingLog}} */
  public boolean isSlidingLog() {
    return kind == Kind.SLIDING_LOG;
  }

  boolean isTokenBucket() {
    return kind == Kind.TOKEN_BUCKET;
  }

  boolean isLeakyBucket() {
    return kind == Kind.LEAKY_BUCKET;
  }

  /** Returns the burst of a token bucket or the capacity of a leaky bucket. */
  long size() {
    return detail;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Limit limit
        && kind == limit.kind
        && detail == limit.detail
        && rate.equals(limit.rate);
  }

  @Override
  public int hashCode() {
    return Objects.hash(kind, rate, detail);
  }

  @Override
  public String toString() {
    String name = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return switch (kind) {
      case TOKEN_BUCKET -> name + " " + rate + " burst " + detail;

      case LEAKY_BUCKET -> name + " " + rate + " capacity " + detail;
      case SLIDING_LOG -> name + " " + rate;
    };
  }
}
