package io.ashlar.resilience.metrics;

import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.breaker.CircuitStats;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.meter.MeterSet;
import io.ashlar.resilience.pipeline.Fallback;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBudget;
import io.ashlar.resilience.retry.RetryStats;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes guard statistics as Micrometer meters. Each meter has the tag {@code name}.
 *
 * <pre>{@code
 * new ResilienceMetrics().pipeline(stock).keyedLimiter(logins).bindTo(registry);
 * }</pre>
 *
 * <table>
 *   <caption>Meters; all names begin with {@code ashlar.resilience.}</caption>
 *   <tr><th>name</th><th>additional tags</th><th>value</th></tr>
 *   <tr><td>{@code circuitbreaker.state}</td><td>{@code state}</td><td>1 for the current state, 0 for the others</td></tr>
 *   <tr><td>{@code circuitbreaker.window.calls}</td><td>{@code outcome=any|failed|slow}</td><td>calls in the current window</td></tr>
 *   <tr><td>{@code circuitbreaker.rate}, {@code circuitbreaker.slow.rate}</td><td></td><td>fraction of failed and of slow calls in the window,
 *   from 0 to 1</td></tr>
 *   <tr><td>{@code circuitbreaker.opened}</td><td></td><td>how often the circuit has opened</td></tr>
 *   <tr><td>{@code circuitbreaker.calls}</td><td>{@code outcome=rejected|ignored|stale|expired}</td><td>calls that no window counted</td></tr>
 *   <tr><td>{@code ratelimiter.available}, {@code ratelimiter.rejected}</td><td></td><td>free permits, and rejected requests</td></tr>
 *   <tr><td>{@code keyedlimiter.rejected}, {@code keyedlimiter.forgotten}</td><td></td><td>rejected requests, and busy keys that were forgotten</td></tr>
 *   <tr><td>{@code bulkhead.inflight}, {@code bulkhead.limit}, {@code bulkhead.queue}</td><td></td><td>running calls, permits, waiting callers</td></tr>
 *   <tr><td>{@code bulkhead.overloaded}</td><td></td><td>1 while the newest calls go first, otherwise 0</td></tr>
 *   <tr><td>{@code bulkhead.rejected}</td><td>{@code criticality}</td><td>rejected calls</td></tr>
 *   <tr><td>{@code hedge.attempts}</td><td>{@code outcome=made|won|unaffordable}</td><td>extra attempts, those that were faster, and those that
 *   the budget prevented</td></tr>
 *   <tr><td>{@code retry.attempts}</td><td></td><td>attempts after a first one</td></tr>
 *   <tr><td>{@code retry.calls}</td><td>{@code outcome=recovered|exhausted|unaffordable}</td><td>calls whose first attempt failed</td></tr>
 *   <tr><td>{@code retry.budget}</td><td></td><td>retries that the budget can pay for</td></tr>
 *   <tr><td>{@code timelimiter.exceeded}</td><td></td><td>calls that took too long</td></tr>
 *   <tr><td>{@code fallback.degraded}</td><td></td><td>calls that returned a fallback result</td></tr>
 * </table>
 *
 * <p>Meters read existing counts when they are scraped, so they add no overhead to calls. They do
 * not keep a guard alive.
 *
 * <p>Two guards of one kind need different names: binding a second one with the same name replaces
 * the meters of the first, and logs a warning. Add the guards before you call {@link #bindTo}.
 * Requires {@code io.micrometer:micrometer-core}, an optional dependency. Thread-safe.
 */
public final class ResilienceMetrics implements MeterBinder, AutoCloseable {
  private static final String PREFIX = "ashlar.resilience.";

  private final List<Consumer<MeterSet>> bindings = new CopyOnWriteArrayList<>();

  private final Set<Object> guards = ConcurrentHashMap.newKeySet();
  private final Tags commonTags;
  private final Queue<Runnable> removals = new ConcurrentLinkedQueue<>();

  /** Creates a binder with no guards. */
  public ResilienceMetrics() {
    this(Tags.empty());
  }

  /**
   * Creates a binder with no guards.
   *
   * @param tags additional tags of all meters
   */
  public ResilienceMetrics(Iterable<Tag> tags) {
    commonTags = Tags.of(tags);
  }

  /** Removes the meters from their registries, so that new guards can take their names. */
  @Override
  public void close() {
    for (Runnable removal = removals.poll(); removal != null; removal = removals.poll()) {
      removal.run();
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    MeterSet set = new MeterSet(Objects.requireNonNull(registry, "registry"));
    removals.add(set::remove);

    bindings.forEach(binding -> binding.accept(set));
  }

  /**
   * Adds the meters of all parts of a pipeline, each under its own name. A guard that several
   * pipelines share is added only once.
   *
   * @param pipeline the pipeline
   * @return this
   */
  public ResilienceMetrics pipeline(Pipeline pipeline) {
    for (Guard part : pipeline.parts()) {
      if (part instanceof Retry retry) {
        retry(retry);
      } else if (part instanceof Hedge hedge) {
        hedge(hedge);
      } else if (part instanceof CircuitBreaker breaker) {
        breaker(breaker);
      } else if (part instanceof RateLimiter limiter) {
        rateLimiter(limiter);
      } else if (part instanceof Bulkhead bulkhead) {
        bulkhead(bulkhead);
      } else if (part instanceof TimeLimiter limiter) {
        timeLimiter(limiter);
      }
    }
    return this;
  }

  private void addOnce(Object guard, Consumer<MeterSet> binding) {
    if (guards.add(guard)) {
      bindings.add(binding);
    }
  }

  /**
   * Adds the meters of a circuit breaker.
   *
   * @param breaker the breaker
   * @return this
   */
  public ResilienceMetrics breaker(CircuitBreaker breaker) {
    Objects.requireNonNull(breaker, "breaker");
    addOnce(breaker, set -> bind(breaker, set));
    return this;
  }

  private void bind(CircuitBreaker breaker, MeterSet set) {
    Meters<CircuitBreaker> meters = new Meters<>("circuitbreaker.", breaker.name(), breaker, set);
    for (CircuitState state : CircuitState.values()) {
      meters.gauge(
          "state",
          Tags.of("state", lowerCase(state)),
          "1 for the state it is in",
          b -> b.state() == state ? 1 : 0);
    }
    meters.gauge("rate", Tags.empty(), "Share of failed calls", b -> b.stats().failureRate());
    meters.gauge("slow.rate", Tags.empty(), "Share of slow calls", b -> b.stats().slowCallRate());
    String inWindow = "Calls in the sliding window";
    meters.gauge("window.calls", outcome("any"), inWindow, stat(CircuitStats::calls));
    meters.gauge("window.calls", outcome("failed"), inWindow, stat(CircuitStats::failed));
    meters.gauge("window.calls", outcome("slow"), inWindow, stat(CircuitStats::slow));
    meters.counter("opened", Tags.empty(), "How often it opened", stat(CircuitStats::opened));
    String uncounted = "Calls that no window counted";
    meters.counter("calls", outcome("rejected"), uncounted, stat(CircuitStats::rejected));
    meters.counter("calls", outcome("ignored"), uncounted, stat(CircuitStats::ignored));
    meters.counter("calls", outcome("stale"), uncounted, stat(CircuitStats::stale));
    meters.counter("calls", outcome("expired"), uncounted, stat(CircuitStats::expired));
  }

  private static ToDoubleFunction<CircuitBreaker> stat(ToDoubleFunction<CircuitStats> value) {
    return breaker -> value.applyAsDouble(breaker.stats());
  }

  private static Tags outcome(String value) {
    return Tags.of("outcome", value);
  }

  /**
   * Adds the meters of a rate limiter.
   *
   * @param limiter the limiter
   * @return this
   */
  public ResilienceMetrics rateLimiter(RateLimiter limiter) {
    Objects.requireNonNull(limiter, "limiter");
    addOnce(
        limiter,
        set -> {
          Meters<RateLimiter> meters = new Meters<>("ratelimiter.", limiter.name(), limiter, set);
          meters.gauge(
              "available", Tags.empty(), "Permits that are free", RateLimiter::availablePermits);
          meters.counter("rejected", Tags.empty(), "Requests rejected", RateLimiter::rejected);
        });
    return this;
  }

  /**
   * Adds the meters of a keyed limiter.
   *
   * @param limiter the limiter
   * @return this
   */
  public ResilienceMetrics keyedLimiter(KeyedLimiter limiter) {
    Objects.requireNonNull(limiter, "limiter");
    addOnce(
        limiter,
        set -> {
          Meters<KeyedLimiter> meters = new Meters<>("keyedlimiter.", limiter.name(), limiter, set);
          meters.counter("rejected", Tags.empty(), "Requests rejected", KeyedLimiter::rejected);
          meters.counter(
              "forgotten",
              Tags.empty(),
              "Busy keys forgotten for lack of capacity",
              KeyedLimiter::forgottenKeys);
        });
    return this;
  }

  /**
   * Adds the meters of a bulkhead.
   *
   * @param bulkhead the bulkhead
   * @return this
   */
  public ResilienceMetrics bulkhead(Bulkhead bulkhead) {
    Objects.requireNonNull(bulkhead, "bulkhead");
    addOnce(
        bulkhead,
        set -> {
          Meters<Bulkhead> meters = new Meters<>("bulkhead.", bulkhead.name(), bulkhead, set);
          meters.gauge("inflight", Tags.empty(), "Calls in flight", Bulkhead::inFlight);
          meters.gauge("limit", Tags.empty(), "How many may be in flight", Bulkhead::limit);
          meters.gauge("queue", Tags.empty(), "Callers that wait", Bulkhead::waiting);
          meters.gauge(
              "overloaded",
              Tags.empty(),
              "1 while the newest go first, otherwise 0",
              b -> b.isOverloaded() ? 1 : 0);
          for (Criticality criticality : Criticality.values()) {
            meters.counter(
                "rejected",
                Tags.of("criticality", lowerCase(criticality)),
                "Calls rejected",
                b -> b.rejected(criticality));
          }
        });
    return this;
  }

  private static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Adds the meters of a hedge.
   *
   * @param hedge the hedge
   * @return this
   */
  public ResilienceMetrics hedge(Hedge hedge) {
    Objects.requireNonNull(hedge, "hedge");
    addOnce(
        hedge,
        set -> {
          Meters<Hedge> meters = new Meters<>("hedge.", hedge.name(), hedge, set);
          String became = "What became of extra attempts";
          meters.counter("attempts", outcome("made"), became, Hedge::extraAttempts);
          meters.counter("attempts", outcome("won"), became, Hedge::wonByExtra);
          meters.counter("attempts", outcome("unaffordable"), became, Hedge::unaffordable);
        });
    return this;
  }

  /**
   * Adds the meters of a retry.
   *
   * @param retry the retry
   * @return this
   */
  public ResilienceMetrics retry(Retry retry) {
    Objects.requireNonNull(retry, "retry");
    addOnce(
        retry,
        set -> {
          Meters<Retry> meters = new Meters<>("retry.", retry.name(), retry, set);
          meters.counter(
              "attempts", Tags.empty(), "Attempts after a first one", count(RetryStats::retries));
          String became = "What became of calls that failed at first";
          meters.counter("calls", outcome("recovered"), became, count(RetryStats::recovered));
          meters.counter("calls", outcome("exhausted"), became, count(RetryStats::exhausted));
          meters.counter("calls", outcome("unaffordable"), became, count(RetryStats::unaffordable));
        });
    return this;
  }

  private static ToDoubleFunction<Retry> count(ToDoubleFunction<RetryStats> value) {
    return retry -> value.applyAsDouble(retry.stats());
  }

  /**
   * Adds the meter of a retry budget.
   *
   * @param name the name; a budget has none
   * @param budget the budget
   * @return this
   */
  public ResilienceMetrics retryBudget(String name, RetryBudget budget) {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(budget, "budget");
    bindings.add(set ->
        new Meters<>("retry.", name, budget, set)
            .gauge("budget", Tags.empty(), "Retries that can be paid", RetryBudget::balance));
    return this;
  }

  /**
   * Adds the meter of a time limiter.
   *
   * @param limiter the limiter
   * @return this
   */
  public ResilienceMetrics timeLimiter(TimeLimiter limiter) {
    Objects.requireNonNull(limiter, "limiter");
    addOnce(
        limiter,
        set ->
            new Meters<>("timelimiter.", limiter.name(), limiter, set)
                .counter(
                    "exceeded", Tags.empty(), "Calls that took too long", TimeLimiter::exceeded));
    return this;
  }

  /**
   * Adds the meter of a fallback.
   *
   * @param name the name; a fallback has none
   * @param fallback the fallback
   * @return this
   */
  public ResilienceMetrics fallback(String name, Fallback<? extends @Nullable Object> fallback) {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(fallback, "fallback");
    bindings.add(set ->
        new Meters<Fallback<?>>("fallback.", name, fallback, set)
            .counter("degraded", Tags.empty(), "Calls served by a fallback", Fallback::degraded));
    return this;
  }

  /** Registers the meters of one guard. */
  private final class Meters<M> {
    private final String kind;
    private final String name;
    private final M mechanism;
    private final MeterSet set;

    Meters(String kind, String name, M mechanism, MeterSet set) {
      this.kind = kind;
      this.name = name;
      this.mechanism = mechanism;
      this.set = set;
    }

    void gauge(String what, Tags tags, String description, ToDoubleFunction<M> value) {
      Tags all = commonTags.and(tags).and("name", name);
      set.add(
          PREFIX + kind + what,
          all,
          Gauge.builder(PREFIX + kind + what, mechanism, value).tags(all).description(description)
              ::register);
    }

    void counter(String what, Tags tags, String description, ToDoubleFunction<M> value) {
      Tags all = commonTags.and(tags).and("name", name);
      set.add(
          PREFIX + kind + what,
          all,
          FunctionCounter.builder(PREFIX + kind + what, mechanism, value)
                  .tags(all)
                  .description(description)
              ::register);
    }
  }
}
