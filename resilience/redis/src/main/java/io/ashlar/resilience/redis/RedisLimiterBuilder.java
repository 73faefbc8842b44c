package io.ashlar.resilience.redis;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.call.Arguments;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link RedisLimiter}. It needs either {@link #degraded} or {@link
 * #rejectWhileUnavailable}. Not thread-safe.
 */
public final class RedisLimiterBuilder {
  private final RedisScriptingAsyncCommands<String, String> redis;
  private final String name;
  private final Limit limit;
  private Duration maxWait = Duration.ofMillis(100);
  private @Nullable CircuitBreaker breaker;
  private @Nullable KeyedLimiter degraded;
  private boolean rejectsWhileUnavailable;

  RedisLimiterBuilder(RedisScriptingAsyncCommands<String, String> redis, String name, Limit limit) {
    this.redis = Objects.requireNonNull(redis, "redis");
    this.limit = Objects.requireNonNull(limit, "limit");
    this.name = Arguments.name(name);
  }

  /**
   * Sets how long to wait for Redis before it counts as unavailable for a request. Default: 100
   * milliseconds.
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
   * Sets the limit that this process enforces while Redis is unavailable. Pass its share, for
   * example a tenth of the limit for ten processes. It does not know what Redis has granted before.
   *
   * @param local the limit
   * @return this builder
   */
  public RedisLimiterBuilder degraded(KeyedLimiter local) {
    this.degraded = Objects.requireNonNull(local, "local");
    return this;
  }

  /**
   * Rejects all requests while Redis is unavailable, so that the limit is never exceeded.
   *
   * @return this builder
   */
  public RedisLimiterBuilder rejectWhileUnavailable() {
    this.rejectsWhileUnavailable = true;
    return this;
  }

  /**
   * Builds the limiter. Does not contact Redis.
   *
   * @return a new limiter
   * @throws IllegalArgumentException if Redis cannot enforce the limit: only token buckets that
   *     refill within 142 years and sliding logs are supported
   * @throws IllegalStateException unless exactly one of {@link #degraded} and {@link
   *     #rejectWhileUnavailable} was called
   */
  public RedisLimiter build() {
    ScriptArguments arguments = ScriptArguments.of(limit);
    if ((degraded != null) == rejectsWhileUnavailable) {
      throw new IllegalStateException(
          "the limiter "
              + name
              + " needs one rule for the time in which Redis is unavailable: call either degraded with this process's share of the limit, or rejectWhileUnavailable");
    }
    CircuitBreaker redisBreaker =
        breaker != null
            ? breaker
            : CircuitBreaker.builder(name + " redis")
                .countWindow(10)
                .minimumCalls(5)
                .probes(1)
                .openWait(Duration.ofSeconds(1), 2, Duration.ofSeconds(10))
                .build();
    return new RedisLimiter(
        name, arguments, new Script(redis, maxWait, arguments.file()), redisBreaker, degraded);
  }
}
