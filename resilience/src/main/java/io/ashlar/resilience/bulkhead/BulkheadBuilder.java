package io.ashlar.resilience.bulkhead;

import io.ashlar.resilience.call.Arguments;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Bulkhead}. Not thread-safe. */
public final class BulkheadBuilder {
  private static final int UNSET = -1;
  private static final Duration DEFAULT_INTERVAL = Duration.ofMillis(100);
  private static final int SHEDDING_QUEUE = 1_000;
  private static final Duration SHEDDING_WAIT = Duration.ofSeconds(1);

  final int limit;
  String name = "bulkhead";
  LongSupplier ticker = System::nanoTime;
  Executor executor = SharedThreads.WORKERS;
  ScheduledExecutorService scheduler = SharedThreads.TIMER;
  long targetNanos = Waits.UNLIMITED;
  long intervalNanos = Waits.UNLIMITED;
  @Nullable Duration maxWait;
  private int queue = UNSET;

  BulkheadBuilder(int limit) {
    this.limit = limit;
  }

  /**
   * Sets the name, for metrics and messages. Default: {@code "bulkhead"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public BulkheadBuilder name(String name) {
    this.name = Arguments.name(name);
    return this;
  }

  /**
   * Sets how many callers may wait for a permit. Default: 0, or unlimited if {@link #maxWait} is
   * set.
   *
   * @param capacity at least 0
   * @return this builder
   * @throws IllegalArgumentException if the capacity is negative
   */
  public BulkheadBuilder queue(int capacity) {
    if (capacity < 0) {
      throw new IllegalArgumentException("queue=" + capacity + ", must be >= 0");
    }
    this.queue = capacity;
    return this;
  }

  /**
   * Sets how long a caller waits for a permit. A shorter {@link io.ashlar.resilience.Deadline}
   * shortens the wait. Default: zero, or unlimited if a {@link #queue} is set. A pipeline's time
   * limit shortens only that default.
   *
   * @param maxWait not negative
   * @return this builder
   * @throws IllegalArgumentException if the duration is negative
   */
  public BulkheadBuilder maxWait(Duration maxWait) {
    this.maxWait = Waits.checked(maxWait);
    return this;
  }

  /**
   * Sheds load with an interval of 100 milliseconds, see {@link #targetDelay(Duration, Duration)}.
   *
   * @param target from 1 nanosecond to 100 milliseconds; RFC 8289 recommends 5 milliseconds
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public BulkheadBuilder targetDelay(Duration target) {
    return targetDelay(target, DEFAULT_INTERVAL);
  }

  /**
   * Sheds load by keeping the queueing delay short, as a server should. The defaults of {@link
   * #queue} and {@link #maxWait} become 1,000 callers and 1 second. Without this option, callers of
   * one criticality are served in the order of arrival.
   *
   * @param target how long a caller may wait during an overload, from 1 nanosecond to the interval
   * @param interval the bulkhead is overloaded if its queue has not been empty for this long. Until
   *     then, a caller may wait for an interval, so choose about the longest burst that you want to
   *     absorb. At most 366 days
   * @return this builder
   * @throws IllegalArgumentException if a duration is out of range
   */
  public BulkheadBuilder targetDelay(Duration target, Duration interval) {
    if (Arguments.positive("target", target) > Arguments.positive("interval", interval)) {
      throw new IllegalArgumentException("target=" + target + ", must be <= interval=" + interval);
    }
    targetNanos = target.toNanos();
    intervalNanos = interval.toNanos();
    return this;
  }

  /**
   * Sets the scheduler that ends the waits of asynchronous calls. Default: a shared daemon thread.
   *
   * @param scheduler never shut down by this library
   * @return this builder
   */
  public BulkheadBuilder scheduler(ScheduledExecutorService scheduler) {
    this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
    return this;
  }

  /**
   * Sets the time source for waiting callers. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
   * @return this builder
   */
  public BulkheadBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the executor that starts or rejects an asynchronous call after it has waited in the queue.
   * By default that is a shared daemon thread. It is never the thread that released the permit,
   * whose thread-locals and interrupt flag belong to another call.
   *
   * @param executor for example an event loop. Use {@code Runnable::run} only in simulations
   * @return this builder
   */
  public BulkheadBuilder executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  int queueCapacity() {
    if (queue != UNSET) {
      return queue;
    }
    if (shedsLoad()) {
      return SHEDDING_QUEUE;
    }
    return maxWait == null ? 0 : Integer.MAX_VALUE;
  }

  boolean shedsLoad() {
    return targetNanos != Waits.UNLIMITED;
  }

  /** Null stands for no limit. */
  @Nullable Duration longestWait() {
    if (queueCapacity() == 0) {
      return Duration.ZERO;
    }
    return maxWait == null && shedsLoad() ? SHEDDING_WAIT : maxWait;
  }

  /**
   * Builds a bulkhead.
   *
   * @return a new bulkhead
   */
  public Bulkhead build() {
    return new Bulkhead(this);
  }
}
