package io.ashlar.resilience.timeout;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.call.Arguments;
import io.ashlar.resilience.call.SharedThreads;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link TimeLimiter}. Not thread-safe. */
public final class TimeLimiterBuilder {

  final Duration limit;
  String name = "timeout";
  @Nullable Executor executor = SharedThreads.LIKE_THE_CALLER;
  ScheduledExecutorService scheduler = SharedThreads.TIMER;
  LongSupplier ticker = System::nanoTime;

  TimeLimiterBuilder(Duration limit) {
    Arguments.positive("limit", limit);
    this.limit = limit;
  }

  /**
   * Sets the name, for metrics and messages. Default: {@code "timeout"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public TimeLimiterBuilder name(String name) {
    this.name = Arguments.name(name);
    return this;
  }

  /**
   * Sets the executor that makes the calls. Default: a virtual thread if the caller is one, and
   * otherwise daemon threads that all limiters share, created on demand. The executor is never shut
   * down by this library.
   *
   * @param executor runs tasks in other threads; if it rejects a task, the caller gets a {@link
   *     io.ashlar.resilience.CallRejectedException}
   * @return this builder
   */
  public TimeLimiterBuilder executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  /**
   * Makes calls in the caller's thread, and interrupts it when the limit expires. Transactions,
   * locks and scoped values stay available, but a call that ignores interrupts blocks its caller
   * beyond the limit. Default: calls run in another thread.
   *
   * @return this builder
   */
  public TimeLimiterBuilder inCallerThread() {
    this.executor = null;
    return this;
  }

  /**
   * Sets the scheduler that times asynchronous calls, and the blocking calls that cannot time
   * themselves: those of virtual threads, and those in the caller's thread. Default: a daemon
   * thread that all limiters share. The scheduler is never shut down by this library.
   *
   * @param scheduler runs tasks after a delay; code that depends on a timeout runs in its threads
   * @return this builder
   */
  public TimeLimiterBuilder scheduler(ScheduledExecutorService scheduler) {
    this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
    return this;
  }

  /**
   * Sets the time source of the {@link Deadline} that calls get. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
   * @return this builder
   */
  public TimeLimiterBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Builds a time limiter.
   *
   * @return a new limiter
   */
  public TimeLimiter build() {
    return new TimeLimiter(this);
  }
}
