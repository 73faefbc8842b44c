package io.ashlar.resilience.keyed;

import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.RateLimiter;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Builds a {@link KeyedLimiter}. Not thread-safe. */
public final class KeyedLimiterBuilder {
  /** The keys planned for a set, of the seven that it can hold: they are distributed at random. */
  private static final int KEYS_IN_A_SET = 4;

  private static final int MAX_SETS = 1 << 22;
  private static final int MAX_KEYS = MAX_SETS * KEYS_IN_A_SET;

  private final Limit limit;
  private String name = "limiter";
  private int capacity = 100_000;
  private LongSupplier ticker = System::nanoTime;
  private RandomGenerator seeds = new SecureRandom();
  private @Nullable RateLimiter parent;
  private boolean strict;

  KeyedLimiterBuilder(Limit limit) {
    this.limit = limit;
  }

  /**
   * Sets the name, for metrics and messages. Default: {@code "limiter"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public KeyedLimiterBuilder name(String name) {
    Objects.requireNonNull(name, "name");
    if (name.isBlank()) {
      throw new IllegalArgumentException("name=\"" + name + "\", must not be blank");
    }
    this.name = name;
    return this;
  }

  /**
   * Sets how many keys can be busy at the same time. Default: 100,000. A key is busy while its
   * bucket is not full, so this is not the number of all keys.
   *
   * <p>The table needs between 16 and 32 bytes for each of them. If all of them are busy, about two
   * in a hundred share a bucket; if half of them are, less than one in a thousand.
   *
   * @param keys from 1 to 16,777,216
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public KeyedLimiterBuilder capacity(int keys) {
    if (keys < 1 || keys > MAX_KEYS) {
      throw new IllegalArgumentException("capacity=" + keys + ", must be from 1 to " + MAX_KEYS);
    }
    capacity = keys;
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin
   * @return this builder
   */
  public KeyedLimiterBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the source of the secret seed. Default: {@link SecureRandom}.
   *
   * @param seeds used twice when the limiter is built
   * @return this builder
   */
  public KeyedLimiterBuilder seeds(RandomGenerator seeds) {
    this.seeds = Objects.requireNonNull(seeds, "seeds");
    return this;
  }

  /**
   * Sets a parent limiter. A request is granted only if both the key's bucket and the parent have
   * enough permits, and it is charged to both. For example, each user can have a limit within an
   * overall limit for the tenant. Default: no parent.
   *
   * @param parent a limiter with the same ticker
   * @return this builder
   */
  public KeyedLimiterBuilder within(RateLimiter parent) {
    this.parent = Objects.requireNonNull(parent, "parent");
    return this;
  }

  /**
   * Never lets a key exceed its limit, even if there are more busy keys than the capacity. New keys
   * that find no space then share one bucket, so a client that can invent keys can lock new users
   * out. Use it where keys are authenticated, or where rejecting a valid request is better than
   * exceeding the limit.
   *
   * @return this builder
   */
  public KeyedLimiterBuilder strict() {
    strict = true;
    return this;
  }

  /**
   * Builds a limiter.
   *
   * @return a new limiter with all its permits available
   * @throws IllegalArgumentException if the limit is not a {@link Limit#tokenBucket}, or its burst
   *     is above 274,877,906,944
   */
  public KeyedLimiter build() {
    int needed = (capacity + KEYS_IN_A_SET - 1) / KEYS_IN_A_SET;
    int sets = Integer.highestOneBit(2 * needed - 1);
    SipHash hash = new SipHash(seeds.nextLong(), seeds.nextLong());
    return new KeyedLimiter(name, limit, sets, hash, ticker, parent, strict);
  }
}
