package io.ashlar.cache.protection;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.LocalCache;
import io.ashlar.cache.expiry.DurationOptions;
import io.ashlar.cache.expiry.Jitter;
import io.ashlar.cache.task.DefaultExecutor;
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
 * @param <K> the most general key type that the filter set so far accepts
 */
public final class GuardedCacheBuilder<K> {
  /**
   * The longest duration: long enough to be irrelevant, and short enough that three of them can be
   * added without overflow.
   */
  private static final long MAX_NANOS = DurationOptions.MAX_NANOS / 4;

  String name = "cache";
  Predicate<? super K> mightExist = key -> true;
  Executor executor = DefaultExecutor.INSTANCE;
  LongSupplier ticker = System::nanoTime;
  long staleNanos;
  long errorNanos;
  long restNanos = Duration.ofSeconds(1).toNanos();

  private long maximumSize = -1;
  private @Nullable Duration freshFor;
  private double jitter;
  private double beta;
  private @Nullable Duration negativeLife;
  private double negativeShare;
  private RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();

  GuardedCacheBuilder() {}

  /**
   * Sets the name of the cache, which appears in messages. Default: {@code "cache"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public GuardedCacheBuilder<K> name(String name) {
    Cache.builder().name(name); // applies the same validation
    this.name = name;
    return this;
  }

  /**
   * Bounds the number of values. Required.
   *
   * @param maximumSize the number of values, 0 or more
   * @return this builder
   * @throws IllegalArgumentException if it is below 0
   */
  public GuardedCacheBuilder<K> maximumSize(long maximumSize) {
    Cache.builder().maximumSize(maximumSize); // applies the same validation
    this.maximumSize = maximumSize;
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
    DurationOptions.positive("freshFor", duration);
    freshFor = duration;
    return this;
  }

  /**
   * Randomizes how long values stay fresh, so that values loaded together do not expire together.
   * Default: 0, the same duration for all.
   *
   * @param share the maximum deviation in either direction, as a fraction of the duration, from 0
   *     to less than 1
   * @return this builder
   * @throws IllegalArgumentException if the share is out of range
   */
  public GuardedCacheBuilder<K> jitter(double share) {
    jitter = Jitter.checkedShare(share);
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
    restNanos = capped(DurationOptions.notNegative("backoffAfterError", duration));
    return this;
  }

  /**
   * Refreshes values in the background at a random time shortly before they expire, earlier if they
   * take longer to load (XFetch). Callers then rarely wait, and no stale value is served. Default:
   * 0, disabled.
   *
   * @param beta 1 is the value from the paper. Higher values refresh earlier, lower ones later,
   *     possibly too late for keys that are rarely requested
   * @return this builder
   * @throws IllegalArgumentException if the value is negative or not finite
   */
  public GuardedCacheBuilder<K> earlyRefresh(double beta) {
    if (!(beta >= 0 && Double.isFinite(beta))) {
      throw new IllegalArgumentException("beta=" + beta + ", must be >= 0 and finite");
    }
    this.beta = beta;
    return this;
  }

  /**
   * Enables negative caching. Absent keys are remembered in a separate table, so that a flood of
   * nonexistent keys evicts only other absent keys and no values. Default: absences are not cached.
   * When a key is created, {@linkplain GuardedCache#invalidate invalidate} it; otherwise it may
   * appear absent for up to {@code duration}.
   *
   * @param duration how long an absence is cached, more than zero
   * @param share the maximum number of absences, as a fraction of {@link #maximumSize} (rounded up
   *     to at least 1), more than 0 and at most 1
   * @return this builder
   * @throws IllegalArgumentException if an argument is out of range
   */
  public GuardedCacheBuilder<K> negative(Duration duration, double share) {
    DurationOptions.positive("negative", duration);
    if (!(share > 0 && share <= 1)) {
      throw new IllegalArgumentException("share=" + share + ", must be > 0 and <= 1");
    }
    negativeLife = duration;
    negativeShare = share;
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
   * Sets the executor for background loads. Default: daemon threads that all caches share, one per
   * processor but at least 16, with the caller's context class loader.
   *
   * @param executor runs loads; may run them in the calling thread, which then waits
   * @return this builder
   */
  public GuardedCacheBuilder<K> executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker monotonic nanoseconds from any origin
   * @return this builder
   */
  public GuardedCacheBuilder<K> ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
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
    if (maximumSize < 0) {
      throw new IllegalStateException("no bound: set maximumSize");
    }
    if (freshFor == null) {
      throw new IllegalStateException("no time to live: set freshFor");
    }
    return new GuardedCache<>((GuardedCacheBuilder<K1>) this, loader);
  }

  /** Returns how long values are fresh on average, in nanoseconds. */
  long freshNanos() {
    return capped(DurationOptions.positive("freshFor", Objects.requireNonNull(freshFor)));
  }

  Jitter deviation() {
    return new Jitter(jitter, random);
  }

  @Nullable EarlyRefresh earlyRefresh() {
    return beta == 0 ? null : new EarlyRefresh(beta, random);
  }

  <V> LocalCache<K, TimestampedValue<V>> values() {
    return Cache.builder()
        .name(name)
        .maximumSize(maximumSize)
        .ticker(ticker)
        .timeToLive((K key, TimestampedValue<V> kept) -> Duration.ofNanos(kept.servableNanos))
        .build();
  }

  @Nullable LocalCache<K, Boolean> absences() {
    if (negativeLife == null) {
      return null;
    }
    long size = (long) Math.ceil(maximumSize * negativeShare);
    return Cache.builder()
        .name(name + " absences")
        .maximumSize(Math.max(1, size))
        .ticker(ticker)
        .expireAfterWrite(negativeLife)
        .build();
  }

  /** Returns a cache that stores nothing and only shares in-flight loads. */
  <V> LocalCache<K, TimestampedValue<V>> loads() {
    return Cache.builder().name(name).maximumSize(0).ticker(ticker).build();
  }

  private static long capped(long nanos) {
    return Math.min(nanos, MAX_NANOS);
  }
}
