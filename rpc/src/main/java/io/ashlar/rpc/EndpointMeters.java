package io.ashlar.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.resilience.meter.MeterSet;
import io.ashlar.rpc.client.Servers;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The meters of each server of one client. They follow the servers that join and leave. */
final class EndpointMeters {
  private static final String CONNECTED = "ashlar.rpc.client.endpoint.connected";
  private static final String LATENCY = "ashlar.rpc.client.endpoint.latency";
  private static final String FAILURES = "ashlar.rpc.client.endpoint.failures";

  private final Servers servers;
  private final MeterSet meters;
  private final Tags common;

  @GuardedBy("this")
  private final Map<String, List<Meter>> metersById = new HashMap<>();

  EndpointMeters(Servers servers, MeterSet meters, Tags common) {
    this.servers = servers;
    this.meters = meters;
    this.common = common;
  }

  synchronized void update(Set<String> ids) {

    metersById.forEach((id, own) -> {
      if (!ids.contains(id)) {
        own.forEach(meters::remove);
      }
    });
    metersById.keySet().retainAll(ids);
    for (String id : ids) {
      metersById.computeIfAbsent(id, this::register);
    }
  }

  private List<Meter> register(String id) {
    Tags tags = common.and("endpoint", id);

    Meter connected =
        meters.add(
            CONNECTED,
            tags,
            Gauge.builder(CONNECTED, servers, all -> all.isConnected(id) ? 1 : 0)
                    .tags(tags)
                    .description("1 while the client has a connection to the server")
                ::register);
    Meter latency =
        meters.add(
            LATENCY,
            tags,
            FunctionTimer.builder(
                        LATENCY,
                        servers,
                        all -> all.totals(id).succeeded(),
                        all -> all.totals(id).latencyNanos(),
                        TimeUnit.NANOSECONDS)
                    .tags(tags)
                    .description("Successful calls to the server")
                ::register);
    Meter failures =
        meters.add(
            FAILURES,
            tags,
            FunctionCounter.builder(FAILURES, servers, all -> all.totals(id).failed())
                    .tags(tags)
                    .description("Calls that count against the server, such as timeouts")
                ::register);
    // They are null once the client is closed.
    return Stream.of(connected, latency, failures).filter(Objects::nonNull).toList();
  }
}
