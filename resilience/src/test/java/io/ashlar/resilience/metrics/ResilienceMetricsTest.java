package io.ashlar.resilience.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.adaptive.AdaptiveBulkhead;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.PoolBulkhead;
import io.ashlar.resilience.fallback.Fallback;
import io.ashlar.resilience.hedge.Hedge;
import io.ashlar.resilience.keyed.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.registry.Registry;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBudget;
import io.ashlar.resilience.shedding.Criticality;
import io.ashlar.resilience.shedding.LoadShedException;
import io.ashlar.resilience.shedding.LoadShedder;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The names of the meters, and that they say what the mechanisms say. */
@Tag("jdk")
class ResilienceMetricsTest {
  private final VirtualTime clock = new VirtualTime();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

  private RequiredSearch meter(String name, String... tags) {
    return meters.get("ashlar.resilience." + name).tags(tags);
  }

  @Test
  void measuresACircuitBreaker() {
    CircuitBreaker breaker =
        CircuitBreaker.builder().name("stock").countWindow(4).ticker(clock).build();
    new ResilienceMetrics().breaker(breaker).bindTo(meters);

    breaker.call(() -> 1);
    breaker.release(breaker.tryAcquire(), 0, Outcome.FAILURE);

    assertThat(meter("circuitbreaker.state", "name", "stock", "state", "closed").gauge().value())
        .isEqualTo(1);
    assertThat(meter("circuitbreaker.rate").gauge().value()).isEqualTo(0.5);
    assertThat(meter("circuitbreaker.slow.rate").gauge().value()).isZero();
    assertThat(meter("circuitbreaker.window.calls", "outcome", "any").gauge().value()).isEqualTo(2);
    assertThat(meter("circuitbreaker.window.calls", "outcome", "failed").gauge().value())
        .isEqualTo(1);
    breaker.transitionTo(CircuitState.OPEN);
    breaker.tryAcquire();
    assertThat(meter("circuitbreaker.state", "state", "closed").gauge().value()).isZero();
    assertThat(meter("circuitbreaker.state", "state", "open").gauge().value()).isEqualTo(1);
    assertThat(meter("circuitbreaker.opened").functionCounter().count()).isEqualTo(1);
    assertThat(meter("circuitbreaker.calls", "outcome", "rejected").functionCounter().count())
        .isEqualTo(1);
  }

  /** Red when only those are measured that have been made before. */
  @Test
  void measuresBreakersThatAreMadeLater() {
    Registry<CircuitBreaker> breakers = Registry.of(CircuitBreaker::ofDefaults);
    breakers.get("early");
    new ResilienceMetrics().breakers(breakers).bindTo(meters);

    breakers.get("late");

    assertThat(meters.get("ashlar.resilience.circuitbreaker.rate").meters())
        .extracting(meter -> meter.getId().getTag("name"))
        .containsExactlyInAnyOrder("early", "late");
  }

  @Test
  void measuresLimitersBulkheadsRetriesAndFallbacks() {
    RateLimiter bucket =
        RateLimiter.builder()
            .limit(Limit.tokenBucket(Rate.perSecond(1), 1))
            .name("search")
            .ticker(clock)
            .build();
    Bulkhead bulkhead = Bulkhead.builder(3).name("rooms").build();
    RetryBudget budget = RetryBudget.builder().ticker(clock).build();
    Retry retry =
        Retry.builder().name("again").backoff(Backoff.none()).budget(budget).ticker(clock).build();
    TimeLimiter limiter = TimeLimiter.builder(Duration.ofSeconds(1)).name("slow").build();
    Fallback<Integer> fallback = Fallback.<Integer>builder().toValue(0).build();
    new ResilienceMetrics()
        .rateLimiter(bucket)
        .bulkhead(bulkhead)
        .retry(retry)
        .retryBudget("again", budget)
        .timeLimiter(limiter)
        .fallback("modest", fallback)
        .bindTo(meters);

    bucket.tryAcquire();
    bulkhead.tryAcquire();
    int result =
        fallback.call(() ->
            retry.call(() -> {
              throw new IllegalStateException("down");
            }));

    assertThat(result).isZero();
    assertThat(meter("ratelimiter.wait", "name", "search").timeGauge().value(TimeUnit.SECONDS))
        .isEqualTo(1);
    assertThat(meter("bulkhead.inflight", "name", "rooms").gauge().value()).isEqualTo(1);
    assertThat(meter("bulkhead.limit").gauge().value()).isEqualTo(3);
    assertThat(meter("bulkhead.queue").gauge().value()).isZero();
    assertThat(meter("retry.attempts", "name", "again").functionCounter().count()).isEqualTo(2);
    assertThat(meter("retry.calls", "outcome", "exhausted").functionCounter().count()).isEqualTo(1);
    assertThat(meter("retry.calls", "outcome", "recovered").functionCounter().count()).isZero();
    assertThat(meter("retry.calls", "outcome", "unaffordable").functionCounter().count()).isZero();
    assertThat(meter("retry.budget").gauge().value()).isEqualTo(budget.balance());
    assertThat(meter("timelimiter.exceeded", "name", "slow").functionCounter().count()).isZero();
    assertThat(meter("fallback.degraded", "name", "modest").functionCounter().count()).isEqualTo(1);
  }

