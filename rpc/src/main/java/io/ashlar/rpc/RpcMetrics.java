package io.ashlar.rpc;

import io.ashlar.rpc.call.CallStats;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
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
 * <p>All meters also have the tag {@code name}. Those of a client count attempts, so a repeated
 * call counts twice. All meters read at the time of the scrape what is counted anyway. Needs {@code
 * io.micrometer:micrometer-core}, which is an optional dependency.
 */
public final class RpcMetrics implements MeterBinder {
  private static final double SECOND = 1e9;

  private final @Nullable RpcClient client;
  private final @Nullable RpcServer server;

  /**
   * Creates the meters of a client.
   *
   * @param client the client, whose later methods are measured, too
   */
  public RpcMetrics(RpcClient client) {
    this.client = Objects.requireNonNull(client, "client");
    this.server = null;
  }

  /**
   * Creates the meters of a server.
   *
   * @param server the server
   */
  public RpcMetrics(RpcServer server) {
    this.client = null;
    this.server = Objects.requireNonNull(server, "server");
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    if (client != null) {
      client.engine().follow(binder(registry, "ashlar.rpc.client.", client.name()));
    }
    if (server != null) {
      server.engine().follow(binder(registry, "ashlar.rpc.server.", server.name()));
    }
  }

  private static BiConsumer<String, CallStats> binder(
      MeterRegistry registry, String prefix, String name) {
    return (method, stats) ->
        bind(registry, prefix, Tags.of("name", name, "method", method), stats);
  }

  private static void bind(MeterRegistry registry, String prefix, Tags tags, CallStats stats) {
    count(registry, prefix, tags, stats, null);
    for (StatusCode code : StatusCode.values()) {
      count(registry, prefix, tags, stats, code);
    }
    FunctionTimer.builder(
            prefix + "duration",
            stats,
            CallStats::total,
            CallStats::totalNanos,
            TimeUnit.NANOSECONDS)
        .tags(tags)
        .description("Calls that have ended")
        .register(registry);
    for (int i = 0; i < CallStats.BUCKETS; i++) {
      int bucket = i;
      long end = CallStats.endOf(bucket);
      String seconds = end == Long.MAX_VALUE ? "+Inf" : String.valueOf(end / SECOND);
      FunctionCounter.builder(prefix + "duration.bucket", stats, s -> s.countUpTo(bucket))
          .tags(tags.and("le", seconds))
          .description("Calls that took less than le seconds")
          .register(registry);
    }
  }

  private static void count(
      MeterRegistry registry,
      String prefix,
      Tags tags,
      CallStats stats,
      @Nullable StatusCode code) {
    String name = code == null ? "ok" : code.name().toLowerCase(Locale.ROOT);
    FunctionCounter.builder(prefix + "calls", stats, s -> s.count(code))
        .tags(tags.and("code", name))
        .description("Calls that have ended")
        .register(registry);
  }
}
