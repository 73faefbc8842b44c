package io.ashlar.resilience.retry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits retries to a fraction of the successful calls. Each success pays into the budget, and each
 * retry withdraws from it.
 *
 * <p><b>Why.</b> Three attempts for each call are harmless while few calls fail. When all fail,
 * they triple the load, just when the service can least bear it. Then an overload sustains itself
 * through its own retries, even after its cause has gone: the state is <em>metastable</em>
 * (Bronson, Aghayev, Charapko and Zhu, Metastable Failures in Distributed Systems, HotOS 2021). So
 * retries are limited to a fraction of other calls.
 *
 * <p><b>Why successes pay.</b> If retries are a share r of all <em>requests</em>, they raise the
 * load of a failing service by r indefinitely; if load * (1 + r) is above its capacity, it never
 * recovers. If successes pay, the budget runs out when nothing succeeds, and the failing service
 * sees the load that it would see without retries. (Successes pay in Brooker's "Fixing retries with
 * token buckets and circuit breakers", 2022; requests pay in the SRE book, chapter 21, and in
 * Finagle.)
 *
 * <p>A few retries are granted whatever the balance, so that rare calls can be retried, too.
 *
 * <p>Use one budget for all calls to a service, and share it among its {@link Retry}s. Thread-safe;
 * a success costs one read while the budget is full.
 */
public final class RetryBudget {
  /** The cost of one retry. The balance counts in thousandths of a retry. */
  private static final long RETRY_COST = 1_000;

  private static final VarHandle BALANCE;
  private static final VarHandle NEXT_FREE;

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      BALANCE = lookup.findVarHandle(RetryBudget.class, "balance", long.class);
      NEXT_FREE = lookup.findVarHandle(RetryBudget.class, "nextFree", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final long deposit;
  private final long capacity;
  private final long freeIntervalNanos;
  private final LongSupplier ticker;

  /** Thousandths of a retry, from 0 to the capacity. */
  private volatile long balance;

  /** The time from which the next free retry is granted. */
  private volatile long nextFree;

  RetryBudget(double share, int capacity, Duration freeInterval, LongSupplier ticker) {
    this.deposit = Math.max(Math.round(share * RETRY_COST), 1);
    this.capacity = capacity * RETRY_COST;
    this.freeIntervalNanos = freeInterval.toNanos();
    this.ticker = ticker;
    this.balance = this.capacity;
    this.nextFree = ticker.getAsLong();
  }

  /** {@return a budget with default options: one retry for ten successes} */
  public static RetryBudget ofDefaults() {
    return builder().build();
  }

  /** {@return a builder, with the default options} */
  public static RetryBudgetBuilder builder() {
    return new RetryBudgetBuilder();
  }

  /** Credits the budget for a successful call. */
  public void onSuccess() {
    while (true) {
      long current = balance;
      if (current >= capacity) {
        return;
      }
      if (BALANCE.compareAndSet(this, current, Math.min(current + deposit, capacity))) {
        return;
      }
    }
  }

  /**
   * Withdraws the cost of one retry, if the budget allows it.
   *
   * @return whether the retry may be made
   */
  public boolean tryWithdraw() {
    while (true) {
      long current = balance;
      if (current < RETRY_COST) {
        return tryTakeFreeRetry();
      }
      if (BALANCE.compareAndSet(this, current, current - RETRY_COST)) {
        return true;
      }
    }
  }

  private boolean tryTakeFreeRetry() {
    long due = nextFree;
    long now = ticker.getAsLong();
    return freeIntervalNanos > 0
        && now - due >= 0
        && NEXT_FREE.compareAndSet(this, due, now + freeIntervalNanos);
  }

  /** {@return the number of retries that the budget can pay for, from 0 to the capacity} */
  public double balance() {
    return (double) balance / RETRY_COST;
  }

  @Override
  public String toString() {
    return "RetryBudget[balance="
        + balance()
        + ", capacity="
        + (double) capacity / RETRY_COST
        + "]";
  }
}
