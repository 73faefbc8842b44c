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
  private static final int MAX_OPEN_WAITS = 10;

  final Section section;
  private final String name;
  final FailureRules rules;

  // The calls that the breaker has judged.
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
    BulkheadSettings calls = properties.bulkhead();
    mayWait =
        (rate != null && isWait(rate.maxWait())) || (calls != null && isWait(calls.maxWait()));
  }

  private static boolean isWait(@Nullable Duration maxWait) {
    return maxWait != null && !maxWait.isZero();
  }

  /**
   * The breaker is outside of the retry, so that it judges whole calls. Otherwise the attempts that
   * one dead server of a balanced service fails would open the circuit of the whole service. It is
   * outside of the deadline too, because only there is its expiry a timeout.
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

  private @Nullable Retry retry(@Nullable RetrySettings settings, Section at) {
    if (settings == null || !settings.enabled()) {
      return null;
    }
    RetryBuilder builder =
        Retry.builder(name)
            .retryIf(rules::retries)
            .retryAfter(e -> e instanceof RetryHint hint ? hint.retryAfter() : null);
    at.set("max-attempts", settings.maxAttempts(), builder::maxAttempts);
    at.set(
        "initial-backoff",
        settings.initialBackoff(),
        first ->
            builder.backoff(
                first.isZero()
                    ? Backoff.none()
                    : Backoff.fullJitter(first, settings.maxBackoff())));
    return (settings.budget() ? builder : builder.withoutBudget()).build();
  }

  private @Nullable CircuitBreaker breaker(@Nullable BreakerSettings settings, Section at) {
    if (settings == null || !settings.enabled()) {
      return null;
    }
    if (settings.slowCallRate() != null && settings.slowCallDuration() == null) {
      throw at.invalid("slow-call-rate", settings.slowCallRate(), "needs slow-call-duration");
    }
    CircuitBreakerBuilder builder =
        CircuitBreaker.builder(name)
            .ignoreIf(rules::ignores)
            .failureIf(e -> count(rules.records(e)))
            .failureIfResult(result -> count(false));
    at.set("window", settings.window(), builder::countWindow);
    at.set("minimum-calls", settings.minimumCalls(), builder::minimumCalls);
    at.set("failure-rate", settings.failureRate(), builder::failureRate);
    at.set(
        "slow-call-duration",
        settings.slowCallDuration(),
        slow -> {
          builder.slowCallRate(0.5, slow);
          at.set(
              "slow-call-rate",
              settings.slowCallRate(),
              share -> builder.slowCallRate(share, slow));
        });
    at.set(
        "open-wait",
        settings.openWait(),
        wait -> builder.openWait(wait, 2, wait.multipliedBy(MAX_OPEN_WAITS)));
    at.set("probes", settings.probes(), builder::probes);
    return at.build(builder::build);
  }

  private boolean count(boolean isFailure) {
    (isFailure ? failures : successes).increment();
    return isFailure;
  }

  private static Limit limit(RateLimitSettings settings, Section at) {
    if (settings.permits() < 1) {
      throw at.invalid("permits", settings.permits(), "must be at least 1");
    }
    Rate rate = at.child("period").build(() -> Rate.of(settings.permits(), settings.period()));
    long burst = Objects.requireNonNullElse(settings.burst(), settings.permits());
    return at.child("burst").build(() -> Limit.tokenBucket(rate, burst));
  }

  private RateLimiter rateLimiter(RateLimitSettings settings, Section at) {
    RateLimiterBuilder builder = RateLimiter.builder(limit(settings, at)).name(name);
    at.set("max-wait", settings.maxWait(), builder::maxWait);
    return at.build(builder::build);
  }

  private KeyedLimiter keyedLimiter(RateLimitSettings settings, Section at) {
    if (settings.maxWait() != null) {
      throw at.invalid("max-wait", settings.maxWait(), "not possible together with per-key");
    }
    Limit limit = limit(settings, at);
    return at.build(() -> KeyedLimiter.builder(limit).name(name).build());
  }

  private @Nullable TimeLimiter timeLimiter(@Nullable Duration limit) {
    return limit == null
        ? null
        : section
            .child("time-limit")
            .build(() -> TimeLimiter.builder(limit).name(name).inCallerThread().build());
  }

  private @Nullable Bulkhead bulkhead(@Nullable BulkheadSettings settings, Section at) {
    if (settings == null) {
      return null;
    }
    BulkheadBuilder builder =
        at.child("max-calls").build(() -> Bulkhead.builder(settings.maxCalls()));
    at.set("max-wait", settings.maxWait(), builder::maxWait);
    return at.build(builder.name(name)::build);
  }
}
