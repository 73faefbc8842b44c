package io.ashlar.resilience.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Fallback;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBudget;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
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

  @Test
  void measuresLimitersBulkheadsRetriesAndFallbacks() {
    RateLimiter bucket =
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1))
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
    assertThat(meter("ratelimiter.available", "name", "search").gauge().value()).isZero();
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
    assertThat(meter("keyedlimiter.forgotten").functionCounter().count()).isZero();
    assertThat(meter("hedge.attempts", "name", "twice").functionCounters()).hasSize(3);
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

  @Test
  void countsTheRejectionsOfLimitersAndBulkheads() {
    Bulkhead door = Bulkhead.builder(1).name("door").build();
    RateLimiter limiter = RateLimiter.of(Limit.slidingLog(Rate.of(1, Duration.ofDays(1))));
    new ResilienceMetrics().bulkhead(door).rateLimiter(limiter).bindTo(meters);

    assertThatThrownBy(() -> limiter.around(door).around(door).call(() -> 1))
        .isInstanceOf(BulkheadFullException.class);
    assertThat(limiter.tryAcquire()).isFalse();
    door.acquire();

    assertThat(meter("bulkhead.rejected", "criticality", "normal").functionCounter().count())
        .isOne();
    assertThat(meter("bulkhead.inflight", "name", "door").gauge().value()).isOne();
    assertThat(meter("bulkhead.limit").gauge().value()).isOne();
    assertThat(meter("bulkhead.queue").gauge().value()).isZero();
    assertThat(meter("bulkhead.overloaded").gauge().value()).isZero();
    assertThat(meter("ratelimiter.rejected").functionCounter().count()).isOne();
    assertThat(meter("ratelimiter.available").gauge().value()).isZero();
  }

  @Test
  void measuresEveryPartOfAPipeline() {
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("breaker");
    Pipeline pipeline =
        Pipeline.builder()
            .deadline(Duration.ofSeconds(1))
            .retry(Retry.ofDefaults("retry"))
            .hedge(
                Hedge.builder(new ScheduledThreadPoolExecutor(1))
                    .name("hedge")
                    .after(Duration.ofSeconds(1))
                    .build())
            .breaker(breaker)
            .rateLimiter(
                RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1)).name("rate").build())
            .bulkhead(Bulkhead.builder(1).name("bulkhead").build())
            .timeLimiter(TimeLimiter.builder(Duration.ofSeconds(1)).name("time").build())
            .build();
    Pipeline sharing = Pipeline.builder().breaker(breaker).build();
    List<Meter> replaced = new ArrayList<>();
    meters.config().onMeterRemoved(replaced::add);

    new ResilienceMetrics().pipeline(pipeline).pipeline(sharing).bindTo(meters);

    assertThat(meters.getMeters())
        .map(meter -> meter.getId().getTag("name"))
        .containsOnly("retry", "hedge", "breaker", "rate", "bulkhead", "time");
    assertThat(replaced).isEmpty();
  }
}
