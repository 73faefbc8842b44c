package io.ashlar.resilience.limiter;

import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link RateLimiter}. Not thread-safe. */
public final class RateLimiterBuilder {
  private final List<Limit> limits = new ArrayList<>();
  private String name = "limiter";
  private @Nullable Duration maxWait;
  private LongSupplier ticker = System::nanoTime;
  private LongConsumer park = LockSupport::parkNanos;

  RateLimiterBuilder() {}

  /**
   * Adds a limit. Permits are granted only if all limits allow it, and are then taken from all.
   *
   * @param limit the limit
   * @return this builder
   */
  public RateLimiterBuilder limit(Limit limit) {
    limits.add(Objects.requireNonNull(limit, "limit"));
    return this;
  }

  /**
   * Sets the name, for metrics and messages. Default: {@code "limiter"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public RateLimiterBuilder name(String name) {
    this.name = checkName(name);
    return this;
  }

  static String checkName(String name) {
    Objects.requireNonNull(name, "name");
    if (name.isBlank()) {
      throw new IllegalArgumentException("name=\"" + name + "\", must not be blank");
    }
    return name;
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
   * @param ticker a monotonic time source, in nanoseconds from any origin
   * @return this builder
   */
  public RateLimiterBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /** Sets how a thread waits for nanoseconds; may return early. For tests in virtual time. */
  RateLimiterBuilder park(LongConsumer park) {
    this.park = park;
    return this;
  }

  /** Null stands for as long as the limit allows. */
  private @Nullable Duration longestWait() {
    boolean paces = limits.stream().anyMatch(Limit::isLeakyBucket);
    return maxWait == null && !paces ? Duration.ZERO : maxWait;
  }

  /**
   * Builds a limiter.
   *
   * @return a new limiter with all its permits available
   * @throws IllegalStateException if no limit was added
   * @throws IllegalArgumentException if a bucket exceeds the supported range or precision, see
   *     {@link Limit#tokenBucket}
   */
  public RateLimiter build() {
    if (limits.isEmpty()) {
      throw new IllegalStateException("no limit: add at least one");
    }
    return limits.size() == 1 && limits.get(0).isBucket()
        ? new SingleLimiter(
            name, limits.get(0), new PermitWaitStrategy(ticker, park), longestWait())
        : buildComposite();
  }

  /** Builds the limiter that supports every combination of limits. */
  CompositeLimiter buildComposite() {
    return new CompositeLimiter(name, limits, new PermitWaitStrategy(ticker, park), longestWait());
  }
}
