package io.ashlar.resilience.limiter;

import io.ashlar.resilience.call.Arguments;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Builds a {@link KeyedLimiter}. Not thread-safe. */
public final class KeyedLimiterBuilder {
  private static final int MAX_KEYS = 1 << 24;

  private final Limit limit;
  private String name = "limiter";
  private int capacity = 100_000;
  private LongSupplier ticker = System::nanoTime;
  private RandomGenerator seeds = new SecureRandom();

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
    this.name = Arguments.name(name);
    return this;
  }

  /**
   * Sets how many keys can be busy at the same time. Default: 100,000. A key is busy while its
   * bucket is not full, so this is not the number of all keys.
   *
   * <p>Memory is allocated as keys appear, up to about 160 bytes for each key of the capacity.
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
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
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
   * Builds a limiter.
   *
   * @return a new limiter with all its permits available
   * @throws IllegalArgumentException if the limit is not a {@link Limit#tokenBucket}, or exceeds
   *     the supported range
   */
  public KeyedLimiter build() {

    SipHash hash = new SipHash(seeds.nextLong(), seeds.nextLong());
    return new KeyedLimiter(name, limit, capacity, hash, ticker);
  }
}
