package io.ashlar.resilience.retry;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.SharedThreads;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts a second attempt if a call takes longer than most, and takes the first success. This
 * removes most of the tail latency if a few calls are very slow for independent reasons (Dean and
 * Barroso, The Tail at Scale, CACM 2013).
 *
 * <pre>{@code
 * Hedge hedge = Hedge.builder("pages").build(); // after the 95th percentile, 5% extra calls
 * CompletableFuture<Page> page = hedge.callAsync(() -> client.fetch(id));
 * }</pre>
 *
 * <p>Use it only for idempotent calls. A failure is not reported while another attempt is running;
 * if all fail, the caller gets the first failure, but a rejection hides no other. Failures are not
 * retried: that is the task of a {@code Retry}.
 *
 * <p><b>Only asynchronous calls</b> can be hedged. Start a blocking call on an executor.
 *
 * <p><b>Losing attempts</b> run on, unless the call is {@linkplain Call#cancellable cancellable}.
 * Their results may be shared with other callers, so they are not closed.
 *
 * <p><b>The delay</b> is, by default, a quantile of the total call latency, measured from the start
 * of the first attempt. If only the winning attempt were measured, the slow attempts would be
 * missing, the quantile would be too low, and the budget would be spent on calls that are not slow.
 * Calls whose callers leave are measured, too.
 *
 * <p><b>The budget.</b> Extra attempts are paid from a {@link RetryBudget}. When the budget is
 * empty, no extra attempt begins.
 *
 * <p>All attempts run in the caller's context. Thread-safe.
 */
public final class Hedge implements Guard {

  private final HedgeBuilder.Options options;
  private final @Nullable LatencyQuantile latencies;

  private final LongAdder extra = new LongAdder();
  private final LongAdder won = new LongAdder();
  private final LongAdder unaffordable = new LongAdder();

  Hedge(HedgeBuilder.Options options) {
    this.options = options;
    this.latencies =
        options.quantile() == 0 ? null : new LatencyQuantile(options.quantile(), options.samples());
  }

  /**
   * {@return a builder with the given name} By default, an extra attempt begins when a call takes
   * longer than 95% of the recent ones, for at most one call in twenty. Extra attempts start on the
   * daemon threads that all guards share.
   *
   * @param name the name of the service, for metrics and messages
   * @throws IllegalArgumentException if the name is blank
   */
  public static HedgeBuilder builder(String name) {
    return builder(SharedThreads.TIMER).name(name);
  }

  /**
   * {@return a builder whose hedge uses your scheduler} The defaults are as in {@link
   * #builder(String)}.
   *
   * @param scheduler starts extra attempts; never shut down by this library
   */
  public static HedgeBuilder builder(ScheduledExecutorService scheduler) {
    return new HedgeBuilder(Objects.requireNonNull(scheduler, "scheduler"));
  }

  /**
   * Not supported, because a blocked caller cannot start a second attempt.
   *
   * @throws UnsupportedOperationException always
   */
  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    throw new UnsupportedOperationException(
        "hedge "
            + name()
            + " cannot make a blocking call: start the call on an executor, and use callAsync");
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");

    try {
      return new HedgeFuture<T>(this, call).start();
    } catch (RuntimeException noContext) { // thrown by the accessor of a thread-local value
      return CompletableFuture.failedFuture(noContext);
    }
  }

  /** Pays for an extra attempt if the budget suffices. */
  boolean tryPay() {
    boolean isPaid = options.budget().tryWithdraw();
    (isPaid ? extra : unaffordable).increment();
    return isPaid;
  }

  /** Returns the nanoseconds before another attempt; -1 for none. */
  long delayNanos() {
    return latencies == null ? options.delayNanos() : latencies.nanos();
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

  /** Adds the time after which a call was served, or after which its caller left. */
  void observe(long nanosSinceTheFirst) {
    if (latencies != null) {
      latencies.add(nanosSinceTheFirst);
    }
  }

  void countWinner(int attempt) {
    options.budget().onSuccess();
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
