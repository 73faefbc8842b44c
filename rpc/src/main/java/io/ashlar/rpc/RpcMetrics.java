package io.ashlar.rpc;

import io.ashlar.resilience.meter.MeterSet;
import io.ashlar.rpc.call.CallStats;
import io.ashlar.rpc.client.Servers;
import io.ashlar.rpc.server.MemoryBudget;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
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
 *   is {@code ok} or a {@link StatusCode} in lower case, which appears with its first call</td></tr>
 *   <tr><td>{@code errors}</td><td>{@code method}</td><td>calls that failed through no fault of the
 *   caller: unknown, deadline exceeded, resource exhausted (except for a rate limit),
 *   unimplemented, internal, unavailable and data loss. It exists from the start, so an alert sees
 *   the first error</td></tr>
 *   <tr><td>{@code duration}</td><td>{@code method}</td><td>a histogram from 0.25 ms to 10 s, with
 *   exemplars if {@link RpcTracing} is used. A {@code MeterFilter} can change its buckets</td></tr>
 *   <tr><td>{@code buffered}</td><td></td><td>on a server only: the bytes that count against {@code
 *   maxBufferedBytes}</td></tr>
 *   <tr><td>{@code endpoint.connected}</td><td>{@code endpoint}</td><td>on a client only: 1 while
 *   it has a connection to the server with that id, and otherwise 0</td></tr>
 *   <tr><td>{@code endpoint.latency}</td><td>{@code endpoint}</td><td>on a client only: the number
 *   and the total duration of that server's successful unary calls</td></tr>
 *   <tr><td>{@code endpoint.failures}</td><td>{@code endpoint}</td><td>on a client only: the unary
 *   calls that count against that server, such as timeouts</td></tr>
 * </table>
 *
 * <p>All meters also have the tag {@code name}. The meters of a server are removed when it leaves
 * the client's source. Client meters count attempts, so a retried call counts twice. Closing the
 * client or server removes them, and a successor with the same name replaces them, with a warning
 * if the first is still open. Needs {@code io.micrometer:micrometer-core}, which is an optional
 * dependency.
 */
public final class RpcMetrics implements MeterBinder {
  private static final Duration[] BUCKETS =
      DoubleStream.of(0.25, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000)
          .mapToObj(millis -> Duration.ofNanos((long) (millis * 1e6)))
          .toArray(Duration[]::new);
  private static final String BUFFERED = "ashlar.rpc.server.buffered";
  private static final String ENDED = "Calls that have ended";

  private final @Nullable RpcClient client;
  private final @Nullable RpcServer server;
  private final Tags tags;

  /**
   * Creates the meters of a client.
   *
   * @param client the client; services that are obtained from it later are measured too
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
      client.engine().follow(new Binding(meters, "ashlar.rpc.client.", tags)::add);
      Servers servers = client.engine().servers();
      servers.follow(new EndpointMeters(servers, meters, tags)::update);
      client.onClose(meters::remove);
    }
    if (server != null) {
      server.engine().follow(new Binding(meters, "ashlar.rpc.server.", tags)::add);
      meters.add(
          BUFFERED,
          tags,
          Gauge.builder(BUFFERED, server.engine().handlers().budget(), MemoryBudget::usedBytes)
                  .tags(tags)
                  .baseUnit("bytes")
                  .description("The memory that counts against maxBufferedBytes")
              ::register);
      server.onClose(meters::remove);
    }
  }

  /** Registers the meters of the methods of one client or server. */
  private record Binding(MeterSet meters, String prefix, Tags common) {
    void add(String method, CallStats stats) {
      Tags tags = common.and("method", method);
      count("calls", tags.and("code", "ok"), ENDED, stats, s -> s.count(null));
      count(
          "errors",
          tags,
          "Calls that failed through no fault of the caller",
          stats,
          CallStats::errors);
      Timer.Builder histogram =
          Timer.builder(prefix + "duration")
              .tags(tags)
              .description(ENDED)
              .serviceLevelObjectives(BUCKETS);
      Timer duration = meters.add(prefix + "duration", tags, histogram::register);
      if (duration == null) {
        return;
      }
      Set<StatusCode> shown = ConcurrentHashMap.newKeySet();
      stats.addListener((code, nanos) -> {
        duration.record(nanos, TimeUnit.NANOSECONDS);
        if (code != null && !shown.contains(code) && shown.add(code)) {
          show(code, tags, stats);
        }
      });
      for (StatusCode code : StatusCode.values()) {
        if (stats.count(code) > 0 && shown.add(code)) {
          show(code, tags, stats);
        }
      }
    }

    private void show(StatusCode code, Tags tags, CallStats stats) {
      count(
          "calls",
          tags.and("code", code.name().toLowerCase(Locale.ROOT)),
          ENDED,
          stats,
          s -> s.count(code));
    }

    private void count(
        String name,
        Tags tags,
        String description,
        CallStats stats,
        ToDoubleFunction<CallStats> value) {
      FunctionCounter.Builder<CallStats> meter =
          FunctionCounter.builder(prefix + name, stats, value);
      meters.add(prefix + name, tags, meter.tags(tags).description(description)::register);
    }
  }
}