  @Test
  void measuresConcurrencyLimits() throws Exception {
    LoadShedder door =
        LoadShedder.builder(1).name("door").queue(1).maxWait(Duration.ZERO).ticker(clock).build();
    AdaptiveBulkhead adaptive = AdaptiveBulkhead.ofDefaults("adaptive");
    try (PoolBulkhead pool = PoolBulkhead.builder(2).name("pool").build()) {
      new ResilienceMetrics().shedder(door).bulkhead(adaptive).bulkhead(pool).bindTo(meters);

      door.tryAcquire();
      adaptive.tryAcquire();
      assertThatThrownBy(() -> door.acquire(Criticality.NORMAL))
          .isInstanceOf(LoadShedException.class);

      assertThat(meter("shedder.inflight", "name", "door").gauge().value()).isEqualTo(1);
      assertThat(meter("shedder.limit").gauge().value()).isEqualTo(1);
      assertThat(meter("shedder.queue").gauge().value()).isZero();
      assertThat(meter("shedder.overloaded").gauge().value()).isZero();
      assertThat(
              meter("shedder.shed", "criticality", "normal").functionCounters().stream()
                  .mapToDouble(FunctionCounter::count)
                  .sum())
          .isEqualTo(1);
      assertThat(meter("bulkhead.inflight", "name", "adaptive").gauge().value()).isEqualTo(1);
      assertThat(meter("bulkhead.limit", "name", "adaptive").gauge().value()).isEqualTo(20);
      assertThat(meter("bulkhead.inflight", "name", "pool").gauge().value()).isZero();
      assertThat(meter("bulkhead.queue", "name", "pool").gauge().value()).isZero();
    }
  }

