package io.ashlar.resilience.retry;

import io.ashlar.resilience.call.Arguments;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Hedge}. All shares are numbers from 0 to 1. Not thread-safe. */
public final class HedgeBuilder {
  private static final Duration LONGEST = Duration.ofDays(1);
  private static final int MAX_ATTEMPTS = 10;

  /** All options, checked. */
  record Options(
      String name,
      ScheduledExecutorService scheduler,
      int maxAttempts,
      double quantile,
      int samples,
      long delayNanos,
      RetryBudget budget,
      LongSupplier ticker) {}

  private final ScheduledExecutorService scheduler;
  private String name = "hedge";
  private int maxAttempts = 2;
  private double quantile = 0.95;
  private int samples = 200;
  private long delayNanos;
  private @Nullable RetryBudget budget;
  private LongSupplier ticker = System::nanoTime;

  HedgeBuilder(ScheduledExecutorService scheduler) {
    this.scheduler = scheduler;
  }

  /**
   * Sets the name, for metrics and messages. Default: {@code "hedge"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public HedgeBuilder name(String name) {
    this.name = Arguments.name(name);
    return this;
  }

  /**
   * Sets the number of attempts, including the first one. Default: 2.
   *
   * @param attempts from 2 to 10
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public HedgeBuilder maxAttempts(int attempts) {
    if (attempts < 2 || attempts > MAX_ATTEMPTS) {
      throw new IllegalArgumentException(
          "maxAttempts=" + attempts + ", must be from 2 to " + MAX_ATTEMPTS);
    }
    maxAttempts = attempts;
    return this;
  }

  /**
   * Starts another attempt after a fixed time. Replaces {@link #afterQuantile}.
   *
   * @param delay from 0 to one day
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public HedgeBuilder after(Duration delay) {
    Objects.requireNonNull(delay, "delay");
    if (delay.isNegative() || delay.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException("delay=" + delay + ", must be from 0 to " + LONGEST);
    }
    delayNanos = delay.toNanos();
    quantile = 0;
    return this;
  }

  /**
   * Starts another attempt when a call takes longer than most recent calls. Default: longer than 95
   * % of them, computed after every 200 calls, and for the first time after 20. Before that, no
   * attempts are added. The estimated quantile can be up to 12.5% too high.
   *
   * @param quantile the fraction of faster calls, above 0 and below 1
   * @param calls the number of calls between two computations, at least 10
   * @return this builder
   * @throws IllegalArgumentException if an argument is out of range
   */
  public HedgeBuilder afterQuantile(double quantile, int calls) {
    if (!(quantile > 0 && quantile < 1)) {
      throw new IllegalArgumentException("quantile=" + quantile + ", must be between 0 and 1");
    }
    if (calls < 10) {
      throw new IllegalArgumentException("calls=" + calls + ", must be >= 10");
    }
    this.quantile = quantile;
    samples = calls;
    return this;
  }

  /**
   * Sets the budget that pays for extra attempts. Default: a budget of its own, in which twenty
   * successful calls pay for one attempt, and up to ten attempts can be saved up.
   *
   * @param budget the budget; each successful call of this hedge pays into it
   * @return this builder
   */
  public HedgeBuilder budget(RetryBudget budget) {
    this.budget = Objects.requireNonNull(budget, "budget");
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
   * @return this builder
   */
  public HedgeBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Builds a hedge.
   *
   * @return a new hedge
   */
  public Hedge build() {
    RetryBudget payer =
        budget != null
            ? budget
            : RetryBudget.builder()
                .perSuccess(0.05)
                .capacity(10)
                .oneFreeEvery(Duration.ZERO)
                .ticker(ticker)
                .build();
    return new Hedge(
        new Options(name, scheduler, maxAttempts, quantile, samples, delayNanos, payer, ticker));
  }
}
