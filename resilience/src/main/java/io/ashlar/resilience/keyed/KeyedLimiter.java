package io.ashlar.resilience.keyed;

import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.PermitGuard;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A token bucket for each of millions of keys, such as users, addresses or tenants, in a fixed
 * amount of memory.
 *
 * <pre>{@code
 * KeyedLimiter limiter =
 *     KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(10), 10)).capacity(1_000_000).build();
 * if (limiter.tryAcquire(address)) {
 *   serve();
 * }
 * }</pre>
 *
 * <p>A key gets at most {@code burst + rate * W} permits in any interval of length W. It needs
 * space only while its bucket is not full, so choose a capacity of at least the new keys per second
 * times the refill time.
 *
 * <p><b>If a flood of new keys clearly exceeds the capacity</b>, each new key displaces a key that
 * has used the fewest permits, and those permits are forgiven. New users are still served, and a
 * key stays limited as long as it has used more permits than the keys of the flood. {@link
 * KeyedLimiterBuilder#strict} makes the opposite choice. Which keys compete for space depends on a
 * secret seed.
 *
 * <p>The interval between two permits is rounded up by less than 1 in 16,000, or to a nanosecond if
 * that is more. With a burst above eight million, the rate can be lower than configured by a
 * fraction of up to {@code burst / 137,000,000,000}. {@code KeyedTable} explains how it works.
 *
 * <p>Thread-safe. A known key costs one compare-and-set; a new one takes a lock that seven keys
 * share. Only {@link #topConsumers} and {@link #forKey(CharSequence)} allocate memory.
 */
public final class KeyedLimiter {
  /**
   * The numbers of a limit.
   *
   * @param ticks the unit of time, and the price of a permit
   * @param tolerance the ticks of debt that a key may have
   */
  private record LimitInTicks(Limit limit, long burst, TickScale ticks, long tolerance) {
    static LimitInTicks of(Limit limit, long burst, TickScale ticks) {
      return new LimitInTicks(limit, burst, ticks, burst * ticks.perPermit());
    }
  }

  private final String name;
  private final LongSupplier ticker;
  private final long origin;
  private final LongAdder rejected = new LongAdder();

  /** One change at a time. */
  private final ReentrantLock changing = new ReentrantLock();

  /** Written by {@link #setLimit}; read once by each call, so that it is consistent. */
  private volatile LimitInTicks terms;

  private final SipHash hash;
  private final KeyedTable table;
  private final @Nullable RateLimiter parent;

  KeyedLimiter(
      String name,
      Limit limit,
      int sets,
      SipHash hash,
      LongSupplier ticker,
      @Nullable RateLimiter parent,
      boolean strict) {
    this.parent = parent;
    this.name = name;
    this.ticker = ticker;
    this.hash = hash;
    long burst = limit.burstFor("keyed limiter " + name);
    this.terms = LimitInTicks.of(limit, burst, TickScale.of(limit.rate(), burst));
    this.origin = ticker.getAsLong();
    this.table = new KeyedTable(sets, terms.tolerance, 0, !strict);
  }

  /**
   * {@return a builder} By default, there is space for 100,000 keys.
   *
   * @param limit a {@link Limit#tokenBucket} for each key
   */
  public static KeyedLimiterBuilder builder(Limit limit) {
    return new KeyedLimiterBuilder(Objects.requireNonNull(limit, "limit"));
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /**
   * Returns the time on this limiter's ticker.
   *
   * @return nanoseconds from any origin
   */
  public long now() {
    return ticker.getAsLong();
  }

  /**
   * Acquires a permit for a key if it is free.
   *
   * @param key the key
   * @return whether it was taken
   */
  public boolean tryAcquire(long key) {
    return request(key, 1, ticker.getAsLong()) == 0;
  }

  /**
   * Acquires a permit for a key if it is free.
   *
   * @param key the key; keys are compared by their characters
   * @return whether it was taken
   */
  public boolean tryAcquire(CharSequence key) {
    return request(key, 1, ticker.getAsLong()) == 0;
  }

  /**
   * Acquires a permit for a key or throws.
   *
   * @param key the key; keys are compared by their characters
   * @throws RateLimitedException if it is not free
   */
  public void acquire(CharSequence key) {
    long wait = request(key, 1, ticker.getAsLong());
    if (wait != 0) {
      throw new RateLimitedException(name, 1, wait);
    }
  }

  /**
   * Acquires permits for a key if they are available at the given time.
   *
   * @param key the key
   * @param permits at least 1
   * @param nowNanos the time on this limiter's ticker
   * @return 0 if they were taken; otherwise the nanoseconds until they are free if no other caller
   *     takes them, or {@link RateLimiter#NEVER}
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  public long request(long key, long permits, long nowNanos) {
    return charge(hash.hash(key), permits, nowNanos);
  }

  /**
   * Acquires permits for a key if they are available at the given time.
   *
   * @param key the key; keys are compared by their characters
   * @param permits at least 1
   * @param nowNanos the time on this limiter's ticker
   * @return 0 if they were taken; otherwise the nanoseconds until they are free if no other caller
   *     takes them, or {@link RateLimiter#NEVER}
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  public long request(CharSequence key, long permits, long nowNanos) {
    return charge(hash.hash(key), permits, nowNanos);
  }

  /** Does the same as {@link #request(long, long, long)}, for the hash of a key. */
  long charge(long hashed, long permits, long nowNanos) {
    if (permits < 1) {
      throw new IllegalArgumentException("permits=" + permits + ", must be >= 1");
    }
    LimitInTicks now = terms;
    long wait = permits > now.burst ? RateLimiter.NEVER : charge(hashed, permits, nowNanos, now);
    if (wait != 0) {
      rejected.increment();
    }
    return wait;
  }

  private long charge(long hashed, long permits, long nowNanos, LimitInTicks terms) {
    TickScale ticks = terms.ticks;
    long now = ticks.at(nowNanos - origin);
    long cost = permits * ticks.perPermit();
    RateLimiter above = parent;
    if (above == null) {
      return ticks.toNanos(table.request(hashed, cost, terms.tolerance, now));
    }
    long wait = ticks.toNanos(table.estimate(hashed, cost, terms.tolerance, now));
    wait = Math.max(wait, above.estimate(permits, nowNanos));
    if (wait == 0) {
      wait = above.request(permits, nowNanos);
    }
    if (wait != 0) {
      return wait;
    }
    wait = ticks.toNanos(table.request(hashed, cost, terms.tolerance, now));
    if (wait != 0) {
      above.refund(permits); // another caller of this key was faster
    }
    return wait;
  }

  /**
   * Refunds unused permits to a key's bucket, and to the parent limiter if there is one. Permits
   * taken from a bucket that new keys share (see {@link #overflowRequests}) are not refunded.
   *
   * @param key the key
   * @param permits at least 1
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  public void refund(long key, long permits) {
    giveBack(hash.hash(key), permits);
  }

  /**
   * Refunds unused permits to a key's bucket, see {@link #refund(long, long)}.
   *
   * @param key the key; keys are compared by their characters
   * @param permits at least 1
   * @throws IllegalArgumentException if the number of permits is below 1
   */
  public void refund(CharSequence key, long permits) {
    giveBack(hash.hash(key), permits);
  }

  private void giveBack(long hashed, long permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("permits=" + permits + ", must be >= 1");
    }
    LimitInTicks now = terms;
    long cost = Math.min(permits, now.burst) * now.ticks.perPermit();
    table.refund(hashed, cost, now.ticks.at(ticker.getAsLong() - origin));
    if (parent != null) {
      parent.refund(permits);
    }
  }

  /**
   * Changes the limit of all keys at run time. Each key keeps the time at which its bucket will be
   * full again, unless the new limit refills an empty bucket sooner. In that case, this method
   * scans the whole table and shortens those times, so that a raised limit helps immediately.
   *
   * @param limit a {@link Limit#tokenBucket}; at most about 256 times as fast as the first one
   * @throws IllegalArgumentException if the limit exceeds the supported range or precision; in that
   *     case, nothing changes
   */
  public void setLimit(Limit limit) {
    long burst = limit.burstFor("keyed limiter " + name);
    changing.lock();
    try {
      LimitInTicks changed =
          LimitInTicks.of(limit, burst, terms.ticks.changedTo(limit.rate(), burst));
      table.expect(changed.tolerance);
      boolean refillsSooner = changed.tolerance < terms.tolerance;
      terms = changed;
      if (refillsSooner) {
        table.capDebts(changed.tolerance, () -> changed.ticks.at(ticker.getAsLong() - origin));
      }
    } finally {
      changing.unlock();
    }
  }

  /** {@return the number of rejected requests since the limiter was built} */
  public long rejected() {
    return rejected.sum();
  }

  /**
   * {@return the total number of requests for new keys that found no free slot in the table} If
   * this number grows, there are more busy keys than the limiter was built for.
   */
  public long overflowRequests() {
    return table.crowded();
  }

  /**
   * Returns the keys that have consumed the most permits, by their {@linkplain #fingerprint
   * fingerprints}. Reads the whole table.
   *
   * @param most the number of keys, at least 1
   * @return keys whose buckets are not full, the emptiest first
   * @throws IllegalArgumentException if the number is below 1
   */
  public List<KeyUsage> topConsumers(int most) {
    if (most < 1) {
      throw new IllegalArgumentException("most=" + most + ", must be >= 1");
    }
    Comparator<KeyUsage> byDebt = Comparator.comparingDouble(KeyUsage::permits);
    PriorityQueue<KeyUsage> deepest = new PriorityQueue<>(byDebt);
    TickScale ticks = terms.ticks;
    table.forEachDebt(
        ticks.at(ticker.getAsLong() - origin),
        (fingerprint, debt) -> {
          deepest.add(new KeyUsage(fingerprint, (double) debt / ticks.perPermit()));
          if (deepest.size() > most) {
            deepest.remove();
          }
        });
    List<KeyUsage> debtors = new ArrayList<>(deepest);
    debtors.sort(Collections.reverseOrder(byDebt));
    return List.copyOf(debtors);
  }

  /**
   * Returns the fingerprint of a key, to find it among the {@link #topConsumers}.
   *
   * @param key the key
   * @return a number that few keys share and that differs between limiters
   */
  public long fingerprint(long key) {
    return table.fingerprint(hash.hash(key));
  }

  /**
   * Returns the fingerprint of a key, to find it among the {@link #topConsumers}.
   *
   * @param key the key
   * @return a number that few keys share and that differs between limiters
   */
  public long fingerprint(CharSequence key) {
    return table.fingerprint(hash.hash(key));
  }

  /**
   * {@return the guard for a key} It rejects calls with a {@link RateLimitedException}.
   *
   * @param key the key; keys are compared by their characters
   */
  public Guard forKey(CharSequence key) {
    return forHash(hash.hash(key), key.toString());
  }

  /**
   * {@return the guard for a key} It rejects calls with a {@link RateLimitedException}.
   *
   * @param key the key
   */
  public Guard forKey(long key) {
    return forHash(hash.hash(key), Long.toString(key));
  }

  private Guard forHash(long hashed, String key) {
    return new PermitGuard() {
      @Override
      protected void acquire() {
        long wait = charge(hashed, 1, now());
        if (wait != 0) {
          throw new RateLimitedException(name, 1, wait);
        }
      }

      @Override
      public String toString() {
        return KeyedLimiter.this + ".forKey(" + key + ")";
      }
    };
  }

  /** For tests. */
  KeyedTable table() {
    return table;
  }

  @Override
  public String toString() {
    LimitInTicks now = terms;
    return "KeyedLimiter[name=" + name + ", limit=" + now.limit + "]";
  }
}
