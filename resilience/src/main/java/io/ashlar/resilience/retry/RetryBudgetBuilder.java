package io.ashlar.resilience.retry;

import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;

/** Builds a {@link RetryBudget}. Not thread-safe. */
public final class RetryBudgetBuilder {
  private static final int LARGEST = 1_000_000_000;

  private double share = 0.1;
  private int capacity = 100;
  private Duration freeInterval = Duration.ofSeconds(1);
  private LongSupplier ticker = System::nanoTime;

  RetryBudgetBuilder() {}

  /**
   * Sets how many retries a successful call pays for. Default: 0.1, so ten successes pay for one
   * retry.
   *
   * @param retries from 0.001 to 1, in thousandths
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public RetryBudgetBuilder perSuccess(double retries) {
    if (!(retries >= 0.001 && retries <= 1)) {
      throw new IllegalArgumentException("perSuccess=" + retries + ", must be from 0.001 to 1");
    }
    share = retries;
    return this;
  }

  /**
   * Sets how many retries can be saved up. Default: 100. The budget starts full.
   *
   * @param retries from 1 to 1,000,000,000
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public RetryBudgetBuilder capacity(int retries) {
    if (retries < 1 || retries > LARGEST) {
      throw new IllegalArgumentException("capacity=" + retries + ", must be from 1 to " + LARGEST);
    }
    capacity = retries;
    return this;
  }

  /**
   * Sets how often a retry is granted although the budget is empty. Default: once a second.
   *
   * @param interval not negative, at most 366 days; 0 for never
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public RetryBudgetBuilder oneFreeEvery(Duration interval) {
    ExponentialDelay.checked("oneFreeEvery", interval);
    freeInterval = interval;
    return this;
  }

  /**
   * Sets the time source, which is read only when the budget is empty. Default: {@link
   * System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
   * @return this builder
   */
  public RetryBudgetBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Builds a full budget.
   *
   * @return a new budget
   */
  public RetryBudget build() {
    return new RetryBudget(share, capacity, freeInterval, ticker);
  }
}
