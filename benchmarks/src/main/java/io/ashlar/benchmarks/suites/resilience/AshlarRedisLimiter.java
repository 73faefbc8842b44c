package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.resilience.keyed.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.redis.RedisLimiter;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Our token bucket in a Redis server on this machine, with one key and one connection for all
 * threads.
 */
public final class AshlarRedisLimiter implements Limiter {
  private static final String KEY = "hot";

  /** A fork is slow while it compiles. It must not switch to the local limit because of that. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  @Override
  public BooleanSupplier plenty() {
    return bucket(Rate.perSecond(Settings.PERMITS_PER_SECOND));
  }

  @Override
  public BooleanSupplier scarce() {
    return bucket(Rate.of(1, Duration.ofHours(1)));
  }

  /**
   * Returns a limiter that rejects permits while Redis does not respond, which ends the
   * measurement.
   */
  private static BooleanSupplier bucket(Rate rate) {
    KeyedLimiter exhausted =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.of(1, Duration.ofDays(1)), 1))
            .capacity(1)
            .build();
    exhausted.acquire(KEY);
    RedisLimiter limiter =
        RedisLimiter.builder(
                RedisClient.create(RedisServer.start().uri()).connect().async(),
                "benchmark",
                Limit.tokenBucket(rate, rate.permits()))
            .maxWait(PATIENCE)
            .degraded(exhausted)
            .build();
    return () -> limiter.tryAcquire(KEY);
  }
}
