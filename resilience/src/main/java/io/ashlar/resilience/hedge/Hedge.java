package io.ashlar.resilience.hedge;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.AbandonedWork;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.CallFuture;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.UnclaimedResultHandler;
import io.ashlar.resilience.call.WorkerFuture;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a second attempt if a call takes longer than most, and takes the first success. This
 * removes most of the tail latency if a few calls are very slow for independent reasons (Dean and
 * Barroso, The Tail at Scale, CACM 2013).
 *
 * <pre>{@code
 * Hedge hedge = Hedge.builder(scheduler).build(); // after the 95th percentile, 5 % extra calls
 * CompletableFuture<Page> page = hedge.callAsync(() -> client.fetch(id));
 * }</pre>
 *
 * <p>Use it only for idempotent calls. A failure is not reported while another attempt is running;
 * if all fail, the caller gets the first failure. Failures are not retried: that is the task of a
 * {@code Retry}.
 *
 * <p><b>Losing attempts</b> say nothing about the service: guards inside count neither their
 * results nor their failures. {@link #call} interrupts them; {@link #callAsync} leaves their stages
 * alone, see {@link Call#cancellable}. Results that come too late go to {@link
 * HedgeBuilder#onUnclaimed}.
 *
 * <p><b>The delay</b> is, by default, a quantile of the total call latency, measured from the start
 * of the first attempt. If only the winning attempt were measured, the slow attempts would be
 * missing, the quantile would be too low, and the budget would be spent on calls that are not slow.
 * Calls whose callers leave are measured, too.
 *
 * <p><b>The budget.</b> Each call adds a fraction of an extra attempt to the budget. When the
 * budget is empty, no extra attempt begins.
 *
 * <p>All attempts run in the caller's context. Thread-safe.
 */
public final class Hedge implements Guard {
  private static final Logger LOG = LoggerFactory.getLogger(Hedge.class);

  /** The price of an extra attempt; calls pay thousandths of it. */
  static final long ATTEMPT = 1_000;

  private final HedgeBuilder.Options options;
  private final @Nullable LatencyQuantile latencies;
  private final UnclaimedResultHandler unclaimed;
  private final long capacity;

  /** The remaining budget, in thousandths of an extra attempt. */
  private final AtomicLong balance = new AtomicLong();

  private final LongAdder extra = new LongAdder();
  private final LongAdder won = new LongAdder();
  private final LongAdder unaffordable = new LongAdder();

  Hedge(HedgeBuilder.Options options) {
    this.options = options;
    this.latencies =
        options.quantile() == 0 ? null : new LatencyQuantile(options.quantile(), options.samples());
    this.unclaimed = new UnclaimedResultHandler("hedge " + options.name(), options.unclaimed());
    this.capacity = options.reserve() * ATTEMPT;
  }

  /**
   * {@return a builder} By default, an extra attempt begins when a call takes longer than 95 % of
   * the recent ones, for at most one call in twenty.
   *
   * @param scheduler starts extra attempts; never shut down by this library
   */
  public static HedgeBuilder builder(ScheduledExecutorService scheduler) {
    return new HedgeBuilder(Objects.requireNonNull(scheduler, "scheduler"));
  }

  /**
   * Runs a call in another thread, and starts an extra attempt in a separate thread if the call is
   * slow. Waits until the caller's {@link Deadline} passes or, without a deadline, until the call
   * has an outcome.
   */
  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    CompletableFuture<T> future =
        callAsync(() -> WorkerFuture.start(call, options.executor(), unclaimed));
    try {
      Deadline deadline = Deadline.current();
      return deadline == null
          ? future.get()
          : future.get(deadline.leftNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      abandon(future);
      throw Attempt.expiry(Deadline.current()).get();
    } catch (InterruptedException e) {
      abandon(future);
      throw Calls.interrupted(e);
    } catch (ExecutionException e) {
      throw Calls.<X>rethrow(e.getCause());
    } finally {
      if (future instanceof CallFuture<T> attempts) {
        AbandonedWork.add(attempts.ending());
      }
    }
  }

  /** Stops the attempts of a caller that leaves. A result that has just arrived is unclaimed. */
  <T extends @Nullable Object> void abandon(CompletableFuture<T> future) {
    future.cancel(true);
    if (!future.isCompletedExceptionally()) {
      unclaimed.accept(future.join());
    }
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    pay(options.shareMillis());
    try {
      return new HedgeFuture<T>(this, call).start();
    } catch (RuntimeException brokenTicker) {
      return CompletableFuture.failedFuture(brokenTicker);
    }
  }

  private void pay(long millis) {
    while (true) {
      long now = balance.get();
      if (now == capacity || balance.compareAndSet(now, Math.min(now + millis, capacity))) {
        return;
      }
    }
  }

  /** Returns the price of an attempt that was not made. */
  void giveBack() {
    extra.decrement();
    pay(ATTEMPT);
  }

  /** Pays for an extra attempt if the budget suffices. */
  boolean tryPay() {
    while (true) {
      long now = balance.get();
      if (now < ATTEMPT) {
        unaffordable.increment();
        return false;
      }
      if (balance.compareAndSet(now, now - ATTEMPT)) {
        extra.increment();
        return true;
      }
    }
  }

  /** Returns the nanoseconds before another attempt; -1 for none. */
  long delayNanos() {
    return latencies == null ? options.delayNanos() : latencies.nanos();
  }

  /** Notifies the listener that an extra attempt is about to begin. */
  void notifyListener(int attempt, long beginNanos) {
    if (options.listener() == null) {
      return;
    }
    try {
      Duration delay = Duration.ofNanos(options.ticker().getAsLong() - beginNanos);
      options.listener().accept(new HedgeEvent(options.name(), attempt, delay));
    } catch (Throwable broken) {
      LOG.atWarn()
          .addKeyValue("name", options.name())
          .setCause(broken)
          .log("hedge={}, the listener failed", options.name());
    }
  }

  int maxAttempts() {
    return options.maxAttempts();
  }

  ScheduledExecutorService scheduler() {
    return options.scheduler();
  }

  LongSupplier ticker() {
    return options.ticker();
  }

  UnclaimedResultHandler unclaimed() {
    return unclaimed;
  }

  /** Adds the time after which a call was served, or after which its caller left. */
  void observe(long nanosSinceTheFirst) {
    if (latencies != null) {
      latencies.add(nanosSinceTheFirst);
    }
  }

  void countWinner(int attempt) {
    if (attempt > 1) {
      won.increment();
    }
  }

  /** {@return the name given to the builder} */
  public String name() {
    return options.name();
  }

  /** {@return the number of extra attempts since the hedge was built} */
  public long extraAttempts() {
    return extra.sum();
  }

  /**
   * {@return the number of calls that were served by an extra attempt since the hedge was built}
   */
  public long wonByExtra() {
    return won.sum();
  }

  /** {@return the total number of extra attempts that were skipped because the budget was empty} */
  public long unaffordable() {
    return unaffordable.sum();
  }

  @Override
  public String toString() {
    return "Hedge[name="
        + name()
        + ", maxAttempts="
        + options.maxAttempts()
        + ", delayNanos="
        + delayNanos()
        + "]";
  }
}
