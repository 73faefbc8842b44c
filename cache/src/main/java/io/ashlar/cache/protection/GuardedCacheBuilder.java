package io.ashlar.cache.protection;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.expiry.DurationOptions;
import io.ashlar.cache.expiry.Jitter;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A builder of {@link GuardedCache} instances. {@link #maximumSize} and {@link #freshFor} are
 * required; everything else has a default. An invalid value is rejected immediately. Durations
 * above 36 years count as 36 years. Not thread-safe.
 *
 * @param <K> the most general type of key that the cache can have. Setting a filter narrows it
 */
public final class GuardedCacheBuilder<K> {
  /**
   * The longest duration: long enough to be irrelevant, and short enough that three of them can be
   * added without overflow.
   */
  private static final long MAX_NANOS = DurationOptions.MAX_NANOS / 4;

  final CacheBuilder<Object, @Nullable Object> cache = Cache.builder();
  Predicate<? super K> mightExist = key -> true;
  LongSupplier ticker = System::nanoTime;
  RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
  double jitter;
  long freshNanos;
  long staleNanos;
  long errorNanos;
  long backoffNanos = Duration.ofSeconds(1).toNanos();
  long absenceNanos;
  private boolean isBounded;

  GuardedCacheBuilder() {}

  /**
   * Sets the name of the cache, which appears in messages. Default: {@code "cache"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public GuardedCacheBuilder<K> name(String name) {
    cache.name(name);
    return this;
  }

  /**
   * Bounds the number of values and cached absences together. Required.
   *
   * @param maximumSize the number of values, 0 or more
   * @return this builder
   * @throws IllegalArgumentException if it is below 0
   */
  public GuardedCacheBuilder<K> maximumSize(long maximumSize) {
    cache.maximumSize(maximumSize);
    isBounded = true;
    return this;
  }

  /**
   * Sets how long a value is fresh, that is, served without a refresh. Required.
   *
   * @param duration a positive duration
   * @return this builder
   * @throws IllegalArgumentException if the duration is not positive
   */
  public GuardedCacheBuilder<K> freshFor(Duration duration) {
    freshNanos = capped(DurationOptions.positive("freshFor", duration));
    return this;
  }

  /**
   * Randomizes how long values stay fresh, so that values loaded together do not expire together.
   * Default: 0, the same duration for all.
   *
   * @param fraction the maximum deviation in either direction, as a fraction of the duration, from
   *     0 to less than 1
   * @return this builder
   * @throws IllegalArgumentException if the share is out of range
   */
  public GuardedCacheBuilder<K> jitter(double fraction) {
    jitter = Jitter.checkedShare(fraction);
    return this;
  }

  /**
   * Sets how long a value that is no longer fresh is still served while it is refreshed in the
   * background, so that callers do not wait. Default: zero, callers wait for the load.
   *
   * @param duration zero or more
   * @return this builder
   * @throws IllegalArgumentException if the duration is negative
   */
  public GuardedCacheBuilder<K> staleWhileRevalidate(Duration duration) {
    staleNanos = capped(DurationOptions.notNegative("staleWhileRevalidate", duration));
    return this;
  }

  /**
   * Sets how long a value that is no longer fresh is still served if loading a new one fails.
   * Default: zero, callers get the failure.
   *
   * @param duration zero or more
   * @return this builder
   * @throws IllegalArgumentException if the duration is negative
   */
  public GuardedCacheBuilder<K> staleIfError(Duration duration) {
    errorNanos = capped(DurationOptions.notNegative("staleIfError", duration));
    return this;
  }

  /**
   * Sets the minimum time between a failed load of a key and the next attempt, while the old value
   * is served. This keeps every request from querying a store that is down. Default: 1 second.
   *
   * @param duration zero or more
   * @return this builder
   * @throws IllegalArgumentException if the duration is negative
   */
  public GuardedCacheBuilder<K> backoffAfterError(Duration duration) {
    backoffNanos = capped(DurationOptions.notNegative("backoffAfterError", duration));
    return this;
  }

  /**
   * Enables negative caching: the absence of a key is remembered in an entry of its own. It
   * competes with the values for space, and the eviction policy favors the keys that are requested
   * more often. Default: absences are not cached. When a key is created, {@linkplain
   * GuardedCache#invalidate invalidate} it; otherwise it may appear absent for up to {@code
   * duration}.
   *
   * @param duration how long an absence is cached, more than zero
   * @return this builder
   * @throws IllegalArgumentException if the duration is not positive
   */
  public GuardedCacheBuilder<K> negative(Duration duration) {
    absenceNanos = capped(DurationOptions.positive("negative", duration));
    return this;
  }

  /**
   * Sets a filter that rejects keys that cannot exist, such as a {@link BloomGuard}. Consulted only
   * if neither a value nor an absence is cached. Default: every key might exist.
   *
   * @param mightExist returns false only if the store certainly has no value; called by any thread
   * @param <K1> the key type of the returned builder
   * @return this builder
   */
  @SuppressWarnings("unchecked") // a filter that accepts a K accepts any subtype of K
  public <K1 extends K> GuardedCacheBuilder<K1> mightExist(Predicate<? super K1> mightExist) {
    GuardedCacheBuilder<K1> self = (GuardedCacheBuilder<K1>) this;
    self.mightExist = Objects.requireNonNull(mightExist, "mightExist");
    return self;
  }

  /**
   * Sets the executor for background loads. Default: daemon threads with the caller's context class
   * loader, of which each cache uses up to one per processor, but at least 16.
   *
   * @param executor runs each load or rejects it with an exception; may run it in the calling
   *     thread, which then waits
   * @return this builder
   */
  public GuardedCacheBuilder<K> executor(Executor executor) {
    cache.executor(executor);
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker monotonic nanoseconds from any origin
   * @return this builder
   */
  public GuardedCacheBuilder<K> ticker(LongSupplier ticker) {
    cache.ticker(ticker);
    this.ticker = ticker;
    return this;
  }

  /**
   * Sets the source of random numbers. Default: {@link ThreadLocalRandom}.
   *
   * @param random called by every thread that uses the cache
   * @return this builder
   */
  public GuardedCacheBuilder<K> random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Builds an empty cache.
   *
   * @param loader reads the store; returns null if the store has no value. To limit the number of
   *     concurrent loads, or to add a circuit breaker, write {@code key -> breaker.call(() ->
   *     repository.find(key))}
   * @param <K1> type of the keys
   * @param <V> type of the values
   * @return a new cache
   * @throws IllegalStateException if {@code maximumSize} or {@code freshFor} is not set
   */
  @SuppressWarnings("unchecked") // a filter that accepts a K accepts any subtype of K
  public <K1 extends K, V> GuardedCache<K1, V> build(
      CacheLoader<? super K1, ? extends @Nullable V> loader) {
    Objects.requireNonNull(loader, "loader");
    if (!isBounded) {
      throw new IllegalStateException("no bound: set maximumSize");
    }
    if (freshNanos == 0) {
      throw new IllegalStateException("no time to live: set freshFor");
    }
    return new GuardedCache<>((GuardedCacheBuilder<K1>) this, loader);
  }

  private static long capped(long nanos) {
    return Math.min(nanos, MAX_NANOS);
  }
}
