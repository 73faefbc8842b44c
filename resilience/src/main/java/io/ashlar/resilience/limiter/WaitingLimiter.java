package io.ashlar.resilience.limiter;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardedFuture;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The waiting logic that both limiter implementations share. */
abstract sealed class WaitingLimiter implements RateLimiter, PermitWaitStrategy.Limiter
    permits CompositeLimiter, SingleLimiter {
  final String name;
  final PermitWaitStrategy waiting;

  /** The option, or null for as long as the limit allows. */
  private final @Nullable Duration maxWait;

  private final long maxWaitNanos;

  WaitingLimiter(String name, PermitWaitStrategy waiting, @Nullable Duration maxWait) {
    this.name = name;
    this.waiting = waiting;
    this.maxWait = maxWait;
    this.maxWaitNanos = Waits.nanos(maxWait);
  }

  static void checkPermits(long permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("permits=" + permits + ", must be >= 1");
    }
  }

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final long now() {
    return waiting.ticker().getAsLong();
  }

  /** Returns the longest wait with which a caller may join the queue. */
  abstract long longestWaitNanos();

  private long mostNanos(long waitNanos, long maxWaitNanos) {
    return waitNanos == RateLimiter.NEVER ? 0 : Waits.withinDeadline(maxWaitNanos);
  }

  private boolean maySucceed(long waitNanos, long mostNanos) {
    return waitNanos <= mostNanos && waitNanos <= longestWaitNanos();
  }

  @Override
  public final RateLimitedException rejection(long permits, long waitNanos) {
    return new RateLimitedException(name, permits, waitNanos, maxWait);
  }

  @Override
  public final void acquire() {
    acquire(1, maxWaitNanos, maxWait);
  }

  @Override
  public final void acquire(long permits, Duration maxWait) {
    acquire(permits, Waits.nanos(Waits.checked(maxWait)), maxWait);
  }

  private void acquire(long permits, long maxWaitNanos, @Nullable Duration maxWait) {
    long wait = request(permits, now());
    if (wait == 0) {
      return;
    }
    long most = mostNanos(wait, maxWaitNanos);
    long missing = maySucceed(wait, most) ? waiting.await(this, permits, most) : wait;
    if (missing != 0) {
      throw new RateLimitedException(name, permits, missing, maxWait);
    }
  }

  @Override
  public final <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    acquire();
    return Calls.make(call);
  }

  @Override
  public final <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    try {
      long wait = request(1, now());
      if (wait != 0) {
        long most = mostNanos(wait, maxWaitNanos);
        return maySucceed(wait, most)
            ? waiting.awaitAsync(this, most, call)
            : CompletableFuture.failedFuture(rejection(1, wait));
      }
    } catch (RuntimeException brokenTicker) {
      return CompletableFuture.failedFuture(brokenTicker);
    }
    CompletionStage<T> stage = Calls.begin(call);
    return Calls.hasSucceeded(stage)
        ? stage.toCompletableFuture()
        : new GuardedFuture<T>().follow(stage);
  }
}
