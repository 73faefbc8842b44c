package io.ashlar.resilience.limiter;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.PermitGuard;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * A token bucket for each of millions of keys, such as users, addresses or tenants, in bounded
 * memory.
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
 * <p><b>If more keys are busy than the capacity</b>, the limiter forgets the keys that have used
 * the fewest permits. New users are still served during a flood of invented keys, and a key stays
 * limited as long as it has used more permits than the keys of the flood.
 *
 * <p>Keys are stored as 64-bit hashes with a secret seed, so their length does not matter and a
 * client cannot make them collide.
 *
 * <p>Thread-safe. A request takes a lock that about a thousand keys share.
 */
public final class KeyedLimiter {

  /** With this many keys, chance does not put a stripe a quarter above its share. */
  private static final int KEYS_PER_STRIPE = 1_024;

  private final String name;
  private final LongSupplier ticker;
  private final LongAdder rejected = new LongAdder();

  /** One change at a time. */
  private final ReentrantLock changing = new ReentrantLock();

  private final SipHash hash;

  private final Stripe[] stripes;
  private final LongAdder forgotten = new LongAdder();
  private volatile Limit limit;

  KeyedLimiter(String name, Limit limit, int capacity, SipHash hash, LongSupplier ticker) {
    this.name = name;
    this.ticker = ticker;
    this.hash = hash;
    this.limit = limit;
    BucketParameters parameters = parametersOf(limit);
    this.stripes = new Stripe[Integer.highestOneBit(Math.max(capacity / KEYS_PER_STRIPE, 1))];
    Arrays.setAll(stripes, index -> new Stripe(parameters, capacity / stripes.length + 1));
  }

  private BucketParameters parametersOf(Limit tokenBucket) {
    tokenBucket.burstFor("keyed limiter \"" + name + "\"");
    return BucketParameters.of(tokenBucket);
  }

  private long charge(long hashed, long permits, long nowNanos) {
    RateLimiter.checkPermits(permits);
    long wait = stripeOf(hashed).charge(hashed, permits, nowNanos);
    if (wait != 0) {
      rejected.increment();
    }
    return wait;
  }

  private Stripe stripeOf(long hashed) {
    // The lower bits choose the slot in the stripe's map.
    return stripes[(int) (hashed >>> 32) & (stripes.length - 1)];
  }

  /** The buckets of some of the keys, by their hashes. An absent key has a full bucket. */
  private final class Stripe {
    private final ReentrantLock lock = new ReentrantLock();

    /**
     * This stripe's share of the limiter's capacity, in keys. When the stripe holds more than 1.5
     * times this number, it removes buckets until at most 1.25 times this number remain.
     */
    private final int share;

    @GuardedBy("lock")
    private final Map<Long, Bucket> buckets = new HashMap<>();

    @GuardedBy("lock")
    private BucketParameters parameters;

    Stripe(BucketParameters parameters, int share) {
      this.parameters = parameters;
      this.share = share;
    }

    long charge(long key, long permits, long nowNanos) {
      lock.lock();
      try {
        Bucket bucket = buckets.get(key);
        if (bucket == null) {
          makeRoom(nowNanos);
          bucket = new Bucket(parameters, nowNanos, /* debt= */ 0);
        }
        long wait = bucket.waitFor(permits, nowNanos);
        if (wait == 0) {
          buckets.put(key, bucket.charge(permits, nowNanos));
        }
        return wait;
      } finally {
        lock.unlock();
      }
    }

    long availablePermits(long key, long nowNanos) {
      lock.lock();
      try {
        Bucket bucket = buckets.get(key);
        return (bucket != null ? bucket : new Bucket(parameters, nowNanos, /* debt= */ 0))
            .availablePermits(nowNanos);
      } finally {
        lock.unlock();
      }
    }

    /** Removes the full buckets and, if that is not enough, the fullest of the others. */
    @GuardedBy("lock")
    private void makeRoom(long nowNanos) {
      if (buckets.size() <= share + share / 2) {
        return;
      }
      buckets.values().removeIf(bucket -> bucket.debtAt(nowNanos) == 0);
      int excess = buckets.size() - share - share / 4;
      if (excess > 0) {
        buckets.entrySet().stream()
            .sorted(Comparator.comparingLong(entry -> entry.getValue().debtAt(nowNanos)))
            .limit(excess)
            .map(Map.Entry::getKey)
            .toList()
            .forEach(buckets::remove);
        forgotten.add(excess);
      }
    }

    void setParameters(BucketParameters changed) {
      lock.lock();
      try {
        long now = ticker.getAsLong();
        buckets.replaceAll((key, bucket) -> bucket.withParameters(changed, now));
        parameters = changed;
      } finally {
        lock.unlock();
      }
    }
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

  /**
   * {@return the number of permits that a key could take now, for example for a response header}
   * This method takes no permit, and does not store the key.
   *
   * @param key the key
   */
  public long availablePermits(long key) {
    long hashed = hash.hash(key);
    return stripeOf(hashed).availablePermits(hashed, now());
  }

  /**
   * {@return the number of permits that a key could take now, for example for a response header}
   * This method takes no permit, and does not store the key.
   *
   * @param key the key; keys are compared by their characters
   */
  public long availablePermits(CharSequence key) {
    long hashed = hash.hash(key);
    return stripeOf(hashed).availablePermits(hashed, now());
  }

  /**
   * Changes the limit of all keys at run time. The permits that a key has taken stay taken, but no
   * more than the new burst. This method visits every stored key.
   *
   * @param limit a {@link Limit#tokenBucket}
   * @throws IllegalArgumentException if the limit is of another kind, or exceeds the supported
   *     range; in that case, nothing changes
   */
  public void setLimit(Limit limit) {
    BucketParameters parameters = parametersOf(limit);
    changing.lock();
    try {
      for (Stripe stripe : stripes) {
        stripe.setParameters(parameters);
      }
      this.limit = limit;
    } finally {
      changing.unlock();
    }
  }

  /** {@return the number of rejected requests since the limiter was built} */
  public long rejected() {
    return rejected.sum();
  }

  /**
   * {@return how often a key was forgotten although its bucket was not full} If this number grows,
   * more keys are busy than the limiter was built for.
   */
  public long forgottenKeys() {
    return forgotten.sum();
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

  @Override
  public String toString() {
    return "KeyedLimiter[name=" + name + ", limit=" + limit + "]";
  }
}
