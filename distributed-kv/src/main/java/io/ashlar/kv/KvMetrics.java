package io.ashlar.kv;

import io.ashlar.kv.coordinator.KvStats;
import io.ashlar.kv.coordinator.OperationKind;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.network.Cluster;
import io.ashlar.resilience.meter.MeterSet;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * Rate, errors and duration of a node's calls, and its state, as Micrometer meters.
 *
 * <pre>{@code
 * new KvMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <p>All meters have the tags {@code name} and {@code cluster}, and are removed when the node or
 * the client is closed. A client is named {@code client}, and lacks the last five in the table.
 *
 * <p>The durations are histograms, whose exemplars come from the spans of blocking calls. Needs
 * {@code io.micrometer:micrometer-core}, which is an optional dependency.
 *
 * <table>
 *   <caption>Meters; the names begin with {@code ashlar.kv.}</caption>
 *   <tr><th>name</th><th>type</th><th>what it is</th></tr>
 *   <tr><td>{@code calls}</td><td>counter</td><td>calls that have ended, with the tags {@code call}
 *   ({@code read}, {@code write} or {@code scan}) and {@code outcome} (such as {@code success},
 *   {@code not_enough_replicas} or {@code unknown_outcome})</td></tr>
 *   <tr><td>{@code duration}</td><td>histogram</td><td>call durations, with the tag {@code call},
 *   in 13 buckets from 0.25 ms to 10 s</td></tr>
 *   <tr><td>{@code inflight}</td><td>gauge</td><td>calls in progress</td></tr>
 *   <tr><td>{@code connected}</td><td>gauge</td><td>other nodes with a connection</td></tr>
 *   <tr><td>{@code members}</td><td>gauge</td><td>members of the cluster</td></tr>
 *   <tr><td>{@code moving}</td><td>gauge</td><td>1 while partitions move</td></tr>
 *   <tr><td>{@code memory.used}, {@code memory.limit}</td><td>gauge, bytes</td><td>the memory
 *   budget</td></tr>
 *   <tr><td>{@code repairs}</td><td>counter</td><td>cells that reads have sent to replicas without
 *   them</td></tr>
 *   <tr><td>{@code readable}</td><td>gauge</td><td>1 while the node serves</td></tr>
 *   <tr><td>{@code tombstones}</td><td>gauge</td><td>tombstones that are not purged yet; it grows
 *   while a replica is away</td></tr>
 *   <tr><td>{@code diverged}</td><td>gauge</td><td>shards that differ from another replica beyond
 *   repair; alert if it is above 0</td></tr>
 *   <tr><td>{@code antientropy.bytes}</td><td>counter, bytes</td><td>requests and responses by
 *   which the node has compared and copied</td></tr>
 *   <tr><td>{@code antientropy.cells}</td><td>counter</td><td>cells that it has taken from other
 *   replicas</td></tr>
 * </table>
 */
public final class KvMetrics implements MeterBinder {
  private static final Duration[] BUCKETS =
      DoubleStream.of(0.25, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000)
          .mapToObj(millis -> Duration.ofNanos((long) (millis * 1e6)))
          .toArray(Duration[]::new);
  private static final String PREFIX = "ashlar.kv.";

  private final KvRuntime runtime;

  /**
   * Creates the meters of a node or a client.
   *
   * @param store the node or the client
   */
  public KvMetrics(KvStore store) {
    this.runtime = store.runtime;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Cluster cluster = runtime.settings.cluster();
    Tags tags = freeTags(registry, cluster);
    MeterSet meters = new MeterSet(registry);
    runtime.onClose(meters::remove);
    for (OperationKind kind : OperationKind.values()) {
      bindCalls(meters, tags.and("call", lowerCase(kind)), kind);
    }
    gauge(meters, tags, "inflight", "Calls in progress", r -> r.coordinator().admission.inFlight());
    gauge(meters, tags, "connected", "Other nodes with a connection", KvRuntime::connected);
    gauge(meters, tags, "members", "Nodes of the cluster", r -> r.topology().members().size());
    gauge(
        meters,
        tags,
        "moving",
        "Whether partitions are moving",
        r -> r.topology().isMoving() ? 1 : 0);
    gauge(meters, tags, "memory.used", "Bytes of the memory budget in use", r -> r.budget.used());
    gauge(meters, tags, "memory.limit", "Bytes of the memory budget", r -> r.budget.limit());
    counter(meters, tags, "repairs", "Repairs by reads", r -> r.coordinator().stats.repairs());
    if (!cluster.isClient()) {
      gauge(
          meters,
          tags,
          "readable",
          "Whether the node serves",
          r -> r.state() == NodeState.SERVING ? 1 : 0);
      gauge(
          meters,
          tags,
          "tombstones",
          "Tombstones that are not purged yet",
          r -> r.server().tombstones());
      gauge(
          meters,
          tags,
          "diverged",
          "Shards that differ from another replica beyond repair",
          r -> r.server().divergedShards());
      counter(
          meters,
          tags,
          "antientropy.bytes",
          "Bytes exchanged to compare and copy",
          r -> r.server().stats.repairBytes.sum());
      counter(
          meters,
          tags,
          "antientropy.cells",
          "Cells taken from other replicas",
          r -> r.server().stats.repairedCells.sum());
    }
  }

  /** Clients have no names, so the second one of a cluster is {@code client-2}. */
  private static Tags freeTags(MeterRegistry registry, Cluster cluster) {
    Tags tags =
        Tags.of("name", cluster.isClient() ? "client" : cluster.self(), "cluster", cluster.name());
    for (int number = 2;
        cluster.isClient() && registry.find(PREFIX + "inflight").tags(tags).gauge() != null;
        number++) {
      tags = tags.and("name", "client-" + number);
    }
    return tags;
  }

  private void gauge(
      MeterSet meters,
      Tags tags,
      String name,
      String description,
      ToDoubleFunction<KvRuntime> value) {
    meters.add(
        PREFIX + name,
        tags,
        Gauge.builder(PREFIX + name, runtime, value).tags(tags).description(description)::register);
  }

  private void counter(
      MeterSet meters,
      Tags tags,
      String name,
      String description,
      ToDoubleFunction<KvRuntime> value) {
    meters.add(
        PREFIX + name,
        tags,
        FunctionCounter.builder(PREFIX + name, runtime, value).tags(tags).description(description)
            ::register);
  }

  private static String lowerCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private void bindCalls(MeterSet meters, Tags tags, OperationKind kind) {
    KvStats stats = runtime.coordinator().stats;
    for (KvStats.Outcome outcome : KvStats.Outcome.values()) {
      Tags all = tags.and("outcome", lowerCase(outcome));
      meters.add(
          PREFIX + "calls",
          all,
          FunctionCounter.builder(PREFIX + "calls", stats, s -> s.count(kind, outcome))
                  .tags(all)
                  .description("Calls that have ended")
              ::register);
    }
    Timer duration =
        meters.add(
            PREFIX + "duration",
            tags,
            Timer.builder(PREFIX + "duration")
                    .tags(tags)
                    .description("Calls that have ended")
                    .serviceLevelObjectives(BUCKETS)
                ::register);
    stats.addTimer((ended, nanos) -> {
      if (ended == kind && duration != null) {
        duration.record(nanos, TimeUnit.NANOSECONDS);
      }
    });
  }
}
