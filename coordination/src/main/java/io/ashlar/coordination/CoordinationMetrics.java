package io.ashlar.coordination;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/**
 * Publishes {@link CoordinationStats} as the meters {@code ashlar.coordination.*}, with the tag
 * {@code name}. Closing the source removes them. Needs Micrometer.
 */
public final class CoordinationMetrics implements MeterBinder {
  private static final String PREFIX = "ashlar.coordination.";

  private final LockProvider source;

  /**
   * Creates a binder.
   *
   * @param source a {@link Coordinator} or the locks of a back end
   */
  public CoordinationMetrics(LockProvider source) {
    this.source = Objects.requireNonNull(source, "source");
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    if (registry.find(PREFIX + "outages").tag("name", source.name()).meter() != null) {
      throw new IllegalArgumentException(
          "name=" + source.name() + " is measured already: use CoordinationOptions.withName");
    }
    List<Meter> meters =
        List.of(
            gauge(registry, "outages", CoordinationStats::outages),
            gauge(registry, "locks.held", CoordinationStats::locksHeld),
            counter(registry, "failures", CoordinationStats::failures),
            counter(registry, "locks.acquired", CoordinationStats::locksAcquired),
            counter(registry, "locks.lost", CoordinationStats::locksLost),
            counter(registry, "configs.rejected", CoordinationStats::configsRejected));
    source.onClose(() -> meters.forEach(registry::remove));
  }

  private Meter gauge(
      MeterRegistry registry, String name, ToDoubleFunction<CoordinationStats> value) {
    return Gauge.builder(PREFIX + name, source, open -> value.applyAsDouble(open.stats()))
        .tag("name", source.name())
        .register(registry);
  }

  private Meter counter(
      MeterRegistry registry, String name, ToDoubleFunction<CoordinationStats> value) {
    return FunctionCounter.builder(PREFIX + name, source, open -> value.applyAsDouble(open.stats()))
        .tag("name", source.name())
        .register(registry);
  }
}
