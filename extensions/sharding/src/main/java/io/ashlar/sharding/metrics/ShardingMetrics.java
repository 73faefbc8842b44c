package io.ashlar.sharding.metrics;

import io.ashlar.resilience.meter.MeterSet;
import io.ashlar.sharding.ShardedDatabase;
import io.ashlar.sharding.replica.ReplicatedDatabase;
import io.ashlar.sharding.transaction.Saga;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Publishes the statistics of a database or a saga to Micrometer. Each meter has the tag {@code
 * name}. {@code docs/metrics.md} lists them. Closing the measured object removes them.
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
   * {@return the meters of a sharded database}
   *
   * @param database the database
   */
  public static ShardingMetrics of(ShardedDatabase database) {
    return new ShardingMetrics(
        Tags.of("name", database.name()),
        database::onClose,
        Map.of(
            "statements.routed", () -> database.stats().routed(),
            "statements.scattered", () -> database.stats().scattered(),
            "statements.rejected", () -> database.stats().rejected()),
        Map.of("map.version", () -> database.stats().mapVersion()));
  }

  /**
   * {@return the meters of a replicated database}
   *
   * @param database the database
   */
  public static ShardingMetrics of(ReplicatedDatabase database) {
    return new ShardingMetrics(
        Tags.of("name", database.name()),
        database::onClose,
        Map.of(
            "reads.replica", () -> database.stats().replicaReads(),
            "reads.primary", () -> database.stats().primaryReads(),
            "failovers", () -> database.stats().failovers(),
            "commits.lost", () -> database.stats().lostCommits()),
        Map.of("replicas.healthy", () -> database.stats().healthyReplicas()));
  }

  /**
   * {@return the meters of a saga}
   *
   * @param saga the coordinator
   */
  public static ShardingMetrics of(Saga saga) {
    return new ShardingMetrics(
        Tags.of("name", saga.name()),
        saga::onClose,
        Map.of(
            "sagas.completed", () -> saga.stats().completed(),
            "sagas.compensated", () -> saga.stats().compensated(),
            "sagas.stuck", () -> saga.stats().stuck()),
        Map.of("sagas.overdue", () -> saga.stats().overdue()));
  }

  /**
   * {@return the same meters with additional tags}
   *
   * @param extraTags the tags
   */
  public ShardingMetrics withTags(Iterable<Tag> extraTags) {
    return new ShardingMetrics(tags.and(extraTags), onClose, counters, gauges);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    MeterSet meters = new MeterSet(registry);
    // The functions capture the suppliers, which the registry alone would hold only weakly.
    counters.forEach((name, value) ->
        meters.add(
            PREFIX + name,
            tags,
            FunctionCounter.builder(PREFIX + name, value, unused -> (double) value.getAsLong())
                    .tags(tags)
                ::register));
    gauges.forEach((name, value) ->
        meters.add(
            PREFIX + name,
            tags,
            Gauge.builder(PREFIX + name, value::getAsLong).tags(tags)::register));
    onClose.accept(meters::remove);
  }
}
