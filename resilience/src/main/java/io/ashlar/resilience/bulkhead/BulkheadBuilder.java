package io.ashlar.resilience.bulkhead;

import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Bulkhead}. Not thread-safe. */
public final class BulkheadBuilder {
  private static final int UNSET = -1;

  final int limit;
  String name = "bulkhead";
  LongSupplier ticker = System::nanoTime;
  Executor executor = SharedThreads.WORKERS;
  private int queue = UNSET;
  private @Nullable Duration maxWait;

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
    Objects.requireNonNull(name, "name");
    if (name.isBlank()) {
      throw new IllegalArgumentException("name=\"" + name + "\", must not be blank");
    }
    this.name = name;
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
   * shortens the wait. Default: zero, or unlimited if a {@link #queue} is set.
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
   * Sets the time source for waiting callers. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin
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
    return queue == UNSET ? maxWait == null ? 0 : Integer.MAX_VALUE : queue;
  }

  /** Null stands for no limit. */
  @Nullable Duration longestWait() {
    return queueCapacity() == 0 ? Duration.ZERO : maxWait;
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
