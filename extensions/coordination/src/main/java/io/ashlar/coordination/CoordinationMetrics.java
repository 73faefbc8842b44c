package io.ashlar.coordination;

import io.ashlar.resilience.meter.MeterSet;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/**
 * Publishes {@link CoordinationStats} as the meters {@code ashlar.coordination.*}, with the tag
 * {@code name}. Closing the source removes them. Needs Micrometer.
 *
 * <table>
 *   <caption>Meters; the names begin with {@code ashlar.coordination.}</caption>
 *   <tr><th>name</th><th>type</th><th>what it is</th></tr>
 *   <tr><td>{@code outages}</td><td>gauge</td><td>registrations, watches and leases whose last
 *   attempt has failed; alert if it stays above 0</td></tr>
 *   <tr><td>{@code failures}</td><td>counter</td><td>their failed attempts</td></tr>
 *   <tr><td>{@code locks.held}</td><td>gauge</td><td>open holds</td></tr>
 *   <tr><td>{@code locks.acquired}</td><td>counter</td><td>successful acquisitions</td></tr>
 *   <tr><td>{@code locks.lost}</td><td>counter</td><td>holds that ended before their holder closed
 *   them</td></tr>
 *   <tr><td>{@code configs.rejected}</td><td>counter</td><td>stored versions that were invalid or
 *   missing, and not applied</td></tr>
 * </table>
 */
public final class CoordinationMetrics implements MeterBinder {
  private static final String PREFIX = "ashlar.coordination.";

  private final Coordinator source;
  private final Tags tags;

  /**
   * Creates a binder.
   *
   * @param source the coordinator
   */
  public CoordinationMetrics(Coordinator source) {
    this.source = Objects.requireNonNull(source, "source");
    this.tags = Tags.of("name", source.name());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    MeterSet meters = new MeterSet(registry);
    gauge(meters, "outages", CoordinationStats::outages);
    gauge(meters, "locks.held", CoordinationStats::locksHeld);
    counter(meters, "failures", CoordinationStats::failures);
    counter(meters, "locks.acquired", CoordinationStats::locksAcquired);
    counter(meters, "locks.lost", CoordinationStats::locksLost);
    counter(meters, "configs.rejected", CoordinationStats::configsRejected);
    source.onClose(meters::remove);
  }

  private void gauge(MeterSet meters, String name, ToDoubleFunction<CoordinationStats> value) {
    meters.add(
        PREFIX + name,
        tags,
        Gauge.builder(
                    PREFIX + name, source, coordinator -> value.applyAsDouble(coordinator.stats()))
                .tags(tags)
            ::register);
  }

  private void counter(MeterSet meters, String name, ToDoubleFunction<CoordinationStats> value) {
    meters.add(
        PREFIX + name,
        tags,
        FunctionCounter.builder(
                    PREFIX + name, source, coordinator -> value.applyAsDouble(coordinator.stats()))
                .tags(tags)
            ::register);
  }
}
