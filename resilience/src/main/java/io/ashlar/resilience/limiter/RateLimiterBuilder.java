package io.ashlar.resilience.limiter;

import io.ashlar.resilience.call.Arguments;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link RateLimiter}. Not thread-safe. */
public final class RateLimiterBuilder {
  final Limit limit;
  String name = "limiter";
  @Nullable Duration maxWait;
  LongSupplier ticker = System::nanoTime;
  ScheduledExecutorService scheduler = SharedThreads.TIMER;

  RateLimiterBuilder(Limit limit) {
    this.limit = limit;
  }

  /**
   * Sets the name, for metrics and messages. Default: {@code "limiter"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public RateLimiterBuilder name(String name) {
    this.name = Arguments.name(name);
    return this;
  }

  /**
   * Sets how long a caller waits for a permit. A shorter {@link io.ashlar.resilience.Deadline}
   * shortens the wait. Default: zero, except with a {@link Limit#leakyBucket}, whose capacity then
   * bounds the wait.
   *
   * @param maxWait not negative
   * @return this builder
   * @throws IllegalArgumentException if the duration is negative
   */
  public RateLimiterBuilder maxWait(Duration maxWait) {
    this.maxWait = Waits.checked(maxWait);
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
   * @return this builder
   */
  public RateLimiterBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the scheduler that starts asynchronous calls after their wait. Default: shared daemon
   * threads.
   *
   * @param scheduler never shut down by this library
   * @return this builder
   */
  public RateLimiterBuilder scheduler(ScheduledExecutorService scheduler) {
    this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
    return this;
  }

  /**
   * Builds a limiter.
   *
   * @return a new limiter with all its permits available
   * @throws IllegalArgumentException if a bucket exceeds the supported range or precision, see
   *     {@link Limit#tokenBucket}
   */
  public RateLimiter build() {
    return new RateLimiter(this);
  }
}
