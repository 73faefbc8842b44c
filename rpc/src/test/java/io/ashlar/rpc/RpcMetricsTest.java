package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.TcpTransport;
import io.ashlar.rpc.call.CallStats;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What both sides tell the operators and the load balancer. */
class RpcMetricsTest {
  interface Work {
    String run(String how);
  }

  private static RpcServer server() {
    return RpcServer.builder()
        .service(
            Work.class,
            how -> {
              if (how.equals("fail")) {
                throw new RpcException(StatusCode.NOT_FOUND, how);
              }
              return how;
            })
        .drainTime(Duration.ofHours(1))
        .build();
  }

  @Test
  void countsCallsByMethodAndCode() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (RpcServer server = server();
        RpcClient client =
            RpcClient.builder().name("work").address("localhost", server.port()).build()) {
      new RpcMetrics(client).bindTo(registry);
      new RpcMetrics(server).bindTo(registry);
      Work work = client.service(Work.class);
      work.run("a");
      work.run("b");
      assertThatThrownBy(() -> work.run("fail")).isInstanceOf(RpcException.class);

      for (String side : new String[] {"ashlar.rpc.client.", "ashlar.rpc.server."}) {
        assertThat(registry.get(side + "calls").tag("code", "ok").functionCounter().count())
            .isEqualTo(2);
        assertThat(registry.get(side + "calls").tag("code", "not_found").functionCounter().count())
            .isEqualTo(1);
        assertThat(registry.get(side + "duration").functionTimer().count()).isEqualTo(3);
        assertThat(registry.get(side + "duration").functionTimer().totalTime(TimeUnit.NANOSECONDS))
            .isPositive();
        assertThat(
                registry.get(side + "duration.bucket").tag("le", "+Inf").functionCounter().count())
            .isEqualTo(3);
      }
      assertThat(registry.get("ashlar.rpc.client.calls").tag("name", "work").meters()).isNotEmpty();
    }
  }

  @Test
  void bucketsDivideCallsByTheirDuration() {
    CallStats stats = new CallStats();
    for (long nanos : new long[] {-1, 0, 16_383, 16_384, 1_000_000, Long.MAX_VALUE}) {
      stats.add(null, nanos);
    }

    assertThat(stats.countUpTo(0)).isEqualTo(3);
    assertThat(stats.countUpTo(1)).isEqualTo(4);
    assertThat(CallStats.endOf(0)).isEqualTo(16_384);
    assertThat(stats.countUpTo(CallStats.BUCKETS - 2)).isEqualTo(5);
    assertThat(stats.countUpTo(CallStats.BUCKETS - 1)).isEqualTo(6);
  }

  /** The server waits for its clients to leave, and so must the probe. */
  @Test
  @Timeout(60)
  @SuppressWarnings("try") // closed early to see the response of a closed server
  void probeReportsHealthAndLoad() {
    try (RpcServer server = server();
        TcpTransport transport = TcpTransport.ofDefaults();
        RpcProbe probe = RpcProbe.of(transport)) {
      Endpoint endpoint = Endpoint.of("a", "localhost", server.port());
      CompletableFuture<LoadReport> load = new CompletableFuture<>();

      assertThat(probe.probe(endpoint, Duration.ofSeconds(10)).join()).isTrue();
      probe.send(endpoint, load::complete);
      assertThat(load.join().inFlight()).isZero();

      server.close();
      assertThat(probe.probe(endpoint, Duration.ofSeconds(10)).join()).isFalse();
    }
  }
}
