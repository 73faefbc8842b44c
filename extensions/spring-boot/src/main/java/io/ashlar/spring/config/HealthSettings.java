package io.ashlar.spring.config;

import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.ejection.EjectionBackoff;
import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.health.HttpProbe;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitBreakerBuilder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The properties that decide when an endpoint of an HTTP service is unhealthy.
 *
 * @param window Number of recent calls from which the failure rate is computed. Default: 10.
 * @param failureRate Share of failed calls that ejects an endpoint, up to 1. Default: 0.8.
 * @param openWait Duration of an endpoint's first ejection. Each further one lasts a tenth longer,
 *     up to 30 seconds or twice this value, whichever is more. Default: 1 second.
 * @param probePath Path that is requested from each endpoint every five seconds, over plain HTTP.
 *     Default: no probes.
 */
public record HealthSettings(
    @Nullable Integer window,
    @Nullable Double failureRate,
    @Nullable Duration openWait,
    @Nullable String probePath) {
  /** The settings in which no property is set. */
  public static final HealthSettings NONE = new HealthSettings(null, null, null, null);

  /**
   * {@return these settings, with unset properties taken from the defaults}
   *
   * @param defaults supplies the properties that are not set here
   */
  public HealthSettings orElse(HealthSettings defaults) {
    return new HealthSettings(
        window == null ? defaults.window : window,
        failureRate == null ? defaults.failureRate : failureRate,
        openWait == null ? defaults.openWait : openWait,
        probePath == null ? defaults.probePath : probePath);
  }

  /**
   * Passes the properties that are set to a builder.
   *
   * @param builder the builder of the service's balancer
   * @param section where the properties are
   */
  public void applyTo(LoadBalancerBuilder builder, Section section) {
    // A balancer creates its first breaker with its first endpoint, which may be long after
    // startup. We build a throwaway breaker here, so that an invalid value is rejected now.
    section.build(configure(CircuitBreaker.builder(), section)::build);
    builder.breaker(breaker -> configure(breaker, section));
    section.set(
        "probe-path", probePath, path -> builder.checks(ActiveChecks.by(new HttpProbe(path))));
  }

  private CircuitBreakerBuilder configure(CircuitBreakerBuilder breaker, Section section) {
    section.set("window", window, breaker::countWindow);
    section.set("failure-rate", failureRate, breaker::failureRate);
    section.set("open-wait", openWait, wait -> EjectionBackoff.configure(breaker, wait));
    return breaker;
  }
}
