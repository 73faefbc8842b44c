package io.ashlar.spring.guard;

import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitBreakerBuilder;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadBuilder;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.limiter.RateLimiterBuilder;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.pipeline.PipelineBuilder;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBuilder;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.spring.config.Section;
import io.ashlar.spring.guard.GuardProperties.BreakerSettings;
import io.ashlar.spring.guard.GuardProperties.BulkheadSettings;
import io.ashlar.spring.guard.GuardProperties.RateLimitSettings;
import io.ashlar.spring.guard.GuardProperties.RetrySettings;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parts of one guard, built from its properties. */
final class NamedGuard {
  // The open wait doubles while probes keep failing, up to ten times its configured value.
  private static final int OPEN_WAIT_GROWTH = 2;
  private static final int MAX_OPEN_WAIT_MULTIPLE = 10;

  private static final double DEFAULT_SLOW_CALL_RATE = 0.5;

  final Section section;
  private final String name;
  final FailureRules rules;

  // The numbers of calls that the breaker has classified as successful and as failed.
  final LongAdder successes = new LongAdder();
  final LongAdder failures = new LongAdder();

  final @Nullable Retry retry;
  final @Nullable CircuitBreaker breaker;
  final @Nullable RateLimiter rateLimiter;
  final @Nullable KeyedLimiter keyedLimiter;
  final @Nullable TimeLimiter timeLimiter;
  final @Nullable Bulkhead bulkhead;

  /** All parts except a rate limit per key, which goes around them. */
  final Guard pipeline;

  final Guard withoutRetry;

  /** Whether a call may wait for a permit. An asynchronous call then starts in another thread. */
  final boolean mayWait;

  NamedGuard(String name, GuardProperties properties) {
    this.name = name;
    section = new Section("ashlar.guards." + name);
    rules = new FailureRules(properties, section);
    retry = retry(properties.retry(), section.child("retry"));
    breaker = breaker(properties.breaker(), section.child("breaker"));
    RateLimitSettings rate = properties.rateLimit();
    rateLimiter =
        rate == null || rate.perKey() ? null : rateLimiter(rate, section.child("rate-limit"));
    keyedLimiter =
        rate == null || !rate.perKey() ? null : keyedLimiter(rate, section.child("rate-limit"));
    timeLimiter = timeLimiter(properties.timeLimit());
    bulkhead = bulkhead(properties.bulkhead(), section.child("bulkhead"));
    pipeline = pipeline(properties.deadline(), retry);
    withoutRetry = pipeline(properties.deadline(), null);
    BulkheadSettings bulkheadSettings = properties.bulkhead();
    mayWait =
        (rate != null && allowsWaiting(rate.maxWait()))
            || (bulkheadSettings != null && allowsWaiting(bulkheadSettings.maxWait()));
  }

  private static boolean allowsWaiting(@Nullable Duration maxWait) {
    return maxWait != null && !maxWait.isZero();
  }

  /**
   * Assembles the pipeline. The breaker is outside of the retry, so that it records whole calls.
   * Otherwise the failed attempts on one dead server would open the circuit for the whole service.
   * The breaker is also outside of the deadline, because an expired deadline counts as a timeout
   * only when seen from outside.
   */
  private Guard pipeline(@Nullable Duration deadline, @Nullable Retry withRetry) {
    PipelineBuilder attempts = Pipeline.builder();
    section.set("deadline", deadline, attempts::deadline);
    section.set("retry", withRetry, attempts::retry);
    section.set("rate-limit", rateLimiter, attempts::rateLimiter);
    section.set("time-limit", timeLimiter, attempts::timeLimiter);
    section.<Bulkhead>set("bulkhead", bulkhead, attempts::bulkhead);
    if (Stream.of(deadline, withRetry, rateLimiter, timeLimiter, bulkhead)
        .allMatch(Objects::isNull)) {
      return breaker == null ? Guard.none() : Pipeline.builder().breaker(breaker).build();
    }
    return breaker == null ? attempts.build() : breaker.around(attempts.build());
  }

