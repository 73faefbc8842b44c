package io.ashlar.resilience.limiter;

import io.ashlar.resilience.Guard;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;

/**
 * A limit on how often calls are made.
 *
 * <pre>{@code
 * RateLimiter limiter = RateLimiter.of(Limit.tokenBucket(Rate.perSecond(100), 20));
 * int left = limiter.call(() -> stock.query(item)); // or a RateLimitedException
 * }</pre>
 *
 * <p><b>Limits.</b> A limiter enforces one or more limits, for example "20 a second and 1,000 an
 * hour". {@link Limit} explains the kinds. For a separate limit per key, use a {@code
 * KeyedLimiter}.
 *
 * <p><b>Waiting.</b> With {@link RateLimiterBuilder#maxWait}, callers wait for permits in arrival
 * order. While a caller waits, no other caller can take its permits, so requests for many permits
 * do not starve. A wait that would be too long is rejected immediately. Callers that leave give up
 * their place.
 *
 * <p><b>Permits.</b> Methods with a number of permits take all of them or none. A request for more
 * permits than a limit allows at once is rejected with {@link #NEVER}.
 *
 * <p><b>Time.</b> If the clock moves backward, no permits are granted twice, and new ones arrive
 * when it has caught up.
 *
 * <p>Thread-safe. Only {@link #acquire} and {@link #call} may block.
 */
public sealed interface RateLimiter extends Guard permits WaitingLimiter {
  /**
   * The wait time that is returned for a request that can never succeed, because it asks for more
   * permits than the limit allows at once.
   */
  long NEVER = Waits.NEVER;

  /**
   * {@return a limiter with default options: callers do not wait, except for a {@link
   * Limit#leakyBucket}}
   *
   * @param limits one or several limits, all of which are enforced
   * @throws IllegalStateException if there is no limit
   */
  static RateLimiter of(Limit... limits) {
    RateLimiterBuilder builder = builder();
    for (Limit limit : limits) {
      builder.limit(limit);
    }
    return builder.build();
  }

  /** {@return a builder without limits} */
  static RateLimiterBuilder builder() {
    return new RateLimiterBuilder();
  }

  /** {@return the name given to the builder} */
  String name();

  /**
   * Returns the time on this limiter's ticker.
   *
   * @return nanoseconds from any origin
   */
  long now();

  /**
   * Acquires permits if they are available at the given time. Use this method if you have already
   * read the ticker and want to know how long to wait.
   *
   * @param permits at least 1
   * @param nowNanos the time on this limiter's ticker
   * @return 0 if they were taken; otherwise the nanoseconds until they are free if no other caller
   *     takes them, or {@link #NEVER}
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  long request(long permits, long nowNanos);

  /**
   * Returns what {@link #request} would return, without taking permits.
   *
   * @param permits at least 1
   * @param nowNanos the time on this limiter's ticker
   * @return 0 if they are free, otherwise nanoseconds, or {@link #NEVER}
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  long estimate(long permits, long nowNanos);

  /**
   * {@return the number of available permits, or 0 while callers are waiting} The result is never
   * negative, and is suitable for a rate-limit response header.
   */
  long availablePermits();

  /**
   * Refunds unused permits. A refund never raises the available permits above the limiter's
   * capacity.
   *
   * @param permits at least 1
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  void refund(long permits);

  /**
   * Changes the limits at run time. Permits that were taken stay taken, but not for longer than the
   * new limits need to refill, so a raised limit helps immediately. Waiting callers keep their
   * places.
   *
   * @param limits the first one replaces the first limit, and so on
   * @throws IllegalArgumentException if a limit exceeds the supported range or precision, or if
   *     this limiter does not support it (a limiter that was built with a single bucket accepts
   *     only a single bucket); in that case, nothing changes
   */
  void setLimits(Limit... limits);

  /**
   * Acquires permits, waiting for them if necessary. A wait that would be too long is rejected
   * immediately.
   *
   * @param permits at least 1
   * @param maxWait the maximum wait; a shorter {@link io.ashlar.resilience.Deadline} shortens it
   * @throws RateLimitedException if the permits are not free in time; in that case, nothing is
   *     acquired
   * @throws io.ashlar.resilience.CallAbandonedException if the thread is interrupted; in that case,
   *     nothing is acquired
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  void acquire(long permits, Duration maxWait);

  /**
   * Acquires one permit, waiting for it as long as {@link RateLimiterBuilder#maxWait} allows.
   *
   * @throws RateLimitedException if there is no permit in time
   * @throws io.ashlar.resilience.CallAbandonedException if the thread is interrupted
   */
  void acquire();

  /**
   * Acquires one permit if it is free.
   *
   * @return whether it was taken
   */
  default boolean tryAcquire() {
    return request(1, now()) == 0;
  }

  /**
   * Acquires permits, all or none, if they are free.
   *
   * @param permits at least 1
   * @return whether they were taken
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  default boolean tryAcquire(long permits) {
    return request(permits, now()) == 0;
  }

  /**
   * Returns how long it takes until permits are free if no other caller takes them.
   *
   * @param permits at least 1
   * @return zero if they are free now, about 292 years for never
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  default Duration estimate(long permits) {
    return Duration.ofNanos(estimate(permits, now()));
  }
}