  @Test
  void measuresKeysHedgesAndThrottles() {
    KeyedLimiter users =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1))
            .name("users")
            .ticker(clock)
            .build();
    ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(0);
    Hedge hedge = Hedge.builder(scheduler).name("twice").build();
    new ResilienceMetrics().keyedLimiter(users).hedge(hedge).bindTo(meters);

    users.tryAcquire(1);
    users.tryAcquire(1);

    assertThat(meter("keyedlimiter.rejected", "name", "users").functionCounter().count())
        .isEqualTo(1);
    assertThat(meter("keyedlimiter.crowded").functionCounter().count()).isZero();
    assertThat(meter("hedge.attempts", "name", "twice").functionCounters()).hasSize(3);
  }

  /** Red when only those are bound that have rejected before. */
  @Test
  void countsPipelineRejections() {
    ResilienceMetrics metrics = new ResilienceMetrics();
    Pipeline pipeline =
        Pipeline.builder()
            .rateLimiter(
                RateLimiter.builder()
                    .limit(Limit.tokenBucket(Rate.perSecond(1), 1))
                    .name("search")
                    .ticker(clock)
                    .build())
            .onEvent(metrics.rejections())
            .ticker(clock)
            .build();
    pipeline.call(() -> 1);
    metrics.bindTo(meters);

    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> pipeline.call(() -> 1)).isInstanceOf(RateLimitedException.class);
    }
    metrics.rejections().accept(() -> "another event");

    assertThat(
            meter("rejected", "name", "search", "exception", "RateLimitedException")
                .functionCounter()
                .count())
        .isEqualTo(3);
  }

  @Test
  void rejectionsOfAKnownBulkheadStartAtZero() {
    ResilienceMetrics metrics =
        new ResilienceMetrics().bulkhead(Bulkhead.builder(1).name("pool").build());
    Consumer<?> unused = metrics.rejections();

    metrics.bindTo(meters);

    assertThat(
            meter("rejected", "name", "pool", "exception", "BulkheadFullException")
                .functionCounter()
                .count())
        .isZero();
  }

  @Test
  void everyMeterHasThePrefixANameTagAndADescription() {
    new ResilienceMetrics()
        .breaker(CircuitBreaker.ofDefaults("stock"))
        .retry(Retry.ofDefaults("retry"))
        .bindTo(meters);

    assertThat(meters.getMeters())
        .extracting(Meter::getId)
        .allSatisfy(id -> {
          assertThat(id.getName()).startsWith("ashlar.resilience.");
          assertThat(id.getTag("name")).isNotBlank();
          assertThat(id.getDescription()).isNotBlank();
        });
  }

  /** Red when the meters of a name stay with the first breaker that had it. */
  @Test
  void followsABreakerThatIsCreatedAgain() {
    Registry<CircuitBreaker> breakers = Registry.of(CircuitBreaker::ofDefaults);
    new ResilienceMetrics().breakers(breakers).bindTo(meters);
    breakers.get("stock");
    breakers.remove("stock");

    breakers.get("stock").transitionTo(CircuitState.OPEN);

    assertThat(
            meters
                .get("ashlar.resilience.circuitbreaker.state")
                .tag("name", "stock")
                .tag("state", "open")
                .gauge()
                .value())
        .isEqualTo(1);
  }

  /** Red when a second guard of a name has no meters, and no one notices. */
  @Test
  void laterGuardReplacesTheMetersOfOneWithTheSameName() {
    Bulkhead later = Bulkhead.builder(7).build();

    new ResilienceMetrics().bulkhead(Bulkhead.builder(3).build()).bulkhead(later).bindTo(meters);

    assertThat(meter("bulkhead.limit").gauge().value()).isEqualTo(later.limit());
  }

  @Test
  void rejectsNull() {
    ResilienceMetrics metrics = new ResilienceMetrics();

    assertThatThrownBy(() -> metrics.breaker(null)).hasMessage("breaker");
    assertThatThrownBy(() -> metrics.breakers(null)).hasMessage("breakers");
    assertThatThrownBy(() -> metrics.rateLimiter(null)).hasMessage("limiter");
    assertThatThrownBy(() -> metrics.keyedLimiter(null)).hasMessage("limiter");
    assertThatThrownBy(() -> metrics.hedge(null)).hasMessage("hedge");
    assertThatThrownBy(() -> metrics.retry(null)).hasMessage("retry");
    assertThatThrownBy(() -> metrics.retryBudget("a", null)).hasMessage("budget");
    assertThatThrownBy(() -> metrics.timeLimiter(null)).hasMessage("limiter");
    assertThatThrownBy(() -> metrics.fallback("a", null)).hasMessage("fallback");
    assertThatThrownBy(() -> metrics.bindTo(null)).hasMessage("registry");
  }

  @Test
  void addsTagsAndFreesTheNamesWhenItIsClosed() {
    SimpleMeterRegistry own = new SimpleMeterRegistry();
    for (int i = 0; i < 2; i++) {
      try (ResilienceMetrics tagged = new ResilienceMetrics(Tags.of("zone", "a"))) {
        tagged.retry(Retry.ofDefaults("stock")).bindTo(own);

        assertThat(own.getMeters())
            .isNotEmpty()
            .allMatch(meter -> "a".equals(meter.getId().getTag("zone")));
      }
      assertThat(own.getMeters()).isEmpty();
    }
  }
}
