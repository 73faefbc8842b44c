package io.ashlar.cache.update;

import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.LocalCache;
import io.ashlar.cache.expiry.DurationOptions;
import io.ashlar.cache.task.DaemonThreads;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A builder of {@link WriteBehindCache} instances. Every option has a default, and an invalid value
 * is rejected immediately. Durations above 146 years count as 146 years. Not thread-safe.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class WriteBehindCacheBuilder<K, V> {
  final LocalCache<K, V> cache;
  final CacheLoader<? super K, ? extends V> loader;
  final StoreWriter<K, V> writer;

  long delayNanos = Duration.ofSeconds(1).toNanos();
  int maxBatch = 100;
  int maxDirty = 10_000;
  OverflowPolicy whenFull = OverflowPolicy.BLOCK;
  int writers = 1;
  int maximumAttempts = Integer.MAX_VALUE;
  DeadLetterHandler<K, V> deadLetters = (change, failure) -> {};
  long closeNanos = Duration.ofSeconds(30).toNanos();
  @Nullable ScheduledExecutorService scheduler;
  LongSupplier ticker = System::nanoTime;

  private long firstPauseNanos = Duration.ofMillis(100).toNanos();
  private long longestPauseNanos = Duration.ofMinutes(1).toNanos();
  private RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();

  WriteBehindCacheBuilder(
      LocalCache<K, V> cache,
      CacheLoader<? super K, ? extends V> loader,
      StoreWriter<K, V> writer) {
    this.cache = Objects.requireNonNull(cache, "cache");
    this.loader = Objects.requireNonNull(loader, "loader");
    this.writer = Objects.requireNonNull(writer, "writer");
  }

  /**
   * Sets how long a key stays dirty before it is written. With a longer delay, more changes of a
   * key are combined into one write, and more changes are lost in a crash. Default: 1 second.
   *
   * @param delay zero or more; with zero a key is written as soon as a writer is free
   * @return this builder
   * @throws IllegalArgumentException if the duration is negative
   */
  public WriteBehindCacheBuilder<K, V> delay(Duration delay) {
    delayNanos = DurationOptions.notNegative("delay", delay);
    return this;
  }

  /**
   * Sets the maximum number of changes passed to the {@link StoreWriter} in one call. Default: 100.
   *
   * @param changes 1 or more
   * @return this builder
   * @throws IllegalArgumentException if it is less than 1
   */
  public WriteBehindCacheBuilder<K, V> maxBatch(int changes) {
    maxBatch = requirePositive("maxBatch", changes);
    return this;
  }

  /**
   * Sets the maximum number of dirty keys. When it is reached, keys are written without waiting for
   * their delay. Changes that a listener or the dead-letter handler makes in a writer's thread may
   * exceed the limit. Default: 10,000.
   *
   * @param keys 1 or more
   * @return this builder
   * @throws IllegalArgumentException if it is less than 1
   */
  public WriteBehindCacheBuilder<K, V> maxDirty(int keys) {
    maxDirty = requirePositive("maxDirty", keys);
    return this;
  }

  /**
   * Sets what happens when a caller changes a clean key while the cache already holds the maximum
   * number of dirty keys. Default: {@link OverflowPolicy#BLOCK}.
   *
   * @param overflow the rule
   * @return this builder
   */
  public WriteBehindCacheBuilder<K, V> whenFull(OverflowPolicy overflow) {
    whenFull = Objects.requireNonNull(overflow, "overflow");
    return this;
  }

  /**
   * Sets how many batches may be written at the same time, each in a thread of the scheduler.
   * Default: 1.
   *
   * @param batches 1 or more
   * @return this builder
   * @throws IllegalArgumentException if it is less than 1
   */
  public WriteBehindCacheBuilder<K, V> writers(int batches) {
    writers = requirePositive("writers", batches);
    return this;
  }

  /**
   * Sets the exponential backoff between write attempts. The delays double from the first to the
   * longest, and each is shortened by a random fraction of up to a half. Default: 100 milliseconds
   * and 1 minute.
   *
   * @param first the pause after the first failure, more than zero
   * @param longest the maximum pause, not less than the first
   * @return this builder
   * @throws IllegalArgumentException if the first pause is zero or less, or longer than the longest
   */
  public WriteBehindCacheBuilder<K, V> retry(Duration first, Duration longest) {
    long firstNanos = DurationOptions.positive("first", first);
    long longestNanos = DurationOptions.positive("longest", longest);
    if (firstNanos > longestNanos) {
      throw new IllegalArgumentException("first=" + first + ", must be <= longest=" + longest);
    }
    firstPauseNanos = firstNanos;
    longestPauseNanos = longestNanos;
    return this;
  }

  /**
   * Sets a handler for changes that have failed too often. Default: none, changes are retried
   * indefinitely.
   *
   * @param maximumAttempts the number of attempts for a change, 1 or more; a newer change of the
   *     key starts again at zero. In its last attempt, a change is written alone
   * @param handler receives the change
   * @return this builder
   * @throws IllegalArgumentException if the number is less than 1
   */
  public WriteBehindCacheBuilder<K, V> onDeadLetter(
      int maximumAttempts, DeadLetterHandler<K, V> handler) {
    this.maximumAttempts = requirePositive("maximumAttempts", maximumAttempts);
    this.deadLetters = Objects.requireNonNull(handler, "handler");
    return this;
  }

  /**
   * Sets the maximum duration of {@link WriteBehindCache#close}. Default: 30 seconds.
   *
   * @param timeout more than zero
   * @return this builder
   * @throws IllegalArgumentException if the duration is not positive
   */
  public WriteBehindCacheBuilder<K, V> closeTimeout(Duration timeout) {
    closeNanos = DurationOptions.positive("closeTimeout", timeout);
    return this;
  }

  /**
   * Sets the scheduler that writes the changes. The write-behind cache never shuts it down.
   * Default: daemon threads of its own, which end when it is closed.
   *
   * @param scheduler runs writes, which may block
   * @return this builder
   */
  public WriteBehindCacheBuilder<K, V> scheduler(ScheduledExecutorService scheduler) {
    this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
    return this;
  }

  /**
   * Sets the time source. Must be consistent with the scheduler's time. Default: {@link
   * System#nanoTime}.
   *
   * @param ticker monotonic nanoseconds from any origin
   * @return this builder
   */
  public WriteBehindCacheBuilder<K, V> ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the source of random numbers for the pauses. Default: {@link ThreadLocalRandom}.
   *
   * @param random called by one thread at a time
   * @return this builder
   */
  public WriteBehindCacheBuilder<K, V> random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Builds the write-behind cache. It must be {@linkplain WriteBehindCache#close closed}; otherwise
   * changes that are still dirty when the process ends are lost.
   *
   * @return a new write-behind cache
   */
  public WriteBehindCache<K, V> build() {
    return new WriteBehindCache<>(this);
  }

  Backoff backoff() {
    return new Backoff(firstPauseNanos, longestPauseNanos, random);
  }

  /**
   * Creates a scheduler with one thread for each writer, and one more so that closing ends in time
   * even if all writers hang.
   */
  ScheduledExecutorService ownScheduler() {
    String threadName = "write-behind-" + cache.name();
    ScheduledThreadPoolExecutor own =
        new ScheduledThreadPoolExecutor(Math.addExact(writers, 1), DaemonThreads.named(threadName));
    own.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    own.setRemoveOnCancelPolicy(true);
    return own;
  }

  private static int requirePositive(String option, int value) {
    if (value < 1) {
      throw new IllegalArgumentException(option + "=" + value + ", must be >= 1");
    }
    return value;
  }
}
