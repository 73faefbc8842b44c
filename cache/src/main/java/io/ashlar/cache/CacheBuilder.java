package io.ashlar.cache;

import io.ashlar.cache.concurrent.BackgroundTasks;
import io.ashlar.cache.expiry.Durations;
import io.ashlar.cache.expiry.Jitter;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.cache.store.EvictionDispatcher;
import io.ashlar.cache.store.ExpirationPolicy;
import io.ashlar.cache.store.RemovalDispatcher;
import io.ashlar.cache.store.RemovalRecorder;
import io.ashlar.cache.store.StoreOptions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * A builder of {@link Cache} instances. Exactly one bound is required; everything else has a
 * default. If an option is set twice, the later value applies. An invalid value is rejected
 * immediately. Conflicting options are rejected by {@link #build}.
 *
 * <p>Not thread-safe. One builder may build several caches, which share nothing but the functions
 * given to it.
 *
 * @param <K> the most general key type that the functions given so far accept
 * @param <V> the most general value type that the functions given so far accept
 */
public final class CacheBuilder<K, V extends @Nullable Object> {
  /** Keeps the hash seeds secret, because an attacker could predict the thread's random numbers. */
  private static final long SEED_SECRET = new SecureRandom().nextLong();

  private static final long UNSET = -1;

  String name = "cache";
  private long maximumSize = UNSET;
  private long maximumWeight = UNSET;
  private @Nullable Weigher<? super K, ? super @NonNull V> weigher;
  private @Nullable RemovalListener<? super K, ? super @NonNull V> removalListener;
  LongSupplier ticker = System::nanoTime;
  private @Nullable RemovalListener<? super K, ? super @NonNull V> evictionListener;
  private @Nullable ScheduledExecutorService scheduler;
  private @Nullable PolicyFactory policy;
  private @Nullable Duration expireAfterWrite;
  private @Nullable Duration expireAfterAccess;
  private @Nullable Duration refreshAfterWrite;

  private @Nullable Executor executor;

  private @Nullable TimeToLive<? super K, ? super @NonNull V> timeToLive;
  private @Nullable TimeToLive<? super K, ? super @NonNull V> timeToRefresh;
  private boolean weakKeys;
  private @Nullable Long seed;
  private double jitter;

  CacheBuilder() {}

  /**
   * Sets the name of the cache, which appears in metrics and messages. Default: {@code "cache"}.
   * Give each cache its own name.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public CacheBuilder<K, V> name(String name) {
    Objects.requireNonNull(name, "name");
    if (name.isBlank()) {
      throw new IllegalArgumentException("name=\"" + name + "\", must not be blank");
    }
    this.name = name;
    return this;
  }

  /**
   * Bounds the number of entries. With 0 nothing is ever stored: every {@code get} loads, though
   * concurrent ones still share a load.
   *
   * @param maximumSize the number of entries, from 0 to {@link Long#MAX_VALUE}, which means
   *     unbounded
   * @return this builder
   * @throws IllegalArgumentException if it is below 0
   */
  public CacheBuilder<K, V> maximumSize(long maximumSize) {
    this.maximumSize = requireNotNegative("maximumSize", maximumSize);
    return this;
  }

  /**
   * Bounds the total weight of the entries. Requires a {@link #weigher}. With 0 only entries of
   * weight 0 are kept.
   *
   * @param maximumWeight the largest total in the weigher's unit, from 0 to {@link Long#MAX_VALUE}
   * @return this builder
   * @throws IllegalArgumentException if it is below 0
   */
  public CacheBuilder<K, V> maximumWeight(long maximumWeight) {
    this.maximumWeight = requireNotNegative("maximumWeight", maximumWeight);
    return this;
  }

  /**
   * Sets the function that determines the weight of an entry. Requires a {@link #maximumWeight}.
   *
   * @param weigher the function; see {@link Weigher} for weight 0
   * @param <K1> the key type of the returned builder
   * @param <V1> the value type of the returned builder
   * @return this builder
   */
  public <K1 extends K, V1 extends V> CacheBuilder<K1, V1> weigher(
      Weigher<? super K1, ? super @NonNull V1> weigher) {
    CacheBuilder<K1, V1> self = narrowed();
    self.weigher = Objects.requireNonNull(weigher, "weigher");
    return self;
  }

  /**
   * Sets the listener that is notified of every value that leaves the cache. Default: none.
   *
   * @param removalListener the function; see {@link RemovalListener} for when it is called
   * @param <K1> the key type of the returned builder
   * @param <V1> the value type of the returned builder
   * @return this builder
   * @throws IllegalStateException if this listener was already set
   */
  public <K1 extends K, V1 extends V> CacheBuilder<K1, V1> removalListener(
      RemovalListener<? super K1, ? super @NonNull V1> removalListener) {
    requireNoListener("removalListener", this.removalListener);
    CacheBuilder<K1, V1> self = narrowed();
    self.removalListener = Objects.requireNonNull(removalListener, "removalListener");
    return self;
  }

  /**
   * Sets a listener that is notified of every evicted entry before the operation that evicted it
   * returns. Use it to move evicted entries elsewhere, for example to a second level. Default:
   * none.
   *
   * <p>The listener is called outside of the cache's lock, one eviction at a time, in the order in
   * which they happened. It differs from a {@link #removalListener} in three ways: it is notified
   * of evictions only ({@link RemovalCause#wasEvicted}), it is notified first, and an operation
   * that evicts waits until its evictions have been reported. So the queue never contains more than
   * the evictions of the waiting threads. Evictions caused by the listener itself are reported
   * after it returns.
   *
   * <p>Threads that evict wait for each other here. The listener must be fast, and it must not wait
   * for another thread that uses the same cache: that thread may be waiting for the listener. So it
   * must not write a key that a remapping function may own. Exceptions thrown by the listener are
   * logged and otherwise ignored.
   *
   * @param evictionListener the function
   * @param <K1> the key type of the returned builder
   * @param <V1> the value type of the returned builder
   * @return this builder
   * @throws IllegalStateException if this listener was already set
   */
  public <K1 extends K, V1 extends V> CacheBuilder<K1, V1> evictionListener(
      RemovalListener<? super K1, ? super @NonNull V1> evictionListener) {
    requireNoListener("evictionListener", this.evictionListener);
    CacheBuilder<K1, V1> self = narrowed();
    self.evictionListener = Objects.requireNonNull(evictionListener, "evictionListener");
    return self;
  }

  private static void requireNoListener(String option, @Nullable Object listener) {
    if (listener != null) {
      throw new IllegalStateException(
          option + " is already set; pass one listener that calls both");
    }
  }

  /**
   * Sets the eviction policy, for example {@code PolicyFactory.LRU}. Default: a clock with
   * frequency-based admission and an adaptive window (TinyLFU). Hits take no lock with the default
   * policy, but they do with any policy set here.
   *
   * @param policy creates a policy for each cache that is built
   * @return this builder
   */
  public CacheBuilder<K, V> policy(PolicyFactory policy) {
    this.policy = Objects.requireNonNull(policy, "policy");
    return this;
  }

  /**
   * Expires each entry this long after its value was last put or loaded. Default: entries do not
   * expire. Together with {@link #expireAfterAccess}, the earlier expiration time applies.
   *
   * @param duration a positive duration; more than 292 years means never
   * @return this builder
   * @throws IllegalArgumentException if the duration is not positive
   */
  public CacheBuilder<K, V> expireAfterWrite(Duration duration) {
    expireAfterWrite = requirePositive("expireAfterWrite", duration);
    return this;
  }

  /**
   * Randomizes the time to live of each value, so that values that were loaded together do not
   * expire together and cause a load spike at the store. Applies to {@link #expireAfterWrite} and
   * {@link #timeToLive}. Default: 0.
   *
   * @param fraction the maximum deviation in either direction, as a fraction of the duration, from
   *     0 to less than 1
   * @return this builder
   * @throws IllegalArgumentException if the share is out of range
   */
  public CacheBuilder<K, V> jitter(double fraction) {
    jitter = Jitter.checkedShare(fraction);
    return this;
  }

  /**
   * {@return whether {@link #timeToLive} or {@link #jitter} is set} Code that completes another
   * caller's builder can check this before it sets the time to live itself.
   */
  public boolean hasVariableTimeToLive() {
    return timeToLive != null || jitter > 0;
  }

  /**
   * Reloads values in the background once they reach the given age. A {@link Cache#get(Object,
   * CacheLoader)} that finds such a stale value returns it immediately, and starts a refresh with
   * {@link CacheLoader#reload} of that call's loader. {@link Cache#getAll} reloads all values of
   * this age with one call. Other callers also get the old value until the new one is stored.
   *
   * <p>At most one refresh per key is in flight. If it fails, the failure is logged, the old value
   * stays and the next such {@code get} tries again. If it returns null, the entry is removed. A
   * change of the key made meanwhile takes precedence. A miss never waits for a refresh, but loads
   * the value itself. Give the loader a timeout: a refresh that hangs keeps the old value until
   * that expires. Default: values are not refreshed.
   *
   * @param duration a positive duration, less than {@link #expireAfterWrite} if that is set
   * @return this builder
   * @throws IllegalArgumentException if the duration is not positive
   */
  public CacheBuilder<K, V> refreshAfterWrite(Duration duration) {
    refreshAfterWrite = requirePositive("refreshAfterWrite", duration);
    return this;
  }

  /**
   * Sets a function that determines for each value how long after its write it becomes stale. It
   * replaces the fixed duration of {@link #refreshAfterWrite}, which describes how a stale value is
   * refreshed. If values become stale before they expire, frequently requested keys never expire
   * and no caller waits for their reload.
   *
   * @param timeToRefresh the function; zero or less means that the next {@code get} refreshes the
   *     value
   * @param <K1> the key type of the returned builder
   * @param <V1> the value type of the returned builder
   * @return this builder
   */
  public <K1 extends K, V1 extends V> CacheBuilder<K1, V1> timeToRefresh(
      TimeToLive<? super K1, ? super @NonNull V1> timeToRefresh) {
    CacheBuilder<K1, V1> self = narrowed();
    self.timeToRefresh = Objects.requireNonNull(timeToRefresh, "timeToRefresh");
    return self;
  }

  /**
   * Holds keys weakly: an entry is removed, with cause {@link RemovalCause#COLLECTED}, once its key
   * has been garbage-collected. Use this for data that belongs to another object and should be
   * discarded with it. Default: keys are held strongly.
   *
   * <p>Weak keys are compared by identity, not by {@code equals}, because an equal key created
   * later would not find the data of the first one. ({@link Cache#getAll}, whose result is an
   * ordinary map, treats equal keys as one.) A value that references its own key prevents the key
   * from ever being collected. Entries with collected keys are removed by later writes and by
   * {@link Cache#size}; until then they count towards the bound but are never returned. Costs 32
   * bytes more per entry.
   *
   * @return this builder
   */
  public CacheBuilder<K, V> weakKeys() {
    weakKeys = true;
    return this;
  }

  /**
   * Sets the executor that refreshes values, takes over cancelled asynchronous loads, and reports
   * removals if the {@link RemovalListener} falls behind. Default: daemon threads with the caller's
   * context class loader, of which each cache uses up to one per processor, but at least 16. It
   * must run each task or reject it with an exception. The cache never shuts the executor down.
   *
   * @param executor runs these tasks. If it runs them in the calling thread, a {@code getAll}
   *     refreshes its stale keys before it loads its absent ones, and listeners must not request
   *     the latter
   * @return this builder
   */
  public CacheBuilder<K, V> executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  /**
   * Expires each entry this long after it was last put, loaded or read. Default: entries do not
   * expire. To keep hot entries cheap to read, an access is not recorded if it follows the previous
   * recorded one within a thousandth of the duration. An entry may therefore expire that much too
   * early, but never too late. Together with {@link #expireAfterWrite} or {@link #timeToLive}, the
   * earlier expiration time applies.
   *
   * @param duration a positive duration; more than 292 years means never
   * @return this builder
   * @throws IllegalArgumentException if the duration is not positive
   */
  public CacheBuilder<K, V> expireAfterAccess(Duration duration) {
    expireAfterAccess = requirePositive("expireAfterAccess", duration);
    return this;
  }

  /**
   * Sets a function that determines for each value how long after its write it expires. Together
   * with {@link #expireAfterAccess}, the earlier expiration time applies.
   *
   * @param timeToLive the function
   * @param <K1> the key type of the returned builder
   * @param <V1> the value type of the returned builder
   * @return this builder
   */
  public <K1 extends K, V1 extends V> CacheBuilder<K1, V1> timeToLive(
      TimeToLive<? super K1, ? super @NonNull V1> timeToLive) {
    CacheBuilder<K1, V1> self = narrowed();
    self.timeToLive = Objects.requireNonNull(timeToLive, "timeToLive");
    return self;
  }

  /**
   * Sets a scheduler that removes expired entries even if the cache is idle, at most an eighth of a
   * second after they expire. Listeners are then notified in the scheduler's thread. Without a
   * scheduler, expired entries stay in memory, invisible to callers, until an operation finds them.
   * Default: none. The cache never shuts the scheduler down, and the scheduler does not keep an
   * unused cache from being garbage-collected. Has no effect if entries do not expire.
   *
   * @param scheduler runs a short task when entries expire, at most eight times a second
   * @return this builder
   */
  public CacheBuilder<K, V> scheduler(ScheduledExecutorService scheduler) {
    this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
    return this;
  }

  /**
   * Sets the time source used to time loads and to expire entries. Default: {@link
   * System#nanoTime}. If entries expire, it is read once for each hit and twice for each load;
   * otherwise only to time loads, and never on a hit. It is never read while the cache is locked.
   *
   * @param ticker monotonic nanoseconds from any origin
   * @return this builder
   */
  public CacheBuilder<K, V> ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Builds an empty cache.
   *
   * @param <K1> type of the keys
   * @param <V1> type of the values
   * @return a new cache
   * @throws IllegalStateException if no bound is set or both are; if only one of weigher and
   *     maximum weight is set; or if options about time contradict each other
   */
  public <K1 extends K, V1 extends V> Cache<K1, V1> build() {
    return buildWith(null);
  }

  /**
   * Builds an empty cache that loads absent values itself: {@link Cache#get(Object)} calls the
   * loader.
   *
   * @param loader loads the value of an absent key; null if there is none
   * @param <K1> type of the keys
   * @param <V1> type of the values
   * @return a new cache
   * @throws IllegalStateException as for {@link #build()}
   */
  public <K1 extends K, V1 extends V> Cache<K1, V1> build(CacheLoader<? super K1, V1> loader) {
    return buildWith(Objects.requireNonNull(loader, "loader"));
  }

  private <K1 extends K, V1 extends V> Cache<K1, V1> buildWith(
      @Nullable CacheLoader<? super K1, V1> loader) {
    if (maximumSize == UNSET && maximumWeight == UNSET) {
      throw new IllegalStateException(
          "no bound: set maximumSize or maximumWeight (Long.MAX_VALUE for an unbounded cache)");
    }
    if (maximumSize != UNSET && maximumWeight != UNSET) {
      throw new IllegalStateException(
          "maximumSize=" + maximumSize + " contradicts maximumWeight=" + maximumWeight);
    }
    if (maximumWeight != UNSET && weigher == null) {
      throw new IllegalStateException("maximumWeight=" + maximumWeight + " needs a weigher");
    }
    if (maximumSize != UNSET && weigher != null) {
      throw new IllegalStateException(
          "a weigher needs maximumWeight, not maximumSize=" + maximumSize);
    }
    requireOneRuleOfTime();
    return new BoundedCache<>(this.<K1, V1>narrowed(), loader);
  }

  private void requireOneRuleOfTime() {
    if (expireAfterWrite != null && timeToLive != null) {
      throw new IllegalStateException(
          "expireAfterWrite=" + expireAfterWrite + " contradicts timeToLive");
    }

    if (refreshAfterWrite == null) {
      return;
    }
    if (timeToRefresh != null) {
      throw new IllegalStateException(
          "refreshAfterWrite=" + refreshAfterWrite + " contradicts timeToRefresh");
    }
    if (expireAfterWrite != null && refreshAfterWrite.compareTo(expireAfterWrite) >= 0) {
      throw new IllegalStateException(
          "refreshAfterWrite=%s, must be less than expireAfterWrite=%s"
              .formatted(refreshAfterWrite, expireAfterWrite));
    }
  }

  /** Returns the executor of a new cache. */
  Executor newExecutor() {
    return executor != null ? executor : new BackgroundTasks();
  }

  /** Returns the options of a new cache's entries. */
  StoreOptions<K, @NonNull V> storeOptions(Executor tasks) {
    return new StoreOptions<>(
        name,
        weigher == null ? maximumSize : maximumWeight,
        weigher,
        weakKeys,
        seed != null ? seed : SEED_SECRET ^ ThreadLocalRandom.current().nextLong(),
        policy,
        lifetimes(),
        scheduler,
        new RemovalRecorder<>(
            removalListener == null ? null : new RemovalDispatcher<>(name, removalListener, tasks),
            evictionListener == null ? null : new EvictionDispatcher<>(name, evictionListener),
            weakKeys));
  }

  /** Returns the expiration rules, or null if entries do not expire. Reads the ticker. */
  @Nullable ExpirationPolicy<K, @NonNull V> lifetimes() {
    Duration fixed = expireAfterWrite;
    if (fixed == null
        && expireAfterAccess == null
        && refreshAfterWrite == null
        && timeToLive == null
        && timeToRefresh == null) {
      return null;
    }
    TimeToLive<? super K, ? super @NonNull V> rule = jittered(fixed);
    long lifetime = rule == null ? nanos(fixed) : ExpirationPolicy.FOREVER;
    long idle = nanos(expireAfterAccess);
    Duration refresh = refreshAfterWrite;
    if (refresh == null) {
      return new ExpirationPolicy<>(ticker, rule, lifetime, idle, timeToRefresh, 0);
    }
    if (rule != null) {
      // The write time can be derived from the end only if all entries have the same time to live.
      // Otherwise each entry has to store when it becomes stale.
      return new ExpirationPolicy<>(ticker, rule, lifetime, idle, (key, value) -> refresh, 0);
    }
    // Caps the time to live so that "end minus time to live" is the write time even if entries do
    // not expire.
    long countable = Math.min(ExpirationPolicy.MAX_LIFETIME, lifetime);
    return new ExpirationPolicy<>(
        ticker, null, countable, idle, null, Durations.saturatedNanos(refresh));
  }

  /** Returns the rule for the time to live of each value, or null if it is the same for all. */
  private @Nullable TimeToLive<? super K, ? super @NonNull V> jittered(@Nullable Duration fixed) {
    if (jitter == 0 || (fixed == null && timeToLive == null)) {
      return timeToLive;
    }
    TimeToLive<? super K, ? super @NonNull V> exact =
        timeToLive == null ? (key, value) -> Objects.requireNonNull(fixed) : timeToLive;
    Jitter deviation = new Jitter(jitter, () -> ThreadLocalRandom.current().nextLong());
    return (key, value) -> {
      long nanos = Durations.saturatedNanos(exact.timeToLive(key, value));
      return nanos <= 0 ? Duration.ZERO : Duration.ofNanos(deviation.of(nanos));
    };
  }

  private static long nanos(@Nullable Duration lifetime) {
    return lifetime == null ? ExpirationPolicy.FOREVER : Durations.saturatedNanos(lifetime);
  }

  /** Makes the cache's random choices repeatable; for tests. */
  CacheBuilder<K, V> seed(long fixedSeed) {
    this.seed = fixedSeed;
    return this;
  }

  /**
   * Narrows the builder's type parameters. Safe because functions are only ever added, and one that
   * accepts a K accepts any subtype of K.
   */
  @SuppressWarnings("unchecked")
  private <K1 extends K, V1 extends V> CacheBuilder<K1, V1> narrowed() {
    return (CacheBuilder<K1, V1>) this;
  }

  private static Duration requirePositive(String option, Duration value) {
    Objects.requireNonNull(value, option);
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException(option + "=" + value + ", must be > 0");
    }
    return value;
  }

  private static long requireNotNegative(String option, long value) {
    if (value < 0) {
      throw new IllegalArgumentException(option + "=" + value + ", must be >= 0");
    }
    return value;
  }
}
