package io.ashlar.spring.guard;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of one guard, below {@code ashlar.guards.NAME}. The parts apply in this order.
 *
 * @param breaker Circuit breaker. It counts a call once, after its last attempt.
 * @param deadline Time for the call with all its retries. Remote calls inside obey it.
 * @param retry Retries of failed calls.
 * @param rateLimit Rate limit.
 * @param timeLimit Time for one attempt, after which its thread is interrupted.
 * @param bulkhead Limit on concurrent calls.
 * @param ignoreExceptions Exceptions that are neither retried nor counted by the breaker, including
 *     their subclasses.
 * @param retryOn The only exceptions that are retried. Default: all but timeouts and the caller's
 *     mistakes.
 * @param recordOn The only exceptions that count against the circuit, apart from timeouts. Default:
 *     all but the caller's mistakes.
 */
record GuardProperties(
    @Nullable BreakerSettings breaker,
    @Nullable Duration deadline,
    @Nullable RetrySettings retry,
    @Nullable RateLimitSettings rateLimit,
    @Nullable Duration timeLimit,
    @Nullable BulkheadSettings bulkhead,
    @DefaultValue List<Class<?>> ignoreExceptions,
    @DefaultValue List<Class<?>> retryOn,
    @DefaultValue List<Class<?>> recordOn) {
  /**
   * The properties of a retry.
   *
   * @param enabled Whether calls are retried. Any other property of the retry enables it, too.
   * @param maxAttempts Number of attempts, including the first one. Default: 3.
   * @param initialBackoff Upper bound of the first wait, which is random. It doubles each time.
   * @param maxBackoff Upper bound of all waits.
   * @param budget Whether retries are limited to a share of the successful calls, which prevents
   *     retry storms.
   */
  record RetrySettings(
      @DefaultValue("true") boolean enabled,
      @Nullable Integer maxAttempts,
      @DefaultValue("100ms") Duration initialBackoff,
      @DefaultValue("5s") Duration maxBackoff,
      @DefaultValue("true") boolean budget) {}

  /**
   * The properties of a circuit breaker.
   *
   * @param enabled Whether there is a breaker. Any other property of the breaker enables it, too.
   * @param window Number of recent calls from which the failure rate is computed. Default: 100.
   * @param minimumCalls Number of calls before the circuit can open.
   * @param failureRate Share of failed calls that opens the circuit, up to 1. Default: 0.5.
   * @param slowCallDuration Time after which a call is slow. Default: no call is.
   * @param slowCallRate Share of slow calls that opens the circuit, up to 1.
   * @param openWait Time until an open circuit is probed. It doubles while probes fail, up to ten
   *     times as long.
   * @param probes Number of calls that a half-open circuit allows. Default: 10.
   */
  record BreakerSettings(
      @DefaultValue("true") boolean enabled,
      @Nullable Integer window,
      @Nullable Integer minimumCalls,
      @Nullable Double failureRate,
      @Nullable Duration slowCallDuration,
      @Nullable Double slowCallRate,
      @DefaultValue("30s") Duration openWait,
      @Nullable Integer probes) {}

  /**
   * The properties of a token bucket.
   *
   * @param permits Number of calls in each period.
   * @param period Length of the period.
   * @param burst Number of calls that are allowed at once. Default: the permits of one period.
   * @param maxWait Time that a caller waits for a permit. Default: none.
   * @param perKey Whether each key of the annotation has a bucket of its own.
   */
  record RateLimitSettings(
      long permits,
      @DefaultValue("1s") Duration period,
      @Nullable Long burst,
      @Nullable Duration maxWait,
      boolean perKey) {}

  /**
   * The properties of a bulkhead.
   *
   * @param maxCalls Maximum number of concurrent calls.
   * @param maxWait Time that a caller waits for a permit. Default: none.
   */
  record BulkheadSettings(int maxCalls, @Nullable Duration maxWait) {}

  /** All guards by name. A map, because the names follow the prefix directly. */
  @ConfigurationProperties(prefix = "ashlar.guards", ignoreUnknownFields = false)
  static final class ByName extends LinkedHashMap<String, GuardProperties> {
    private static final long serialVersionUID = 1L;
  }
}
