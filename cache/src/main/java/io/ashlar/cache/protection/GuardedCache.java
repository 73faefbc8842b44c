package io.ashlar.cache.protection;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.LoadTimeoutException;
import io.ashlar.cache.LocalCache;
import io.ashlar.cache.expiry.Jitter;
import io.ashlar.cache.task.ChangeTracker;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cache that protects the store behind it from unnecessary loads.
 *
 * <pre>{@code
 * Cache<Long, User> users =
 *     GuardedCache.builder()
 *         .maximumSize(10_000)
 *         .freshFor(Duration.ofMinutes(1))
 *         .staleWhileRevalidate(Duration.ofMinutes(5))
 *         .build(repository::find);
 * User user = users.get(42L); // null if there is no such user
 * }</pre>
 *
 * <p>It protects against three problems. One load per key at a time is always ensured; the other
 * measures are optional:
 *
 * <ul>
 *   <li><b>Breakdown</b> (stampede): a frequently requested value expires, and all callers request
 *       it at the same time. Only one of them loads it. {@linkplain
 *       GuardedCacheBuilder#staleWhileRevalidate The old value is served meanwhile}, so that no
 *       caller waits, or {@linkplain GuardedCacheBuilder#earlyRefresh the value is refreshed before
 *       it expires}.
 *   <li><b>Avalanche</b>: many values expire at the same time, or the store is down and every
 *       request hangs. The remedies are {@linkplain GuardedCacheBuilder#jitter randomized
 *       lifetimes}, {@linkplain GuardedCacheBuilder#build a concurrency limit or a circuit breaker
 *       in the loader}, and {@linkplain GuardedCacheBuilder#staleIfError serving stale values while
 *       the store fails}.
 *   <li><b>Penetration</b>: keys that do not exist are requested repeatedly. {@linkplain
 *       GuardedCacheBuilder#negative Their absence is cached}, in a separate table, so that they
 *       evict no values. {@linkplain GuardedCacheBuilder#mightExist A filter} rejects most of them
 *       without querying the store.
 * </ul>
 *
 * <p>The terms stale-while-revalidate and stale-if-error are HTTP's (Nottingham, RFC 5861, 2010).
 *
 * <h2>How it works</h2>
 *
 * It consists of three {@link Cache}s. The first holds the values for as long as any option allows
 * them to be served. The second holds the absent keys. The third has a maximum size of 0: it never
 * stores a value but shares in-flight loads, and every load goes through it, whatever the other two
 * contain.
 *
 * <p>The result of a load is stored only if the key was not changed meanwhile. A refreshed value
 * replaces the old one only if that is still the same object. A new value, or an absence, is added
 * by a load of its own table. That load checks the key's change counter after it was registered,
 * whereas {@link #invalidate} first increments the counter and then removes the key. Whichever
 * comes first, an outdated result does not stay.
 *
 * <p>If there is no old value that may be served, callers wait for a load in the background for at
 * most ten seconds. Then one of them loads the value again.
 *
 * <p>Thread-safe. A hit costs one {@link LocalCache#getIfPresent} and one reading of the clock, and
 * takes no lock. The other guarantees are those of {@link Cache}: failures are reported as {@link
 * CacheLoadException} to all callers that wait, cycles of loads are detected, and no lock is held
 * while the loader runs.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class GuardedCache<K, V> implements Cache<K, V> {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedCache.class);

  /**
   * How long callers wait for a load in the background before one of them loads the value, and the
   * shortest time that its task may wait in the executor before another one is submitted.
   */
  private static final Duration MAX_RENEWAL = Duration.ofSeconds(10);

  private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);
  private static final long NEVER = Long.MIN_VALUE;

  /** A load in the background; compared by identity. */
  private static final class BackgroundRefresh {
    private final long began;

    BackgroundRefresh(long began) {
      this.began = began;
    }
  }

  private final String name;
  private final CacheLoader<? super K, ? extends @Nullable V> loader;
  private final Predicate<? super K> mightExist;
  private final long freshNanos;
  private final Jitter deviation;
  private final long staleNanos;
  private final long errorNanos;
  private final long restNanos;
  private final @Nullable EarlyRefresh earlyRefresh;
  private final Executor executor;
  private final LongSupplier ticker;

  private final LocalCache<K, TimestampedValue<V>> values;
  private final @Nullable LocalCache<K, Boolean> absences;
  private final LocalCache<K, TimestampedValue<V>> loads;
  private final ChangeTracker<K> changes = new ChangeTracker<>();

  /** The keys that are being loaded in the background. */
  private final ConcurrentMap<K, BackgroundRefresh> renewals = new ConcurrentHashMap<>();

  private final AtomicLong lastWarning = new AtomicLong(NEVER);
  private final LongAdder fresh = new LongAdder();
  private final LongAdder stale = new LongAdder();
  private final LongAdder staleOnError = new LongAdder();
  private final LongAdder absent = new LongAdder();
  private final LongAdder impossible = new LongAdder();
  private final LongAdder waited = new LongAdder();
  private final LongAdder loaded = new LongAdder();
  private final LongAdder failed = new LongAdder();

  GuardedCache(
      GuardedCacheBuilder<K> options, CacheLoader<? super K, ? extends @Nullable V> loader) {
    name = options.name;
    this.loader = loader;
    mightExist = options.mightExist;
    freshNanos = options.freshNanos();
    deviation = options.deviation();
    staleNanos = options.staleNanos;
    errorNanos = options.errorNanos;
    restNanos = options.restNanos;
    earlyRefresh = options.earlyRefresh();
    executor = options.executor;
    ticker = options.ticker;
    values = options.values();
    absences = options.absences();
    loads = options.loads();
  }

  /**
   * {@return a builder} Set {@code maximumSize} and {@code freshFor} before calling {@code build}.
   */
  public static GuardedCacheBuilder<Object> builder() {
    return new GuardedCacheBuilder<>();
  }

  /**
   * Returns the value of a key. Waits for a load only if there is no value that may be served
   * immediately.
   *
   * @param key the key
   * @return the value, which may be stale as far as the options allow; null if the store has none
   * @throws CacheLoadException if the load failed and there is no old value that may be served
   *     instead
   */
  @Override
  public @Nullable V get(K key) {
    TimestampedValue<V> kept = values.getIfPresent(key);
    if (kept != null) {
      return serve(key, kept, ticker.getAsLong());
    }
    if (absences != null && absences.getIfPresent(key) != null) {
      absent.increment();
      return null;
    }
    if (!mightExist.test(key)) {
      impossible.increment();
      return null;
    }
    waited.increment();
    return valueOf(load(key, null));
  }

  private @Nullable V serve(K key, TimestampedValue<V> kept, long now) {
    long remaining = kept.remainingNanos(now);
    if (remaining > 0) {
      fresh.increment();
      if (earlyRefresh != null
          && earlyRefresh.isDue(remaining, kept.lifetimeNanos, kept.loadNanos)) {
        renew(key, kept, now);
      }
      return kept.value;
    }
    if (kept.isStaleButGood(now)) {
      stale.increment();
      renew(key, kept, now);
      return kept.value;
    }
    if (kept.isBackingOff(now) && kept.isBetterThanAFailure(now)) {
      staleOnError.increment();
      return kept.value;
    }
    return loadOrServe(key, kept);
  }

  /** Loads a new value, and returns the old one only if the load fails. */
  private @Nullable V loadOrServe(K key, TimestampedValue<V> old) {
    TimestampedValue<V> renewed;
    try {
      renewed = load(key, old);
    } catch (CacheLoadException | Error e) { // the thread that loads gets an Error as it is
      long now = ticker.getAsLong();
      if (!old.isBetterThanAFailure(now)) {
        waited.increment();
        throw e;
      }
      boolean isFirst = !old.isBackingOff(now) && isTimeToWarn(now);
      old.restUntil(now + restNanos);
      if (isFirst) { // not for each caller that has waited for the same load
        LOG.atWarn()
            .addKeyValue("cache", name)
            .setCause(e)
            .log("cache={}, a load failed, the old value is served", name);
      }
      staleOnError.increment();
      return old.value;
    }
    waited.increment();
    return valueOf(renewed);
  }

  /** While a store is down, every key fails. A stack trace for each would flood the log. */
  private boolean isTimeToWarn(long now) {
    long last = lastWarning.get();
    return (last == NEVER || now - last >= WARNING_INTERVAL.toNanos())
        && lastWarning.compareAndSet(last, now);
  }

  private static <V> @Nullable V valueOf(@Nullable TimestampedValue<V> kept) {
    return kept == null ? null : kept.value;
  }

  /** Refreshes a value in the background, unless a refresh is in flight or has failed recently. */
  private void renew(K key, TimestampedValue<V> old, long now) {
    // The executor may be busy and not have dropped the task. So each task gets more time than the
    // one before, and few of them gather in its queue.
    long staleFor = -old.remainingNanos(now);
    if (!old.claim(now, Math.max(MAX_RENEWAL.toNanos(), staleFor))) {
      return;
    }
    try {
      executor.execute(() -> renewNow(key, old));
    } catch (RuntimeException | Error e) { // an Error if no thread can be created
      old.restUntil(now + restNanos);
      old.release(now);
      LOG.atWarn()
          .addKeyValue("cache", name)
          .setCause(e)
          .log("cache={}, the executor does not run a load", name);
    }
  }

  @SuppressWarnings("NullAway") // a loader may return null, which is not stored
  private void renewNow(K key, TimestampedValue<V> old) {
    long begun = ticker.getAsLong();
    if (old.isBackingOff(begun)) {
      old.release(begun); // another load has failed while the task was waiting
      return;
    }
    old.begin(begun);
    try {
      share(key, k -> renewAndKeep(k, old));
    } catch (Throwable e) { // an Error, too, would get lost in the executor
      old.restUntil(ticker.getAsLong() + restNanos);
      LOG.atWarn()
          .addKeyValue("cache", name)
          .setCause(e)
          .log("cache={}, a load in the background failed, the old value stays", name);
    } finally {
      old.release(ticker.getAsLong());
    }
  }

  @SuppressWarnings("NullAway") // a loader may return null, which is not stored
  private @Nullable TimestampedValue<V> renewAndKeep(K key, TimestampedValue<V> old)
      throws Exception {
    BackgroundRefresh mine = new BackgroundRefresh(ticker.getAsLong());
    renewals.put(key, mine);
    try {
      return loadAndKeep(key, old);
    } finally {
      renewals.remove(key, mine);
    }
  }

  @SuppressWarnings("NullAway") // a loader may return null, which is not stored
  private @Nullable TimestampedValue<V> load(K key, @Nullable TimestampedValue<V> old) {
    return share(key, k -> loadAndKeep(k, old));
  }

  /**
   * Loads a value or joins the in-flight load of the key. A load in the background that hangs is
   * abandoned, so that it does not block the callers that need the value.
   */
  private @Nullable TimestampedValue<V> share(K key, CacheLoader<K, TimestampedValue<V>> loading) {
    while (true) {
      BackgroundRefresh renewal = renewals.get(key);
      if (renewal != null
          && ticker.getAsLong() - renewal.began >= MAX_RENEWAL.toNanos()
          && renewals.remove(key, renewal)) {
        changes.changed(key);
        loads.invalidate(key);
      }
      try {
        return loads.get(key, loading, MAX_RENEWAL);
      } catch (LoadTimeoutException e) {
        // Checks again whether the load that it waits for is one to abandon.
      }
    }
  }

  @SuppressWarnings("NullAway") // a loader may return null, which is not stored
  private @Nullable TimestampedValue<V> loadAndKeep(K key, @Nullable TimestampedValue<V> old)
      throws Exception {
    try (ChangeTracker<K>.Watch watch = changes.watch(key)) {
      TimestampedValue<V> present = values.getIfPresent(key);
      long start = ticker.getAsLong();
      if (present != null && present != old && present.remainingNanos(start) > 0) {
        return present; // another load completed just before this one began
      }
      V value = ask(key);
      long end = ticker.getAsLong();
      if (value == null) {
        keepAbsence(key, watch, old);
        return null;
      }
      TimestampedValue<V> renewed = kept(value, end, end - start);
      boolean replaced = old != null && values.asMap().replace(key, old, renewed);
      if (!replaced) {
        values.get(key, k -> watch.hasChanged() ? null : renewed);
      }
      return renewed;
    }
  }

  private @Nullable V ask(K key) throws Exception {
    loaded.increment();
    boolean succeeded = false;
    try {
      V value = loader.load(key);
      succeeded = true;
      return value;
    } finally {
      failed.add(succeeded ? 0 : 1);
    }
  }

  @SuppressWarnings("NullAway") // a loader may return null, which is not stored
  private void keepAbsence(K key, ChangeTracker<K>.Watch watch, @Nullable TimestampedValue<V> old) {
    if (old != null) {
      values.asMap().remove(key, old);
    }
    if (absences != null) {
      absences.get(key, k -> watch.hasChanged() ? null : Boolean.TRUE);
    }
  }

  private TimestampedValue<V> kept(V value, long now, long loadNanos) {
    return new TimestampedValue<>(
        value,
        now,
        loadNanos,
        new TimestampedValue.Periods(deviation.of(freshNanos), staleNanos, errorNanos));
  }

  /**
   * Stores the value that the store now has for a key. The results of in-flight loads are
   * discarded.
   *
   * @param key the key
   * @param value its value in the store
   */
  @Override
  public void put(K key, V value) {
    Objects.requireNonNull(value, "value");
    TimestampedValue<V> kept = kept(value, ticker.getAsLong(), 0);
    change(key, () -> values.put(key, kept));
  }

  /**
   * Removes a key, because its value in the store has changed. Call this also when a key was
   * created, since its absence may have been cached. A {@code get} that begins later never returns
   * the result of a load that began earlier.
   *
   * @param key the key
   */
  @Override
  public void invalidate(K key) {
    change(key, () -> values.invalidate(key));
  }

  private void change(K key, Runnable changeOfValue) {
    changes.changed(key);
    if (absences != null) {
      absences.invalidate(key);
    }
    changeOfValue.run();
    loads.invalidate(key); // last, because a load that finds the old value shares it
  }

  /** Removes all keys, with the guarantees of {@link #invalidate}. O(n). */
  public void invalidateAll() {
    changes.changedAll();
    if (absences != null) {
      absences.invalidateAll();
    }
    values.invalidateAll();
    loads.invalidateAll();
  }

  /**
   * Returns the number of values, including those that may only be served if a load fails.
   *
   * @return the number at this instant
   */
  public long size() {
    return values.size();
  }

  /**
   * Returns the number of keys cached as absent.
   *
   * @return the number at this instant; 0 if absences are not cached
   */
  public long absences() {
    return absences == null ? 0 : absences.size();
  }

  /** {@return the counts of request outcomes since the cache was built} */
  public GuardStats stats() {
    return new GuardStats(
        fresh.sum(),
        stale.sum(),
        staleOnError.sum(),
        absent.sum(),
        impossible.sum(),
        waited.sum(),
        loaded.sum(),
        failed.sum());
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String toString() {
    return "GuardedCache[" + values + "]";
  }
}
