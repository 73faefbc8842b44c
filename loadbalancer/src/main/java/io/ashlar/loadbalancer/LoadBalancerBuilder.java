package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.health.OutlierRules;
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
  int caller;
  int callers;
  long latencyLifeNanos = Duration.ofSeconds(2).toNanos();
  long failureLifeNanos = Duration.ofSeconds(10).toNanos();
  long slowStartNanos;
  double panicThreshold = 0.5;
  OutlierRules outliers = OutlierRules.ofDefaults();
  @Nullable ActiveChecks checks;
  @Nullable ScheduledExecutorService scheduler;
  @Nullable UnaryOperator<CircuitBreakerBuilder> breaker;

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
   * @param policy one of {@link Policies}, or your own; called several times if endpoints have
   *     different priorities
   * @return this
   */
  public LoadBalancerBuilder policy(PolicyFactory policy) {
    this.policy = Objects.requireNonNull(policy, "policy");
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker returns monotonic nanoseconds from any origin
   * @return this
   */
  public LoadBalancerBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the source of random numbers. Default: {@link ThreadLocalRandom#current}.
   *
   * @param random called by each thread for each use; a shared generator must be thread-safe
   * @return this
   */
  public LoadBalancerBuilder random(Supplier<? extends RandomGenerator> random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Sets the zone of this balancer, for {@link Policies#zoneAware}. Default: none.
   *
   * @param zone a zone of the endpoints
   * @return this
   */
  public LoadBalancerBuilder zone(String zone) {
    this.zone = Objects.requireNonNull(zone, "zone");
    return this;
  }

  /**
   * Sets the index of this balancer among all balancers of the same endpoints, for {@link
   * Policies#subset}. Default: unknown.
   *
   * @param number from 0 to {@code callers - 1}
   * @param callers number of balancers, at least 1
   * @return this
   */
  public LoadBalancerBuilder caller(int number, int callers) {
    if (number < 0 || number >= callers) {
      throw new IllegalArgumentException("caller=" + number + ", must be from 0 to " + callers);
    }
    this.caller = number;
    this.callers = callers;
    return this;
  }

  /**
   * Sets the decay time of the latency average. Default: 2 seconds. With a shorter time, an
   * endpoint that was slow is tried again earlier.
   *
   * @param life the time in which a sample's influence decays to about a third; must be positive
   * @return this
   */
  public LoadBalancerBuilder latencyMemory(Duration life) {
    if (life.isNegative() || life.isZero()) {
      throw new IllegalArgumentException("latencyMemory=" + life + ", must be above 0");
    }
    this.latencyLifeNanos = life.toNanos();
    return this;
  }

  /**
   * Increases the share of a new or recovered endpoint gradually, for services that fill caches or
   * compile code first. With policies that use keys, the endpoint gets more and more of its keys.
   * Default: the full share immediately.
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
   * Sets the share of healthy endpoints below which the balancer enters panic mode and ignores
   * health. Default: 0.5. In panic mode, calls also go to unhealthy endpoints, because the healthy
   * ones would be overloaded. In each priority, up to 28 % may always be unhealthy.
   *
   * @param healthy from 0 to 1; with 0, health is only ignored if no endpoint is healthy
   * @return this
   */
  public LoadBalancerBuilder panicThreshold(double healthy) {
    if (!(healthy >= 0 && healthy <= 1)) {
      throw new IllegalArgumentException("panicThreshold=" + healthy + ", must be from 0 to 1");
    }
    this.panicThreshold = healthy;
    return this;
  }

  /**
   * Sets the conditions under which an endpoint is ejected because of its calls. Default: {@link
   * OutlierRules#ofDefaults}.
   *
   * @param rules {@link OutlierRules#none} for never
   * @return this
   */
  public LoadBalancerBuilder outliers(OutlierRules rules) {
    this.outliers = Objects.requireNonNull(rules, "rules");
    return this;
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
   * Adds a circuit breaker to each endpoint. Default: none. If a breaker rejects a call, the call
   * goes to another endpoint. In {@link LoadBalancer#call} and {@link LoadBalancer#callAsync}, the
   * breaker's {@code failureIf} and {@code failureIfResult} decide what counts as a failure, for
   * ejections too. With a lease, the caller reports the outcome. An open circuit rejects calls even
   * in panic mode.
   *
   * @param options sets options of a builder that has a name and the balancer's ticker
   * @return this
   */
  public LoadBalancerBuilder breaker(UnaryOperator<CircuitBreakerBuilder> options) {
    this.breaker = Objects.requireNonNull(options, "options");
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
