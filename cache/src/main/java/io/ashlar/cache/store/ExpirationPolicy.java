package io.ashlar.cache.store;

import io.ashlar.cache.TimeToLive;
import io.ashlar.cache.expiry.Durations;
import io.ashlar.cache.expiry.TimerWheel;
import io.ashlar.cache.store.EvictionOrder.ExpiryLayout;
import io.ashlar.cache.table.Entry;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The expiration of a cache's entries: the clock, the rules, and the timer wheel that finds expired
 * entries.
 *
 * <p>Time is counted from the cache's creation, so it is never negative and cannot overflow within
 * 292 years, whatever value the ticker begins with. An entry expires at its exact nanosecond,
 * because readers compare the time. The wheel only cleans up.
 *
 * <p>An entry expires a certain time after its last write or after its last use. If both are set,
 * the earlier expiration time applies. Only then does an entry store both ({@link Entry.Capped}),
 * since a use extends its lifetime up to the expire-after-write time.
 *
 * <p>{@link #now}, {@link #hasExpired} and {@link #renew} may be called by any thread; everything
 * else is called with the cache's lock held.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class ExpirationPolicy<K, V> {
  /** A use extends a lifetime only if the gain exceeds the idle time divided by this number. */
  private static final int MIN_EXTENSION_DIVISOR = 1024;

  /** The duration of a value that does not expire. */
  public static final long FOREVER = Long.MAX_VALUE;

  /** 146 years in nanoseconds. */
  public static final long MAX_LIFETIME = 1L << 62;

  private final LongSupplier ticker;
  private final long origin;
  private final @Nullable TimeToLive<? super K, ? super V> rule;
  private final long idleNanos;

  /** Null if staleness is derived from the value's age, or if values never become stale. */
  private final @Nullable TimeToLive<? super K, ? super V> refreshRule;

  /** The age at which values become stale if it is the same for all; 0 means never. */
  private final long refreshNanos;

  /** The lifetime of every value for which no rule applies. */
  private final Lifetime common;

  private final ExpiryLayout layout;
  private final TimerWheel<Entry<K, V>> wheel = new TimerWheel<>();

  /**
   * Creates the expiration rules of a cache.
   *
   * @param rule determines how long a value lives after its write, or null if all have the same
   *     time to live
   * @param lifetimeNanos the common time to live, if there is no such rule
   * @param idleNanos the longest time between uses
   * @param refreshRule determines how long after its write each value becomes stale, or null
   * @param refreshNanos the age at which values become stale, if all have the same time to live and
   *     there is no such rule; 0 means never
   */
  public ExpirationPolicy(
      LongSupplier ticker,
      @Nullable TimeToLive<? super K, ? super V> rule,
      long lifetimeNanos,
      long idleNanos,
      @Nullable TimeToLive<? super K, ? super V> refreshRule,
      long refreshNanos) {
    this.ticker = ticker;
    this.rule = rule;
    this.idleNanos = idleNanos;
    this.refreshRule = refreshRule;
    this.refreshNanos = refreshNanos;
    common = Lifetime.fixed(lifetimeNanos);
    boolean expiresAfterWrite = rule != null || lifetimeNanos != FOREVER;
    boolean needsBothTimes = expiresAfterWrite && idleNanos != FOREVER;
    layout =
        refreshRule != null
            ? ExpiryLayout.TWO_AND_REFRESH
            : needsBothTimes ? ExpiryLayout.TWO : ExpiryLayout.ONE;
    origin = ticker.getAsLong();
  }

  /** Returns the number of expiration times that an entry stores. */
  ExpiryLayout layout() {
    return layout;
  }

  /** Returns the nanoseconds since the cache was created. */
  long now() {
    return at(ticker.getAsLong());
  }

  /** Converts a time that was read from the ticker earlier. */
  long at(long tickerNanos) {
    return Math.max(0, tickerNanos - origin);
  }

  /** Returns how long a value may live. Runs user functions, so it is called without the lock. */
  Lifetime lifetime(K key, V value) {
    if (rule == null && refreshRule == null) {
      return common;
    }
    long now = now();
    long nanosToLive = nanos(rule, key, value, common.nanosToLive());
    return new Lifetime(
        nanosToLive, nanos(refreshRule, key, value, FOREVER), now, /* isOwn= */ false);
  }

  /** Returns the lifetime of a value whose write has chosen its time to live. */
  Lifetime lifetime(K key, V value, Duration timeToLive) {
    long now = now();
    return new Lifetime(
        Durations.saturatedNanos(timeToLive),
        nanos(refreshRule, key, value, FOREVER),
        now,
        /* isOwn= */ true);
  }

  /** Returns the lifetime of an updated value, changed so that it ends with the entry's own one. */
  Lifetime restOfOwnLifetime(Entry<K, V> entry, Lifetime usual, long now) {
    long start = usual.start(now);
    long nanosLeft = Math.max(0, writeExpiry(entry) - start);
    return new Lifetime(nanosLeft, usual.nanosToRefresh(), start, /* isOwn= */ true);
  }

  /**
   * Returns whether values can differ in their time to live. They cannot if their age is derived
   * from their end, or if a use would extend the only time that they store.
   */
  boolean acceptsOwnLifetimes() {
    return refreshNanos == 0 && (idleNanos == FOREVER || layout != ExpiryLayout.ONE);
  }

  private static <K, V> long nanos(
      @Nullable TimeToLive<? super K, ? super V> rule, K key, V value, long otherwise) {
    return rule == null
        ? otherwise
        : Math.max(0, Durations.saturatedNanos(rule.timeToLive(key, value)));
  }

  static long expiry(long now, long nanosToLive) {
    return nanosToLive > Long.MAX_VALUE - now ? Long.MAX_VALUE : now + nanosToLive;
  }

  /** Sets the expiration times of an entry when it is written. */
  public void setExpiration(Entry<K, V> entry, long now, Lifetime lifetime) {
    long latest = expiry(lifetime.start(now), lifetime.nanosToLive());
    entry.capAt(latest);
    if (refreshRule != null) {
      entry.refreshAt(expiry(lifetime.start(now), lifetime.nanosToRefresh()));
    }
    entry.expireAt(earliestExpiry(now, latest), lifetime.isOwn());
  }

  /**
   * Returns whether a write would make an entry expire sooner. It then needs a new place in the
   * wheel. The cap must not decrease either, since a thread that has already read it may be about
   * to extend the entry's lifetime.
   */
  public boolean wouldEndSooner(Entry<K, V> entry, long now, Lifetime lifetime) {
    long latest = expiry(lifetime.start(now), lifetime.nanosToLive());
    return earliestExpiry(now, latest) < entry.expiresAt()
        || (layout != ExpiryLayout.ONE && latest < entry.latestEnd());
  }

  private long earliestExpiry(long now, long latest) {
    return Math.min(latest, expiry(now, idleNanos));
  }

  boolean hasExpired(Entry<K, V> entry, long now) {
    return entry.expiresAt() <= now;
  }

  /** Returns whether a value is stale and should be refreshed. */
  boolean isStale(Entry<K, V> entry, long now) {
    return refreshRule == null
        ? refreshNanos > 0 && nanosSinceWrite(entry, now) >= refreshNanos
        : entry.refreshAt() <= now;
  }

  private long nanosSinceWrite(Entry<K, V> entry, long now) {
    return now - (writeExpiry(entry) - common.nanosToLive());
  }

  /**
   * Returns the expire-after-write time. Without expire-after-access, this is the entry's only
   * expiration time.
   */
  private long writeExpiry(Entry<K, V> entry) {
    return idleNanos == FOREVER ? entry.expiresAt() : entry.latestEnd();
  }

  /** Extends the lifetime of an entry that is used. */
  public void renew(Entry<K, V> entry, long now) {
    if (idleNanos != FOREVER) {
      long seen = entry.expiresAt();
      long expiresAt = earliestExpiry(now, entry.latestEnd());
      if (expiresAt - seen > idleNanos / MIN_EXTENSION_DIVISOR) {
        // A thread that read the clock before a put must not shorten the lifetime that the put has
        // set.
        entry.prolong(seen, expiresAt);
      }
    }
  }

  void add(Entry<K, V> entry) {
    wheel.add(entry);
  }

  /** Records that an entry was removed that {@link #poll} did not return. */
  void removed() {
    wheel.removed();
  }

  void clear() {
    wheel.clear();
  }

  /**
   * Removes and returns an entry that expired about a millisecond ago or earlier. Returns null if
   * none is found after examining {@code scanLimit} entries.
   */
  @Nullable Entry<K, V> poll(long now, int scanLimit) {
    return wheel.poll(now, scanLimit);
  }

  /** Removes and returns an entry that has expired, to the nanosecond; null if there is none. */
  @Nullable Entry<K, V> pollExactly(long now) {
    return wheel.pollExactly(now);
  }

  /** Returns a time before which {@link #poll} finds nothing. */
  long firstDue() {
    return wheel.firstDue();
  }

  /** Checks that the wheel holds the given number of entries; for tests. */
  void verify(long entries) {
    if (wheel.size() != entries) {
      throw new IllegalStateException("timed=" + wheel.size() + " of " + entries);
    }
  }
}
