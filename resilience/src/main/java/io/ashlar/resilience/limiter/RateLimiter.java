package io.ashlar.resilience.limiter;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardFuture;
import io.ashlar.resilience.call.QueuedFuture;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A limit on how often calls are made.
 *
 * <pre>{@code
 * RateLimiter limiter = RateLimiter.of(100, Duration.ofSeconds(1));
 * int left = limiter.call(() -> stock.query(item)); // or a RateLimitedException
 * }</pre>
 *
 * <p>{@link Limit} explains the algorithms. For two limits, such as "20 a second and 1,000 an
 * hour", nest two limiters with the shorter period outside. For a limit per key, use a {@link
 * KeyedLimiter}.
 *
 * <p><b>Waiting.</b> With {@link RateLimiterBuilder#maxWait}, a caller {@linkplain #reserve
 * reserves} the next free moment and waits until then. Callers therefore proceed in the order of
 * arrival, and a request for many permits does not starve. A wait that would be too long is
 * rejected immediately. A caller that gives up does not return its permits.
 *
 * <p>Methods with a number of permits take all of them or none. If the clock moves backward, no
 * permit is granted twice.
 *
 * <p>Thread-safe. Only {@link #acquire} and {@link #call} may block.
 */
public final class RateLimiter implements Guard {
  /** The wait, in nanoseconds, of a request for more permits than the limit allows at once. */
  public static final long NEVER = Long.MAX_VALUE;

  private final String name;
  private final Schedule schedule;
  private final ScheduledExecutorService scheduler;
  private final LongAdder rejected = new LongAdder();

  /** The option, or null for as long as the limit allows. */
  private final @Nullable Duration maxWait;

  private final long maxWaitNanos;

  RateLimiter(RateLimiterBuilder options) {
    Limit limit = options.limit;
    this.name = options.name;
    this.schedule =
        limit.isSlidingLog()
            ? new Schedule.OfLog(limit, options.ticker)
            : new Schedule.OfBucket(limit, options.ticker);
    this.scheduler = options.scheduler;
    this.maxWait =
        options.maxWait == null && !limit.isLeakyBucket() ? Duration.ZERO : options.maxWait;
    this.maxWaitNanos = Waits.nanos(maxWait);
  }

  /**
   * {@return a token-bucket limiter that grants this many permits per period, and whose callers do
   * not wait} Its burst size is also {@code permits}, and it starts full. After an idle period it
   * therefore grants all of them at once, and up to twice as many within one period. For a limit
   * that must never be exceeded in any period, use {@link Limit#slidingLog}.
   *
   * @param permits the number of permits per period, at least 1
   * @param period from 1 nanosecond to 36 years
   * @throws IllegalArgumentException if an argument is out of range
   */
  public static RateLimiter of(long permits, Duration period) {
    return of(Limit.tokenBucket(Rate.of(permits, period), permits));
  }

  /**
   * {@return a limiter with default options: callers do not wait, except at a {@link
   * Limit#leakyBucket}}
   *
   * @param limit the limit
   */
  public static RateLimiter of(Limit limit) {
    return builder(limit).build();
  }

  /**
   * {@return a builder}
   *
   * @param limit the limit
   */
  public static RateLimiterBuilder builder(Limit limit) {
    return new RateLimiterBuilder(Objects.requireNonNull(limit, "limit"));
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /** {@return the number of permits that are free now, for example for a response header} */
  public long availablePermits() {
    return schedule.availablePermits();
  }

  /** {@return the number of rejected requests since the limiter was built} */
  public long rejected() {
    return rejected.sum();
  }

  /**
   * Changes the limit at run time. Earlier reservations keep their moments. Permits that were taken
   * stay taken, but no more than the new limit holds.
   *
   * @param limit a bucket if this limiter has a bucket, and otherwise a sliding log
   * @throws IllegalArgumentException if the limit is of the other kind, or exceeds the supported
   *     range; in that case, nothing changes
   */
  public void setLimit(Limit limit) {
    if (limit.isSlidingLog() != schedule.limit().isSlidingLog()) {
      throw new IllegalArgumentException(
          "limiter "
              + name
              + " cannot change from "
              + schedule.limit()
              + " to "
              + limit
              + ": build a new limiter");
    }
    schedule.setLimit(limit);
  }

  /**
   * Acquires one permit if it is free.
   *
   * @return whether it was taken
   */
  public boolean tryAcquire() {
    return tryAcquire(1);
  }

  /**
   * Acquires permits if they are free.
   *
   * @param permits at least 1
   * @return whether they were taken
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  public boolean tryAcquire(long permits) {
    return tryReserve(permits, 0) == 0;
  }

  /**
   * Reserves the next moment at which permits are free. Does not wait.
   *
   * @param permits at least 1
   * @param maxWait the longest acceptable wait, not negative
   * @return how long the caller must wait before it uses the permits
   * @throws RateLimitedException if the wait would be longer; in that case, nothing is reserved
   * @throws IllegalArgumentException if an argument is out of range
   */
  public Duration reserve(long permits, Duration maxWait) {
    return Duration.ofNanos(reserve(permits, Waits.nanos(Waits.checked(maxWait)), maxWait));
  }

  private long reserve(long permits, long waitNanos, @Nullable Duration option) {
    long wait = tryReserve(permits, waitNanos);
    if (wait < 0) {
      throw new RateLimitedException(name, permits, -wait, option);
    }
    return wait;
  }

  private long tryReserve(long permits, long waitNanos) {
    long wait = schedule.reserve(checkPermits(permits), waitNanos);
    if (wait < 0) {
      rejected.increment();
    }
    return wait;
  }

  static long checkPermits(long permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("permits=" + permits + ", must be >= 1");
    }
    return permits;
  }

  /**
   * Acquires one permit, waiting for it as long as {@link RateLimiterBuilder#maxWait} allows.
   *
   * @throws RateLimitedException if there is no permit in time
   * @throws CallAbandonedException if the thread is interrupted while it waits
   */
  public void acquire() {
    sleep(reserve(1, Waits.withinDeadline(maxWaitNanos), maxWait));
  }

  /**
   * Acquires permits, waiting for them if necessary.
   *
   * @param permits at least 1
   * @param maxWait the longest wait, not negative; a closer {@link Deadline} shortens it
   * @throws RateLimitedException if the permits are not free in time; in that case, nothing is
   *     acquired
   * @throws CallAbandonedException if the thread is interrupted while it waits
   * @throws IllegalArgumentException if an argument is out of range
   */
  public void acquire(long permits, Duration maxWait) {
    sleep(reserve(permits, Waits.withinDeadline(Waits.nanos(Waits.checked(maxWait))), maxWait));
  }

  private void sleep(long nanos) {
    if (nanos == 0) {
      return;
    }
    CallContext context = CallContext.current();
    context.beginWait();
    try {
      Waits.park(nanos);
      if (Thread.interrupted()) {
        throw Calls.interrupted(new InterruptedException());
      }
    } finally {
      context.endWait();
    }
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    acquire();
    return Calls.make(call);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    try {
      long wait = reserve(1, CallContext.current().asyncWaitNanos(maxWaitNanos), maxWait);
      if (wait == 0) {
        return GuardFuture.of(Calls.<T>begin(call));
      }
      QueuedFuture<T> future = new QueuedFuture<>(call);
      future.schedule(future::admit, wait, scheduler);
      return future;
    } catch (RuntimeException rejection) {
      return CompletableFuture.failedFuture(rejection);
    }
  }

  @Override
  public String toString() {
    return "RateLimiter[name=" + name + ", limit=" + schedule.limit() + "]";
  }
}
