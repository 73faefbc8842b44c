package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.adaptive.AdaptiveBulkhead;
import io.ashlar.resilience.adaptive.ConcurrencyLimit;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitBreakerBuilder;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Our guards around a call. */
public final class AshlarGuards {
  private static final int SLICES = 10;

  private AshlarGuards() {}

  private static CircuitBreakerBuilder byCount() {
    return CircuitBreaker.builder()
        .countWindow(Settings.WINDOW_CALLS)
        .minimumCalls(Settings.WINDOW_CALLS)
        .failureRate(Settings.OPENING_PERCENT / 100.0)
        .openWait(Settings.OPEN, 1, Settings.OPEN)
        .waitJitter(0);
  }

  private static CircuitBreakerBuilder byTime() {
    return byCount().timeWindow(Settings.WINDOW, SLICES);
  }

  private static Guard.Guarded guarded(CircuitBreaker breaker, Supplier<String> body) {
    return new Guard.Guarded(breaker, () -> breaker.call(body::get));
  }

  private static Retry retry() {
    return Retry.builder()
        .maxAttempts(Settings.ATTEMPTS)
        .backoff(Backoff.fixed(Settings.PAUSE))
        .build();
  }

  /** A circuit breaker with a window of calls. */
  public static final class CountBreaker implements Guard {
    @Override
    public Guarded around(Supplier<String> body) {
      return guarded(byCount().build(), body);
    }
  }

  /** A circuit breaker with a window of time. */
  public static final class TimeBreaker implements Guard {
    @Override
    public Guarded around(Supplier<String> body) {
      return guarded(byTime().build(), body);
    }
  }

  /** The same with a rule for slow calls. */
  public static final class SlowCallBreaker implements Guard {
    @Override
    public Guarded around(Supplier<String> body) {
      return guarded(
          byTime().slowCallRate(Settings.OPENING_PERCENT / 100.0, Settings.SLOW).build(), body);
    }
  }

  /** An open circuit. */
  public static final class OpenBreaker implements Guard {
    @Override
    public Guarded around(Supplier<String> body) {
      CircuitBreaker breaker = byCount().build();
      breaker.transitionTo(CircuitState.OPEN);
      return guarded(breaker, body);
    }
  }

  /** A bulkhead. */
  public static final class Places implements Guard {
    @Override
    public Guarded around(Supplier<String> body) {
      Bulkhead bulkhead = Bulkhead.builder(Settings.PLACES).build();
      return new Guarded(bulkhead, () -> bulkhead.call(body::get));
    }
  }

  /** An adaptive bulkhead whose range of limits has only one value. */
  public static final class AdaptivePlaces implements Guard {
    @Override
    public Guarded around(Supplier<String> body) {
      ConcurrencyLimit limit =
          ConcurrencyLimit.aimd()
              .minLimit(Settings.PLACES)
              .initialLimit(Settings.PLACES)
              .maxLimit(Settings.PLACES)
              .build();
      AdaptiveBulkhead bulkhead = AdaptiveBulkhead.builder(limit).build();
      return new Guarded(bulkhead, () -> bulkhead.call(body::get));
    }
  }

  /** A retry with its default budget. */
  public static final class Attempts implements Guard {
    @Override
    public Guarded around(Supplier<String> body) {
      Retry retry = retry();
      return new Guarded(retry, () -> retry.call(body::get));
    }
  }

  private static Pipeline four() {
    return Pipeline.builder()
        .retry(retry())
        .breaker(byCount().build())
        .rateLimiter(AshlarLimiter.bucket(Rate.perSecond(Settings.PERMITS_PER_SECOND)))
        .bulkhead(Bulkhead.builder(Settings.PLACES).build())
        .build();
  }

  /** Retry, breaker, rate limiter and bulkhead. */
  public static final class Four implements Guard {
    @Override
    public Guarded around(Supplier<String> body) {
      Pipeline pipeline = four();
      return new Guarded(pipeline, () -> pipeline.call(body::get));
    }
  }

  /** The same around a call that returns a stage. */
  public static final class FourStages implements Guard {
    @Override
    public Guarded around(Supplier<String> body) {
      Pipeline pipeline = four();
      Call<CompletableFuture<String>, RuntimeException> call = () -> Stages.of(body);
      return new Guarded(pipeline, () -> Stages.resultOf(pipeline.callAsync(call)));
    }
  }
}
