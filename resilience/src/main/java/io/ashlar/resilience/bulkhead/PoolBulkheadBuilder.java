package io.ashlar.resilience.bulkhead;

import io.ashlar.resilience.call.SharedThreads;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds a {@link PoolBulkhead}. Not thread-safe. */
public final class PoolBulkheadBuilder {
  private static final int MAX_THREADS = 10_000;
  private static final Duration MAX_CLOSING = Duration.ofDays(1);

  final int threads;
  final BulkheadBuilder permits;
  String name = "pool";
  Duration closeTimeout = Duration.ofSeconds(5);
  @Nullable Consumer<? super @Nullable Object> unclaimed;
  private @Nullable ThreadFactory threadFactory;

  PoolBulkheadBuilder(int threads) {
    if (threads < 1 || threads > MAX_THREADS) {
      throw new IllegalArgumentException(
          "threads=" + threads + ", must be from 1 to " + MAX_THREADS);
    }
    this.threads = threads;
    this.permits = new BulkheadBuilder(threads).name(name);
  }

  /**
   * Sets the name of the pool and of its threads. Default: {@code "pool"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public PoolBulkheadBuilder name(String name) {
    permits.name(name);
    this.name = name;
    return this;
  }

  /**
   * Sets how many callers may wait for a thread. Default: 0, or unlimited if {@link #maxWait} is
   * set.
   *
   * @param capacity at least 0
   * @return this builder
   * @throws IllegalArgumentException if the capacity is negative
   */
  public PoolBulkheadBuilder queue(int capacity) {
    permits.queue(capacity);
    return this;
  }

  /**
   * Sets how long a caller waits for a thread. A shorter {@link io.ashlar.resilience.Deadline}
   * shortens the wait. Default: zero, or unlimited if a {@link #queue} is set.
   *
   * @param maxWait not negative
   * @return this builder
   * @throws IllegalArgumentException if the duration is negative
   */
  public PoolBulkheadBuilder maxWait(Duration maxWait) {
    permits.maxWait(maxWait);
    return this;
  }

  /**
   * Sets how long {@link PoolBulkhead#close} waits for running calls. Default: 5 seconds.
   *
   * @param timeout from 0, which interrupts them immediately, to one day
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public PoolBulkheadBuilder closeTimeout(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    if (timeout.isNegative() || timeout.compareTo(MAX_CLOSING) > 0) {
      throw new IllegalArgumentException(
          "closeTimeout=" + timeout + ", must be from 0 to " + MAX_CLOSING);
    }
    this.closeTimeout = timeout;
    return this;
  }

  /**
   * Sets the factory of the threads. Default: daemons, named after the pool, that inherit nothing
   * from the thread that starts them.
   *
   * @param factory creates threads and does not start them
   * @return this builder
   */
  public PoolBulkheadBuilder threadFactory(ThreadFactory factory) {
    this.threadFactory = Objects.requireNonNull(factory, "factory");
    return this;
  }

  /**
   * Sets a consumer of results whose callers have given up, for example to close them. Default:
   * they are dropped.
   *
   * @param consumer runs in the thread that produced the result; its exceptions are logged
   * @return this builder
   */
  public PoolBulkheadBuilder onUnclaimed(Consumer<? super @Nullable Object> consumer) {
    this.unclaimed = Objects.requireNonNull(consumer, "consumer");
    return this;
  }

  ThreadFactory threads() {
    return threadFactory == null ? SharedThreads.daemons(name + "-") : threadFactory;
  }

  /**
   * Builds a pool. Its threads are created on demand.
   *
   * @return a new pool, to be closed when it is no longer needed
   */
  public PoolBulkhead build() {
    return new PoolBulkhead(this);
  }
}
