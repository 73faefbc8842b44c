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
 *   <tr><td>{@link #slidingWindow}</td><td>L</td><td>one long for each slice</td><td>contracts: never
 *   more than L in any W</td></tr>
 *   <tr><td>{@link #slidingLog}</td><td>L</td><td>16 bytes for each grant</td><td>the same, exact, for
 *   small L</td></tr>
 *   <tr><td>{@link #fixedWindow}</td><td>2 L</td><td>one long</td><td>quotas that start again with each
 *   period</td></tr>
 * </table>
 */
public final class Limit {
  /** The default number of slices of {@link #slidingWindow(Rate)}. */
  private static final int DEFAULT_SLICES = 64;

  private static final int MAX_SLICES = 10_000;
  private static final int MAX_LOG = 1 << 20;

  enum Kind {
    TOKEN_BUCKET,
    LEAKY_BUCKET,
    FIXED_WINDOW,
    SLIDING_LOG,
    SLIDING_WINDOW
  }

  private final Kind kind;
  private final Rate rate;

  /** Burst, capacity or number of slices, if the kind has one. */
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
   * and burst cannot be represented in 64 bits with a precision of one part in 2<sup>20</sup>.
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
   * {@return a fixed-window limit, whose count is reset at the start of each period} The first
   * period starts when the limiter is created. Up to twice the limit may pass within the time of
   * one period: at the end of one and at the beginning of the next.
   *
   * @param rate how many permits there are in each period
   */
  public static Limit fixedWindow(Rate rate) {
    return new Limit(Kind.FIXED_WINDOW, rate, 0);
  }

  /**
   * {@return a sliding-log limit, which records the time of every grant} It is exact: it never
   * exceeds the limit in any period, and never rejects a request that fits. It needs 16 bytes per
   * grant.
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
   * {@return the limit of a sliding window with 64 slices, see {@link #slidingWindow(Rate, int)}}
   *
   * @param rate how many permits there are in any period
   */
  public static Limit slidingWindow(Rate rate) {
    return slidingWindow(rate, DEFAULT_SLICES);
  }

  /**
   * {@return a sliding-window limit that counts permits in time slices} It never exceeds the limit
   * in any period, whatever the request pattern. The oldest slice counts in full until it has
   * completely left the window, which lowers the achievable rate by a fraction of about {@code 1 /
   * slices}.
   *
   * @param rate how many permits there are in any period
   * @param slices from 1 to 10,000
   * @throws IllegalArgumentException if the number of slices is out of range or above the
   *     nanoseconds of the period
   */
  public static Limit slidingWindow(Rate rate, int slices) {
    if (slices < 1 || slices > MAX_SLICES || slices > rate.periodNanos()) {
      throw new IllegalArgumentException(
          "slices=" + slices + ", must be from 1 to " + MAX_SLICES + " and fit into " + rate);
    }
    return new Limit(Kind.SLIDING_WINDOW, rate, slices);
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
      throw new IllegalArgumentException(user + " keeps only token buckets, not: " + this);
    }
    return detail;
  }

  /**
   * {@return the number of slices if this is a sliding window, at least 1; 0 if this is another
   * kind of limit}
   */
  public int slices() {
    return kind == Kind.SLIDING_WINDOW ? (int) detail : 0;
  }

  Kind kind() {
    return kind;
  }

  boolean isTokenBucket() {
    return kind == Kind.TOKEN_BUCKET;
  }

  boolean isLeakyBucket() {
    return kind == Kind.LEAKY_BUCKET;
  }

  boolean isBucket() {
    return isTokenBucket() || isLeakyBucket();
  }

  /** Returns the burst of a token bucket or the capacity of a leaky bucket. */
  long size() {
    return detail;
  }

  /** Returns the most permits at once. */
  long most() {
    return isBucket() ? Math.max(detail, 1) : rate.permits();
  }

  /** Returns whether the counts for another limit are valid for this one. */
  boolean countsLike(Limit other) {
    boolean sameTime = rate.period().equals(other.rate.period()) && detail == other.detail;
    return kind == other.kind && sameTime && (!isBucket() || rate.equals(other.rate));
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
      case SLIDING_WINDOW -> name + " " + rate + " in " + detail + " slices";
      case LEAKY_BUCKET -> name + " " + rate + " capacity " + detail;
      case FIXED_WINDOW, SLIDING_LOG -> name + " " + rate;
    };
  }
}
