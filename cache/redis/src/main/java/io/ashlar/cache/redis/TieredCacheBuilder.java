package io.ashlar.cache.redis;

import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.CacheLoader;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A builder of {@link TieredCache} instances. Every option has a default, and an invalid value is
 * rejected immediately. Not thread-safe.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class TieredCacheBuilder<K, V> {
  final CacheBuilder<Object, @Nullable Object> local;
  final RemoteStore remote;
  final CacheCodec<K, V> codec;
  Duration remoteTimeToLive = RemoteValue.FOREVER;
  Duration leaseTime = Duration.ofSeconds(10);

  /** Negative if the local level's builder sets the bound instead. */
  long maxLocalBytes = -1;

  long localNanos = DurationOptions.MAX_NANOS;
  long staleNanos;
  double jitter;
  LongSupplier ticker = System::nanoTime;
  RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();

  TieredCacheBuilder(
      CacheBuilder<Object, @Nullable Object> local, RemoteStore remote, CacheCodec<K, V> codec) {
    this.local = Objects.requireNonNull(local, "local");
    this.remote = Objects.requireNonNull(remote, "remote");
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  /**
   * Sets the time to live of values in the remote level, which also limits how long local copies
   * are kept. Default: values do not expire.
   *
   * @param duration a positive duration
   * @return this builder
   * @throws IllegalArgumentException if the duration is not positive
   */
  public TieredCacheBuilder<K, V> remoteTimeToLive(Duration duration) {
    DurationOptions.positive("remoteTimeToLive", duration);
    remoteTimeToLive = duration;
    return this;
  }

  /**
   * Sets the longest time for which a value is kept locally, even if it lives longer in the remote
   * level. Default: as long as it lives in the remote level.
   *
   * @param duration a positive duration
   * @return this builder
   * @throws IllegalArgumentException if the duration is not positive
   */
  public TieredCacheBuilder<K, V> localTimeToLive(Duration duration) {
    localNanos = DurationOptions.positive("localTimeToLive", duration);
    return this;
  }

  /**
   * Bounds the local level by its size in bytes. Use this instead of setting a bound on the local
   * level's builder. Each entry weighs the length of its encoded value plus 100 bytes of overhead.
   *
   * @param bytes at least 0
   * @return this builder
   * @throws IllegalArgumentException if the size is negative
   */
  public TieredCacheBuilder<K, V> maxLocalBytes(long bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("maxLocalBytes=" + bytes + ", must be >= 0");
    }
    maxLocalBytes = bytes;
    return this;
  }

  /**
   * Shortens the local time to live of each value by a random amount. Values that were read
   * together are then not requested again together, nor by all processes at the same time. Default:
   * 0.
   *
   * @param fraction the maximum reduction, as a fraction of the time to live, from 0 to less than 1
   * @return this builder
   * @throws IllegalArgumentException if the fraction is out of range
   */
  public TieredCacheBuilder<K, V> jitter(double fraction) {
    if (!(fraction >= 0 && fraction < 1)) {
      throw new IllegalArgumentException("jitter=" + fraction + ", must be >= 0 and < 1");
    }
    jitter = fraction;
    return this;
  }

  /**
   * Sets how long local copies are served after the connection to the remote level is lost, while
   * changes go unnoticed. Default: zero, which means that no copies are served until the connection
   * is restored, so that callers get an error, or the result of the loader, rather than a value
   * that may be outdated.
   *
   * @param duration zero or more
   * @return this builder
   * @throws IllegalArgumentException if the duration is negative
   */
  public TieredCacheBuilder<K, V> staleWhenLost(Duration duration) {
    staleNanos = DurationOptions.notNegative("staleWhenLost", duration);
    return this;
  }

  /**
   * Sets the longest time that a loader may take. After that, its result is no longer stored
   * remotely, and another process may store its own. Default: ten seconds.
   *
   * @param duration a positive duration
   * @return this builder
   * @throws IllegalArgumentException if the duration is not positive
   */
  public TieredCacheBuilder<K, V> leaseTime(Duration duration) {
    DurationOptions.positive("leaseTime", duration);
    leaseTime = duration;
    return this;
  }

  /**
   * Sets the time source. It is used to subtract the duration of a request from the remaining time
   * to live in its response, and to limit staleness. While the connection is up, it is not read on
   * a hit. The local level has a time source of its own ({@link CacheBuilder#ticker}), which is
   * read on a hit. Default: {@link System#nanoTime}.
   *
   * @param ticker monotonic nanoseconds from any origin
   * @return this builder
   */
  public TieredCacheBuilder<K, V> ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the source of random numbers for jitter and leases. Default: a generator per thread.
   *
   * @param random a generator that all threads using the cache may call
   * @return this builder
   */
  public TieredCacheBuilder<K, V> random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Builds an empty cache and registers it as the remote store's listener.
   *
   * @return a new cache
   * @throws IllegalStateException if the local level has no bound, has expiration rules of its own
   *     or has weak keys, or if the store has no prefix or already serves a cache
   */
  public TieredCache<K, V> build() {
    return new TieredCache<>(this, null);
  }

  /**
   * Builds an empty cache that loads values which neither level has: {@link
   * TieredCache#get(Object)} calls the loader, as {@link TieredCache#get(Object, CacheLoader)}
   * does.
   *
   * @param loader reads the source; returns null if it has no value
   * @return a new cache
   * @throws IllegalStateException as for {@link #build()}
   */
  public TieredCache<K, V> build(CacheLoader<? super K, ? extends @Nullable V> loader) {
    return new TieredCache<>(this, Objects.requireNonNull(loader, "loader"));
  }
}
