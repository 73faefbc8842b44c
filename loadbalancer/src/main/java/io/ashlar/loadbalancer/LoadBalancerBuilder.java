package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.loadbalancer.policy.PolicyFactory;
import io.ashlar.resilience.breaker.CircuitBreakerBuilder;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Builds a {@link LoadBalancer}. Only the source is required. Not thread-safe. */
public final class LoadBalancerBuilder {
  String name = "default";
  @Nullable EndpointSource source;
  PolicyFactory policy = Policies.peakEwma();
  LongSupplier ticker = System::nanoTime;
  Supplier<? extends RandomGenerator> random = ThreadLocalRandom::current;
  String zone = "";
  long latencyLifeNanos = Duration.ofSeconds(2).toNanos();
  long slowStartNanos;
  @Nullable ActiveChecks checks;
  @Nullable ScheduledExecutorService scheduler;
  @Nullable UnaryOperator<CircuitBreakerBuilder> breaker = UnaryOperator.identity();

  LoadBalancerBuilder() {}

  /**
   * Sets the balancer's name for metrics and messages. Default: {@code default}.
   *
   * @param name the name of the service behind the endpoints
   * @return this
   */
  public LoadBalancerBuilder name(String name) {
    this.name = Objects.requireNonNull(name, "name");
    return this;
  }

  /**
   * Sets the source of the endpoints. Required.
   *
   * @param source subscribed to by {@link #build}
   * @return this
   */
  public LoadBalancerBuilder source(EndpointSource source) {
    this.source = Objects.requireNonNull(source, "source");
    return this;
  }

  /**
   * Sets the policy. Default: {@link Policies#peakEwma()}.
   *
   * @param policy one of {@link Policies}, or your own
   * @return this
   */
  public LoadBalancerBuilder policy(PolicyFactory policy) {
    this.policy = Objects.requireNonNull(policy, "policy");
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker returns monotonic nanoseconds from any origin; must not throw
   * @return this
   */
  public LoadBalancerBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the source of random numbers. Default: {@link ThreadLocalRandom#current}.
   *
   * @param random called by each thread for each use; a shared generator must be thread-safe, and
   *     must not throw
   * @return this
   */
  public LoadBalancerBuilder random(Supplier<? extends RandomGenerator> random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Sets the zone of this balancer. Within a priority, calls stay in this zone while at least half
   * of its endpoints are healthy. Default: none.
   *
   * @param zone a zone of the endpoints
   * @return this
   */
  public LoadBalancerBuilder zone(String zone) {
    this.zone = Objects.requireNonNull(zone, "zone");
    return this;
  }

  /**
   * Sets the decay time of the latency average. Default: 2 seconds. With a shorter time, an
   * endpoint that was slow is tried again earlier.
   *
   * @param duration the time in which a sample's influence decays to about a third; must be
   *     positive
   * @return this
   */
  public LoadBalancerBuilder latencyMemory(Duration duration) {
    if (duration.isNegative() || duration.isZero()) {
      throw new IllegalArgumentException("latencyMemory=" + duration + ", must be above 0");
    }
    this.latencyLifeNanos = duration.toNanos();
    return this;
  }

  /**
   * Increases the share of a new or recovered endpoint gradually, for services that fill caches or
   * compile code first. Policies that use keys ignore it. Default: the full share immediately.
   *
   * @param duration time until the full share, not negative; zero for none
   * @return this
   */
  public LoadBalancerBuilder slowStart(Duration duration) {
    this.slowStartNanos = slowStartNanos(duration);
    return this;
  }

  static long slowStartNanos(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("slowStart=" + duration + ", must not be negative");
    }
    return duration.toNanos();
  }

  /**
   * Adds active health checks. Default: none.
   *
   * @param checks the probe and its schedule
   * @return this
   */
  public LoadBalancerBuilder checks(ActiveChecks checks) {
    this.checks = Objects.requireNonNull(checks, "checks");
    return this;
  }

  /**
   * Sets the scheduler of the health checks. Default: a daemon thread of the balancer.
   *
   * @param scheduler not shut down by the balancer
   * @return this
   */
  public LoadBalancerBuilder scheduler(ScheduledExecutorService scheduler) {
    this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
    return this;
  }

  /**
   * Changes the circuit breaker of each endpoint, which is its passive health check. An endpoint
   * with an open circuit is ejected. Default: the circuit opens when 80% of the last ten calls have
   * failed, after at least five calls. It stays open for up to a second, and then one call probes
   * the endpoint. Each further ejection lasts a tenth longer, up to 30 seconds, until the circuit
   * has stayed closed for five minutes.
   *
   * <p>While the healthy endpoints fail at least a tenth of their calls, a breaker sees only the
   * failures of an endpoint that fails clearly more often than they do.
   *
   * <p>A call that a circuit rejects goes to another endpoint. If no healthy endpoint can take it,
   * it goes to a half-open endpoint, or else to an ejected one. In {@link LoadBalancer#call} and
   * {@link LoadBalancer#callAsync}, the breaker's {@code failureIf} and {@code failureIfResult}
   * decide what counts as a failure. With a lease, the caller reports the outcome. A probe that
   * outlasts its {@code probeLease} can count as failed, so close the lease of a long stream at its
   * first response.
   *
   * @param options changes a builder that has these defaults, a name and the balancer's ticker
   * @return this
   */
  public LoadBalancerBuilder breaker(UnaryOperator<CircuitBreakerBuilder> options) {
    this.breaker = Objects.requireNonNull(options, "options");
    return this;
  }

  /**
   * Turns passive health checks off, so that failed calls never eject an endpoint.
   *
   * @return this
   */
  public LoadBalancerBuilder withoutBreaker() {
    this.breaker = null;
    return this;
  }

  /**
   * Creates the balancer and subscribes to the source.
   *
   * @return an open balancer
   * @throws IllegalStateException if there is no source
   */
  public LoadBalancer build() {
    if (source == null) {
      throw new IllegalStateException("a load balancer needs a source of endpoints");
    }
    return new LoadBalancer(this, source);
  }
}
