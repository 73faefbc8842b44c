package io.ashlar.sharding.metrics;

import io.ashlar.sharding.ShardedDataSource;
import io.ashlar.sharding.replica.ReplicatedDataSource;
import io.ashlar.sharding.transaction.Saga;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The meters of a data source or a saga, each with the tag {@code name}. {@code docs/metrics.md}
 * lists them. Closing the measured object removes them.
 */
public final class ShardingMetrics implements MeterBinder {
  private static final String PREFIX = "ashlar.sharding.";

  private final Tags tags;
  private final Consumer<Runnable> onClose;
  private final Map<String, LongSupplier> counters;
  private final Map<String, LongSupplier> gauges;

  private ShardingMetrics(
      Tags tags,
      Consumer<Runnable> onClose,
      Map<String, LongSupplier> counters,
      Map<String, LongSupplier> gauges) {
    this.tags = tags;
    this.onClose = onClose;
    this.counters = counters;
    this.gauges = gauges;
  }

  /**
   * Returns the meters of a sharded data source.
   *
   * @param source the data source
   * @return a binder
   */
  public static ShardingMetrics of(ShardedDataSource source) {
    return new ShardingMetrics(
        Tags.of("name", source.name()),
        source::onClose,
        Map.of(
            "statements.routed", () -> source.stats().routed(),
            "statements.scattered", () -> source.stats().scattered(),
            "statements.rejected", () -> source.stats().rejected()),
        Map.of("map.version", () -> source.stats().mapVersion()));
  }

  /**
   * Returns the meters of a replicated data source.
   *
   * @param source the data source
   * @return a binder
   */
  public static ShardingMetrics of(ReplicatedDataSource source) {
    return new ShardingMetrics(
        Tags.of("name", source.name()),
        source::onClose,
        Map.of(
            "reads.replica", () -> source.stats().replicaReads(),
            "reads.primary", () -> source.stats().primaryReads(),
            "failovers", () -> source.stats().failovers(),
            "commits.lost", () -> source.stats().lostCommits()),
        Map.of("replicas.healthy", () -> source.stats().healthyReplicas()));
  }

  /**
   * Returns the meters of a saga.
   *
   * @param saga the coordinator
   * @return a binder
   */
  public static ShardingMetrics of(Saga saga) {
    return new ShardingMetrics(
        Tags.of("name", saga.name()),
        saga::onClose,
        Map.of(
            "sagas.completed", () -> saga.stats().completed(),
            "sagas.compensated", () -> saga.stats().compensated(),
            "sagas.stuck", () -> saga.stats().stuck()),
        Map.of());
  }

  /**
   * Returns the same meters with further tags.
   *
   * @param further the tags
   * @return a binder
   */
  public ShardingMetrics withTags(Iterable<Tag> further) {
    return new ShardingMetrics(tags.and(further), onClose, counters, gauges);
  }

  /**
   * Registers the meters.
   *
   * @param registry the registry
   * @throws IllegalStateException if it has these meters already
   */
  @Override
  public void bindTo(MeterRegistry registry) {
    String any = PREFIX + counters.keySet().iterator().next();
    if (registry.find(any).meters().stream()
        .anyMatch(meter -> Tags.of(meter.getId().getTags()).equals(tags))) {
      throw new IllegalStateException(
          any + " exists with " + tags + ": choose another name, or add tags");
    }
    List<Meter> meters = new ArrayList<>();
    // The functions capture the suppliers, which the registry alone would hold only weakly.
    counters.forEach((name, value) ->
        meters.add(
            FunctionCounter.builder(PREFIX + name, value, unused -> (double) value.getAsLong())
                .tags(tags)
                .register(registry)));
    gauges.forEach((name, value) ->
        meters.add(Gauge.builder(PREFIX + name, value::getAsLong).tags(tags).register(registry)));
    onClose.accept(() -> meters.forEach(registry::remove));
  }
}
