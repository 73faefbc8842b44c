package io.ashlar.rpc;

import io.ashlar.rpc.call.CallStats;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Rate, errors and duration of each method, as Micrometer meters.
 *
 * <pre>{@code
 * new RpcMetrics(client).bindTo(registry);
 * new RpcMetrics(server).bindTo(registry);
 * }</pre>
 *
 * <table>
 *   <caption>Meters; the names begin with {@code ashlar.rpc.client.} or {@code
 *   ashlar.rpc.server.}</caption>
 *   <tr><th>name</th><th>tags</th><th>what it is</th></tr>
 *   <tr><td>{@code calls}</td><td>{@code method}, {@code code}</td><td>calls that have ended; the code
 *   is {@code ok} or a {@link StatusCode} in lower case</td></tr>
 *   <tr><td>{@code duration}</td><td>{@code method}</td><td>number and total duration</td></tr>
 *   <tr><td>{@code duration.bucket}</td><td>{@code method}, {@code le}</td><td>calls that took less
 *   than {@code le} seconds, for quantiles</td></tr>
 * </table>
 *
 * <p>All meters also have the tag {@code name}. Those of a client count attempts, so a retried call
 * counts twice. All meters read at the time of the scrape what is counted anyway. Closing the
 * client or server removes them, and a successor with the same name replaces them. Needs {@code
 * io.micrometer:micrometer-core}, which is an optional dependency.
 */
public final class RpcMetrics implements MeterBinder {
  private static final double SECOND = 1e9;
  private static final String ENDED = "Calls that have ended";

  private final @Nullable RpcClient client;
  private final @Nullable RpcServer server;
  private final Tags tags;

  /**
   * Creates the meters of a client.
   *
   * @param client the client, whose later methods are measured, too
   */
  public RpcMetrics(RpcClient client) {
    this(client, Tags.empty());
  }

  /**
   * Creates the meters of a client.
   *
   * @param client the client
   * @param tags further tags of all meters
   */
  public RpcMetrics(RpcClient client, Iterable<Tag> tags) {
    this.client = Objects.requireNonNull(client, "client");
    this.server = null;
    this.tags = Tags.of(tags).and("name", client.name());
  }

  /**
   * Creates the meters of a server.
   *
   * @param server the server
   */
  public RpcMetrics(RpcServer server) {
    this(server, Tags.empty());
  }

  /**
   * Creates the meters of a server.
   *
   * @param server the server
   * @param tags further tags of all meters
   */
  public RpcMetrics(RpcServer server, Iterable<Tag> tags) {
    this.server = Objects.requireNonNull(server, "server");
    this.client = null;
    this.tags = Tags.of(tags).and("name", server.name());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    MeterSet meters = new MeterSet(registry);
    if (client != null) {
      client.engine().follow(new Binding(registry, meters, "ashlar.rpc.client.", tags)::add);
      client.onClose(meters::remove);
    }
    if (server != null) {
      server.engine().follow(new Binding(registry, meters, "ashlar.rpc.server.", tags)::add);
      server.onClose(meters::remove);
    }
  }

  /** Registers the meters of the methods of one client or server. */
  private record Binding(MeterRegistry registry, MeterSet meters, String prefix, Tags common) {
    void add(String method, CallStats stats) {
      Tags tags = common.and("method", method);
      count("calls", tags.and("code", "ok"), ENDED, stats, s -> s.count(null));
      for (StatusCode code : StatusCode.values()) {
        String name = code.name().toLowerCase(Locale.ROOT);
        count("calls", tags.and("code", name), ENDED, stats, s -> s.count(code));
      }
      FunctionTimer.Builder<CallStats> duration =
          FunctionTimer.builder(
              prefix + "duration",
              stats,
              CallStats::total,
              CallStats::totalNanos,
              TimeUnit.NANOSECONDS);
      meters.add(
          prefix + "duration",
          tags,
          () -> duration.tags(tags).description(ENDED).register(registry));
      for (int i = 0; i < CallStats.BUCKETS; i++) {
        int bucket = i;
        long end = CallStats.endOf(bucket);
        String seconds = end == Long.MAX_VALUE ? "+Inf" : String.valueOf(end / SECOND);
        count(
            "duration.bucket",
            tags.and("le", seconds),
            "Calls that took less than le seconds",
            stats,
            s -> s.countUpTo(bucket));
      }
    }

    private void count(
        String name,
        Tags tags,
        String description,
        CallStats stats,
        ToDoubleFunction<CallStats> value) {
      FunctionCounter.Builder<CallStats> meter =
          FunctionCounter.builder(prefix + name, stats, value);
      meters.add(
          prefix + name, tags, () -> meter.tags(tags).description(description).register(registry));
    }
  }
}
