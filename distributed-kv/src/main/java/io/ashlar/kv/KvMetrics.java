package io.ashlar.kv;

import io.ashlar.kv.coordinator.KvStats;
import io.ashlar.kv.coordinator.OperationKind;
import io.ashlar.kv.node.NodeRuntime;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.search.Search;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Rate, errors and duration of a node's calls, and its state, as Micrometer meters.
 *
 * <pre>{@code
 * new KvMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <table>
 *   <caption>Meters; the names begin with {@code ashlar.kv.}, and all have the tags {@code name}, the
 *   node, and {@code cluster}. They are removed when the node is closed</caption>
 *   <tr><th>name</th><th>tags</th><th>what it is</th></tr>
 *   <tr><td>{@code calls}</td><td>{@code call}: {@code read} or {@code write}; {@code
 *   outcome}</td><td>calls that have ended; the outcome is {@code success} or the name of the
 *   exception</td></tr>
 *   <tr><td>{@code duration}</td><td>{@code call}</td><td>number and total duration</td></tr>
 *   <tr><td>{@code duration.bucket}</td><td>{@code call}, {@code le}</td><td>calls that took less
 *   than {@code le} seconds, for quantiles</td></tr>
 *   <tr><td>{@code inflight}</td><td></td><td>calls in progress</td></tr>
 *   <tr><td>{@code connected}</td><td></td><td>other nodes with a connection</td></tr>
 *   <tr><td>{@code readable}</td><td></td><td>1, or 0 while the node copies what it has
 *   missed</td></tr>
 *   <tr><td>{@code repairs}</td><td></td><td>cells that reads have sent to replicas without
 *   them</td></tr>
 * </table>
 *
 * <p>All meters read at the time of the scrape what is counted anyway. Needs {@code
 * io.micrometer:micrometer-core}, which is an optional dependency.
 */
public final class KvMetrics implements MeterBinder {
  private static final double SECOND = 1e9;
  private static final String PREFIX = "ashlar.kv.";

  private final KvNode node;

  /**
   * Creates the meters of a node.
   *
   * @param node the node
   */
  public KvMetrics(KvNode node) {
    this.node = Objects.requireNonNull(node, "node");
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    NodeRuntime runtime = node.runtime();
    Tags tags = Tags.of("name", node.name(), "cluster", runtime.settings().cluster().name());
    runtime.onClose(() -> remove(registry, tags));
    for (OperationKind kind : OperationKind.values()) {
      bindCalls(registry, tags.and("call", lowerCase(kind)), kind);
    }
    Gauge.builder(PREFIX + "inflight", runtime, NodeRuntime::inFlight)
        .tags(tags)
        .description("Calls in progress")
        .register(registry);
    Gauge.builder(PREFIX + "connected", runtime, n -> n.status().connected())
        .tags(tags)
        .description("Other nodes with a connection")
        .register(registry);
    Gauge.builder(PREFIX + "readable", node, n -> n.isReadable() ? 1 : 0)
        .tags(tags)
        .description("Whether the node has all its data")
        .register(registry);
    FunctionCounter.builder(PREFIX + "repairs", runtime, n -> n.status().repairs())
        .tags(tags)
        .description("Cells that reads have sent to replicas without them")
        .register(registry);
  }

  /** A registry ignores a second meter of the same name, such as that of a restarted node. */
  private static void remove(MeterRegistry registry, Tags tags) {
    Search.in(registry)
        .name(name -> name.startsWith(PREFIX))
        .tags(tags)
        .meters()
        .forEach(registry::remove);
  }

  private static String lowerCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private void bindCalls(MeterRegistry registry, Tags tags, OperationKind kind) {
    KvStats stats = node.runtime().stats();
    for (KvStats.Outcome outcome : KvStats.Outcome.values()) {
      FunctionCounter.builder(PREFIX + "calls", stats, s -> s.count(kind, outcome))
          .tags(tags.and("outcome", lowerCase(outcome)))
          .description("Calls that have ended")
          .register(registry);
    }
    FunctionTimer.builder(
            PREFIX + "duration",
            stats,
            s -> s.total(kind),
            s -> s.totalNanos(kind),
            TimeUnit.NANOSECONDS)
        .tags(tags)
        .description("Calls that have ended")
        .register(registry);
    for (int i = 0; i < KvStats.BUCKETS; i++) {
      int bucket = i;
      long end = KvStats.endOf(bucket);
      String seconds = end == Long.MAX_VALUE ? "+Inf" : String.valueOf(end / SECOND);
      FunctionCounter.builder(PREFIX + "duration.bucket", stats, s -> s.countUpTo(kind, bucket))
          .tags(tags.and("le", seconds))
          .description("Calls that took less than le seconds")
          .register(registry);
    }
  }
}
