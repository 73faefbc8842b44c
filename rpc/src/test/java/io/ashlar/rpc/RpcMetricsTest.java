package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.TcpTransport;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.cumulative.CumulativeTimer;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.distribution.pause.PauseDetector;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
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
              if (how.equals("break")) {
                throw new RpcException(StatusCode.DATA_LOSS, how);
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
        Timer duration = registry.get(side + "duration").timer();
        assertThat(duration.count()).isEqualTo(3);
        assertThat(duration.totalTime(TimeUnit.NANOSECONDS)).isPositive();
        assertThat(duration.takeSnapshot().histogramCounts()).hasSize(13);
        assertThat(registry.get(side + "errors").functionCounter().count()).isZero();
      }
      assertThat(registry.get("ashlar.rpc.client.calls").tag("name", "work").meters()).isNotEmpty();
    }
  }

  /** Prometheus sees no increase in a counter that is born at 1. */
  @Test
  void errorsExistAtZeroWhileCodesAppearWhenTheyOccur() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (RpcServer server = server();
        RpcClient client =
            RpcClient.builder()
                .timeout(Duration.ofMinutes(1))
                .address("localhost", server.port())
                .build()) {
      Work work = client.service(Work.class);
      assertThatThrownBy(() -> work.run("fail")).isInstanceOf(RpcException.class);
      new RpcMetrics(client).bindTo(registry);
      FunctionCounter errors = registry.get("ashlar.rpc.client.errors").functionCounter();
      assertThat(errors.count()).isZero();

      assertThatThrownBy(() -> work.run("break")).isInstanceOf(RpcException.class);

      assertThat(errors.count()).isEqualTo(1);
      assertThat(registry.get("ashlar.rpc.client.calls").meters())
          .map(meter -> meter.getId().getTag("code"))
          .containsExactlyInAnyOrder("ok", "not_found", "data_loss");
    }
  }

  @Test
  void durationIsRecordedInTheSpanOfItsCallAndCannotFailIt() {
    ObservationRegistry observations = ObservationRegistry.create();
    observations.observationConfig().observationHandler(context -> true);
    List<String> current = new CopyOnWriteArrayList<>();
    SimpleMeterRegistry registry =
        new SimpleMeterRegistry() {
          @Override
          protected Timer newTimer(
              Meter.Id id, DistributionStatisticConfig config, PauseDetector pauses) {
            return new CumulativeTimer(id, clock, config, pauses, TimeUnit.SECONDS) {
              @Override
              protected void recordNonNegative(long amount, TimeUnit unit) {
                current.add(observations.getCurrentObservation().getContext().getName());
                throw new IllegalStateException("a broken registry");
              }
            };
          }
        };
    RpcTracing tracing = new RpcTracing(observations);
    try (RpcServer server =
            RpcServer.builder().interceptor(tracing).service(Work.class, how -> how).build();
        RpcClient client =
            RpcClient.builder()
                .interceptor(tracing)
                .timeout(Duration.ofMinutes(1))
                .address("localhost", server.port())
                .build()) {
      new RpcMetrics(client).bindTo(registry);
      new RpcMetrics(server).bindTo(registry);

      assertThat(client.service(Work.class).run("a")).isEqualTo("a");

      await()
          .untilAsserted(() ->
              assertThat(current)
                  .containsExactlyInAnyOrder("ashlar.rpc.server", "ashlar.rpc.client"));
    }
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
