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
 * name}. Closing the measured object removes them.
 *
 * <table> <caption>Meters; the names begin with {@code ashlar.sharding.}</caption>
 * <tr><th>name</th><th>type</th><th>what it is</th></tr> <tr><td>{@code statements.routed},
 * {@code statements.scattered}</td><td>counters</td><td>transactions, inserts and queries on one
 * shard, and queries across shards</td></tr>
 * <tr><td>{@code statements.rejected}</td><td>counter</td><td>statements outside the grammar, and
 * queries above {@code maxMergeRows}</td></tr>
 * <tr><td>{@code map.version}</td><td>gauge</td><td>the version of the shard map in use</td></tr>
 * <tr><td>{@code reads.replica}, {@code reads.primary}</td><td>counters</td><td>connections from
 * {@code replica(position)}, by the node that served them</td></tr>
 * <tr><td>{@code replicas.healthy}</td><td>gauge</td><td>replicas that are reachable and within
 * {@code maxLag}</td></tr> <tr><td>{@code failovers}</td><td>counter</td><td>changes of the
 * primary</td></tr> <tr><td>{@code commits.lost}</td><td>counter</td><td>reads that failed because
 * the commit at their position may have been lost</td></tr> <tr><td>{@code sagas.completed},
 * {@code sagas.compensated}</td><td>counters</td><td>sagas that have ended</td></tr>
 * <tr><td>{@code sagas.overdue}</td><td>gauge</td><td>unfinished sagas of all instances that are
 * too old, or whose release no longer runs</td></tr>
 * <tr><td>{@code sagas.stuck}</td><td>counter</td><td>sagas that wait for an operator; alert on an
 * increase</td></tr> </table>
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
            FunctionCounter.builder(PREFIX + name, value, _ -> (double) value.getAsLong())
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
