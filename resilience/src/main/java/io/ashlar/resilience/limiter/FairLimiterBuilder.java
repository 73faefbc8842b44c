package io.ashlar.resilience.limiter;

import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** The options of a {@link FairLimiter}. Not thread-safe. */
public final class FairLimiterBuilder {
  private final Limit limit;
  private String name = "limiter";
  private Duration maxWait = Duration.ZERO;
  private LongSupplier ticker = System::nanoTime;
  private LongConsumer park = LockSupport::parkNanos;

  FairLimiterBuilder(Limit limit) {
    this.limit = limit;
  }

  /**
   * Sets the name, for metrics and messages. Default: {@code "limiter"}.
   *
   * @param name any text that is not blank
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public FairLimiterBuilder name(String name) {
    this.name = RateLimiterBuilder.checkName(name);
    return this;
  }

  /**
   * Sets how long callers of the shares wait for a permit. A shorter {@link
   * io.ashlar.resilience.Deadline} shortens the wait. Default: zero.
   *
   * @param maxWait not negative
   * @return this builder
   * @throws IllegalArgumentException if the time is negative
   */
  public FairLimiterBuilder maxWait(Duration maxWait) {
    this.maxWait = Waits.checked(maxWait);
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker returns nanoseconds from any origin that do not go back
   * @return this builder
   */
  public FairLimiterBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /** Sets how a thread waits for nanoseconds; may return early. For tests in virtual time. */
  FairLimiterBuilder park(LongConsumer park) {
    this.park = park;
    return this;
  }

  /**
   * Builds a limiter without shares.
   *
   * @return a new limiter
   * @throws IllegalArgumentException if the limit is not a {@link Limit#tokenBucket}, or has a
   *     burst above 1,099,511,627,776, or cannot be counted
   */
  public FairLimiter build() {
    long burst = limit.burstFor("a fair limiter");
    if (burst > FairLimiter.MAX_BURST) {
      throw new IllegalArgumentException(
          "burst=" + burst + ", must be <= " + FairLimiter.MAX_BURST);
    }
    return new FairLimiter(name, limit, new Waiting(ticker, park), maxWait);
  }
}
