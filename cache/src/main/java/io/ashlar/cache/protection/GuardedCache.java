package io.ashlar.cache.protection;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.MinimalCache;
import io.ashlar.cache.expiry.Jitter;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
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
 * MinimalCache<Long, User> users =
 *     GuardedCache.builder()
 *         .maximumSize(10_000)
 *         .freshFor(Duration.ofMinutes(1))
 *         .staleWhileRevalidate(Duration.ofMinutes(5))
 *         .build(repository::find);
 * User user = users.get(42L); // null if there is no such user
 * }</pre>
 *
 * <p>It protects against three problems. Callers that wait for the same key always share one load;
 * the other measures are optional:
 *
 * <ul>
 *   <li><b>Breakdown</b> (stampede): a frequently requested value expires, and all callers request
 *       it at the same time. Only one of them loads it. {@linkplain
 *       GuardedCacheBuilder#staleWhileRevalidate The old value is served meanwhile}, so that no
 *       caller waits.
 *   <li><b>Avalanche</b>: many values expire at the same time, or the store is down and every
 *       request hangs. The remedies are {@linkplain GuardedCacheBuilder#jitter randomized
 *       lifetimes}, {@linkplain GuardedCacheBuilder#build a concurrency limit or a circuit breaker
 *       in the loader}, and {@linkplain GuardedCacheBuilder#staleIfError serving stale values while
 *       the store fails}.
 *   <li><b>Penetration</b>: keys that do not exist are requested repeatedly. {@linkplain
 *       GuardedCacheBuilder#negative Their absence is cached} for a short time. {@linkplain
 *       GuardedCacheBuilder#mightExist A filter} rejects most of them without querying the store.
 * </ul>
 *
 * <p>The terms stale-while-revalidate and stale-if-error are HTTP's (Nottingham, RFC 5861, 2010).
 *
 * <h2>How it works</h2>
 *
 * One {@link Cache} holds the state of each key: the value, the time at which it becomes stale, and
 * the time of the next attempt to load it. The entry expires when no option allows the value to be
 * served any longer.
 *
 * <pre>
 *   loaded ............ stale ..................... ......................... expired
 *     freshFor: serve     staleWhileRevalidate:       staleIfError: wait for a load,
 *                         serve, and refresh          serve only if it fails
 * </pre>
 *
 * <p>A failed load keeps the old value, and postpones the next attempt. No load stores anything if
 * the key was changed meanwhile, and an invalidation never waits for a load. Give the loader a
 * timeout, because a refresh that hangs is replaced only when {@code staleWhileRevalidate} has run
 * out.
 *
 * <p>Thread-safe. A hit costs one {@link Cache#getIfPresent} and one reading of the clock, and
 * takes no lock. The other guarantees are those of {@link Cache}: a failure reaches all callers
 * that wait, cycles of loads are detected, and no lock is held while the loader runs.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class GuardedCache<K, V> implements MinimalCache<K, V> {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedCache.class);
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * What is known about a key. Compared by identity, so that a load replaces exactly the state that
   * it has started from.
   */
  private static final class State<V> {
    /** Null if the store has no value. */
    final @Nullable V value;

    final long staleAt;

    /** The earliest time of the next load. Later than {@link #staleAt} only after a failure. */
    volatile long nextAttemptAt;

    State(@Nullable V value, long staleAt) {
      this.value = value;
      this.staleAt = staleAt;
      this.nextAttemptAt = staleAt;
    }
  }

  /** Identifies the load that replaces one state. A caller after a change never joins it. */
  private record Revalidation(Object key, State<?> old) {}

  private final CacheLoader<? super K, ? extends @Nullable V> loader;
  private final Predicate<? super K> mightExist;
  private final LongSupplier ticker;
  private final Jitter jitter;
  private final long freshNanos;
  private final long staleNanos;
  private final long errorNanos;
  private final long backoffNanos;
  private final long absenceNanos;
  private final Cache<K, @Nullable State<V>> states;

  /** Stores nothing. It lets the callers that have found the same stale state share one load. */
  private final Cache<Revalidation, @Nullable State<V>> revalidations;

  private final AtomicLong nextWarningAt;
  private final LongAdder fresh = new LongAdder();
  private final LongAdder stale = new LongAdder();
  private final LongAdder staleOnError = new LongAdder();
  private final LongAdder absent = new LongAdder();
  private final LongAdder impossible = new LongAdder();
  private final LongAdder waited = new LongAdder();
  private final LongAdder loads = new LongAdder();
  private final LongAdder failures = new LongAdder();

  GuardedCache(
      GuardedCacheBuilder<K> options, CacheLoader<? super K, ? extends @Nullable V> loader) {
    this.loader = loader;
    mightExist = options.mightExist;
    ticker = options.ticker;
    jitter = new Jitter(options.jitter, options.random);
    freshNanos = options.freshNanos;
    staleNanos = options.staleNanos;
    errorNanos = options.errorNanos;
    backoffNanos = options.backoffNanos;
    absenceNanos = options.absenceNanos;
    nextWarningAt = new AtomicLong(ticker.getAsLong());
    revalidations = Cache.builder().maximumSize(0).build();
    states =
        options
            .cache
            .timeToLive((K key, State<V> state) -> until(expiresAt(state)))
            .timeToRefresh((K key, State<V> state) -> until(state.nextAttemptAt))
            .<K, @Nullable State<V>>build(new StateLoader());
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
   * @throws CacheLoadException if the loader threw a checked exception and there is no old value
   *     that may be served instead; an unchecked exception is thrown as it is
   */
  @Override
  public @Nullable V get(K key) {
    State<V> state = states.getIfPresent(key);
    if (state == null) {
      if (!mightExist.test(key)) {
        impossible.increment();
        return null;
      }
      waited.increment();
      return valueOf(states.get(key));
    }
    long now = ticker.getAsLong();
    if (state.value == null) {
      absent.increment();
      return null;
    }
    if (now - state.staleAt < 0) {
      fresh.increment();
      return state.value;
    }
    if (now - state.staleAt < staleNanos) {
      stale.increment();
      return valueOf(states.get(key)); // starts a refresh if one is due
    }
    if (now - state.nextAttemptAt < 0 && now - state.staleAt < errorNanos) {
      staleOnError.increment();
      return state.value;
    }
    return revalidate(key, state);
  }

  /** Waits for a new value, and returns the old one only if the load fails. */
  @SuppressWarnings("NullAway") // it does not see that a loader may return null
  private @Nullable V revalidate(K key, State<V> old) {
    State<V> next;
    try {
      next = revalidations.get(new Revalidation(key, old), same -> replace(key, old));
    } catch (CacheLoadException | Error e) {
      if (ticker.getAsLong() - old.staleAt < errorNanos) {
        staleOnError.increment();
        return old.value;
      }
      waited.increment();
      if (e instanceof Error) {
        throw e;
      }
      Throwable failure = Objects.requireNonNull(e.getCause());
      throw failure instanceof RuntimeException own ? own : new CacheLoadException(key, failure);
    }
    if (old.equals(next)) {
      return get(key);
    }
    waited.increment();
    return valueOf(next);
  }

  /** Loads the successor of a state, or returns that state itself if another caller was faster. */
  private @Nullable State<V> replace(K key, State<V> old) throws Exception {
    if (!old.equals(states.getIfPresent(key)) || ticker.getAsLong() - old.nextAttemptAt < 0) {
      return old;
    }
    State<V> next;
    try {
      next = load(key);
    } catch (RuntimeException e) {
      backOff(old, e);
      // The wrapper tells a failure of the store from an interrupted or deadlocked wait.
      throw new CacheLoadException(key, e);
    } catch (Exception | Error e) {
      backOff(old, e);
      throw e;
    }
    if (next == null) {
      states.asMap().remove(key, old);
    } else {
      states.asMap().replace(key, old, next);
    }
    return next;
  }

  /** Loads absent keys, and refreshes slightly stale ones in the background. */
  @SuppressWarnings("NullAway") // it does not see that a loader may return null
  private final class StateLoader implements CacheLoader<K, @Nullable State<V>> {
    @Override
    public @Nullable State<V> load(K key) throws Exception {
      return GuardedCache.this.load(key);
    }

    @Override
    public @Nullable State<V> reload(K key, State<V> old) {
      try {
        return load(key);
      } catch (Exception | Error e) {
        if (e instanceof InterruptedException) {
          Thread.currentThread().interrupt();
        }
        backOff(old, e);
        return old; // storing it again schedules the next refresh
      }
    }
  }

  /** Asks the store. Returns null if it has no value and absences are not cached. */
  private @Nullable State<V> load(K key) throws Exception {
    loads.increment();
    V value;
    try {
      value = loader.load(key);
    } catch (Exception | Error e) {
      failures.increment();
      throw e;
    }
    return value == null && absenceNanos == 0 ? null : newState(value);
  }

  private State<V> newState(@Nullable V value) {
    long staleAt = ticker.getAsLong() + (value == null ? absenceNanos : jitter.of(freshNanos));
    return new State<>(value, staleAt);
  }

  /** Postpones the next attempt. The state stays the same, so another load can still replace it. */
  private void backOff(State<V> old, Throwable failure) {
    long now = ticker.getAsLong();
    old.nextAttemptAt = now + backoffNanos;
    // While a store is down, every key fails. A stack trace for each would flood the log.
    long due = nextWarningAt.get();
    if (now - due >= 0 && nextWarningAt.compareAndSet(due, now + WARNING_INTERVAL_NANOS)) {
      LOG.warn("cache={}, a load failed; keeping the old value", name(), failure);
    }
  }

  private long expiresAt(State<V> state) {
    return state.staleAt + (state.value == null ? 0 : Math.max(staleNanos, errorNanos));
  }

  private Duration until(long time) {
    return Duration.ofNanos(time - ticker.getAsLong());
  }

  private static <V> @Nullable V valueOf(@Nullable State<V> state) {
    return state == null ? null : state.value;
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
    states.put(key, newState(Objects.requireNonNull(value, "value")));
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
    states.invalidate(key);
  }

  /** Removes all keys, with the guarantees of {@link #invalidate}. O(n). */
  public void invalidateAll() {
    states.invalidateAll();
  }

  /** {@return the number of values and cached absences, including values that are stale} */
  public long size() {
    return states.size();
  }

  /** {@return the counts of request outcomes since the cache was built} */
  public GuardedCacheStats stats() {
    return new GuardedCacheStats(
        fresh.sum(),
        stale.sum(),
        staleOnError.sum(),
        absent.sum(),
        impossible.sum(),
        waited.sum(),
        loads.sum(),
        failures.sum());
  }

  @Override
  public String name() {
    return states.name();
  }

  @Override
  public String toString() {
    return "GuardedCache[" + states + "]";
  }
}