  private @Nullable Retry retry(@Nullable RetrySettings settings, Section subsection) {
    if (settings == null || !settings.enabled()) {
      return null;
    }
    RetryBuilder builder =
        Retry.builder(name)
            .retryIf(rules::retries)
            .retryAfter(e -> e instanceof RetryHint hint ? hint.retryAfter() : null);
    subsection.set("max-attempts", settings.maxAttempts(), builder::maxAttempts);
    subsection.set(
        "initial-backoff",
        settings.initialBackoff(),
        first ->
            builder.backoff(
                first.isZero()
                    ? Backoff.none()
                    : Backoff.fullJitter(first, settings.maxBackoff())));
    return (settings.budget() ? builder : builder.withoutBudget()).build();
  }

  private @Nullable CircuitBreaker breaker(@Nullable BreakerSettings settings, Section subsection) {
    if (settings == null || !settings.enabled()) {
      return null;
    }
    if (settings.slowCallRate() != null && settings.slowCallDuration() == null) {
      throw subsection.invalid(
          "slow-call-rate", settings.slowCallRate(), "needs slow-call-duration");
    }
    CircuitBreakerBuilder builder =
        CircuitBreaker.builder(name)
            .ignoreIf(rules::ignores)
            .failureIf(e -> countOutcome(rules.records(e)))
            .failureIfResult(result -> countOutcome(false));
    subsection.set("window", settings.window(), builder::countWindow);
    subsection.set("minimum-calls", settings.minimumCalls(), builder::minimumCalls);
    subsection.set("failure-rate", settings.failureRate(), builder::failureRate);
    subsection.set(
        "slow-call-duration",
        settings.slowCallDuration(),
        slow -> {
          builder.slowCallRate(DEFAULT_SLOW_CALL_RATE, slow);
          subsection.set(
              "slow-call-rate",
              settings.slowCallRate(),
              share -> builder.slowCallRate(share, slow));
        });
    subsection.set(
        "open-wait",
        settings.openWait(),
        wait ->
            builder.openWait(wait, OPEN_WAIT_GROWTH, wait.multipliedBy(MAX_OPEN_WAIT_MULTIPLE)));
    subsection.set("probes", settings.probes(), builder::probes);
    return subsection.build(builder::build);
  }

  /** Counts a call for the metrics, and returns the argument. */
  private boolean countOutcome(boolean isFailure) {
    (isFailure ? failures : successes).increment();
    return isFailure;
  }

  private static Limit limit(RateLimitSettings settings, Section subsection) {
    if (settings.permits() < 1) {
      throw subsection.invalid("permits", settings.permits(), "must be at least 1");
    }
    Rate rate =
        subsection.child("period").build(() -> Rate.of(settings.permits(), settings.period()));
    long burst = Objects.requireNonNullElse(settings.burst(), settings.permits());
    return subsection.child("burst").build(() -> Limit.tokenBucket(rate, burst));
  }

  private RateLimiter rateLimiter(RateLimitSettings settings, Section subsection) {
    RateLimiterBuilder builder = RateLimiter.builder(limit(settings, subsection)).name(name);
    subsection.set("max-wait", settings.maxWait(), builder::maxWait);
    return subsection.build(builder::build);
  }

  private KeyedLimiter keyedLimiter(RateLimitSettings settings, Section subsection) {
    if (settings.maxWait() != null) {
      throw subsection.invalid(
          "max-wait", settings.maxWait(), "not possible together with per-key");
    }
    Limit limit = limit(settings, subsection);
    return subsection.build(() -> KeyedLimiter.builder(limit).name(name).build());
  }

  private @Nullable TimeLimiter timeLimiter(@Nullable Duration limit) {
    return limit == null
        ? null
        : section
            .child("time-limit")
            .build(() -> TimeLimiter.builder(limit).name(name).inCallerThread().build());
  }

  private @Nullable Bulkhead bulkhead(@Nullable BulkheadSettings settings, Section subsection) {
    if (settings == null) {
      return null;
    }
    BulkheadBuilder builder =
        subsection.child("max-calls").build(() -> Bulkhead.builder(settings.maxCalls()));
    subsection.set("max-wait", settings.maxWait(), builder::maxWait);
    return subsection.build(builder.name(name)::build);
  }
}
