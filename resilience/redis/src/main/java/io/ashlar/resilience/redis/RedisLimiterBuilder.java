package io.ashlar.resilience.redis;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.call.Arguments;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds a {@link RedisLimiter}. Not thread-safe. */
public final class RedisLimiterBuilder {
  private final RedisScriptingAsyncCommands<String, String> redis;
  private final String name;
  private final Limit limit;
  private Duration maxWait = Duration.ofMillis(100);
  private @Nullable CircuitBreaker breaker;
  private @Nullable KeyedLimiter degraded;

  RedisLimiterBuilder(RedisScriptingAsyncCommands<String, String> redis, String name, Limit limit) {
    this.redis = Objects.requireNonNull(redis, "redis");
    this.limit = Objects.requireNonNull(limit, "limit");
    this.name = Arguments.name(name);
  }

  /**
   * Sets how long to wait for Redis before the local limit decides. Default: 100 milliseconds.
   *
   * @param maxWait from 1 millisecond to 1 minute
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public RedisLimiterBuilder maxWait(Duration maxWait) {
    this.maxWait = Script.checkMaxWait(maxWait);
    return this;
  }

  /**
   * Sets the circuit breaker that decides whether Redis is available. Default: unavailable when
   * half of the last 10 requests have failed; tried again after 1 second, then less often, but at
   * least every 10 seconds.
   *
   * @param breaker a breaker that is not used anywhere else
   * @return this builder
   */
  public RedisLimiterBuilder breaker(CircuitBreaker breaker) {
    this.breaker = Objects.requireNonNull(breaker, "breaker");
    return this;
  }

  /**
   * Sets the limit that this process enforces while Redis is unavailable. Default: the same limit
   * for each process. Ten processes then allow ten times the limit in total, so configure a tenth
   * of the limit if that is too much.
   *
   * @param local the limit
   * @return this builder
   */
  public RedisLimiterBuilder degraded(KeyedLimiter local) {
    this.degraded = Objects.requireNonNull(local, "local");
    return this;
  }

  /** Returns a token bucket that enforces the limit within this process, for each key. */
  private Limit localLimit() {
    if (!limit.isSlidingLog()) {
      return limit;
    }
    // Approximate the window with a bucket. Within one window, a bucket grants its burst plus its
    // refill, so each of them gets about half of the window's permits.
    Rate rate = limit.rate();
    long half = rate.permits() / 2;
    return Limit.tokenBucket(Rate.of(Math.max(rate.permits() - half, 1), rate.period()), half + 1);
  }

  /**
   * Builds the limiter. Does not contact Redis.
   *
   * @return a new limiter
   * @throws IllegalArgumentException if Redis cannot enforce the limit: only token buckets that
   *     refill within 142 years and sliding logs are supported
   */
  public RedisLimiter build() {
    ScriptArguments arguments = ScriptArguments.of(limit);
    CircuitBreaker redisBreaker =
        breaker != null
            ? breaker
            : CircuitBreaker.builder(name + " redis")
                .countWindow(10)
                .minimumCalls(5)
                .probes(1)
                .openWait(Duration.ofSeconds(1), 2, Duration.ofSeconds(10))
                .build();
    KeyedLimiter local =
        degraded != null ? degraded : KeyedLimiter.builder(localLimit()).name(name).build();
    return new RedisLimiter(
        name, arguments, new Script(redis, maxWait, arguments.file()), redisBreaker, local);
  }
}
