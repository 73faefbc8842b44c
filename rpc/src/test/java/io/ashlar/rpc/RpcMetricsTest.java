package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.TcpTransport;
import io.ashlar.resilience.meter.MeterSet;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.cumulative.CumulativeTimer;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.distribution.pause.PauseDetector;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What both sides tell the operators and the load balancer. */
class RpcMetricsTest {
  interface Work {
    String run(String how);
  }

  interface Later {
    CompletableFuture<String> run();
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

  @ParameterizedTest
  @CsvSource({"01, ashlar.rpc.server, ashlar.rpc.client", "00, none, none"})
  void durationIsRecordedInTheSpanOfASampledCallAndCannotFailIt(
      String flags, String serverSpan, String clientSpan) {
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
                Observation span = observations.getCurrentObservation();
                current.add(span == null ? "none" : span.getContext().getName());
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
                .interceptor(call ->
                    call.setMetadata(call.metadata().with("traceparent", "00-a-b-" + flags)))
                .interceptor(tracing)
                .timeout(Duration.ofMinutes(1))
                .address("localhost", server.port())
                .build()) {
      new RpcMetrics(client).bindTo(registry);
      new RpcMetrics(server).bindTo(registry);

      assertThat(client.service(Work.class).run("a")).isEqualTo("a");

      await()
          .untilAsserted(
              () -> assertThat(current).containsExactlyInAnyOrder(serverSpan, clientSpan));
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

      assertThat(probe.probe(endpoint, Duration.ofMinutes(1)).join()).isTrue();
      probe.send(endpoint, load::complete);
      assertThat(load.join().inFlight()).isZero();

      server.close();
      assertThat(probe.probe(endpoint, Duration.ofMinutes(1)).join()).isFalse();
    }
  }

  @Test
  @Timeout(120)
  void clientCancellationDoesNotCountAsAServerError() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    CompletableFuture<Void> entered = new CompletableFuture<>();
    Later pending =
        () -> {
          entered.complete(null);
          return new CompletableFuture<>();
        };
    try (RpcServer server = RpcServer.builder().service(Later.class, pending).build();
        RpcClient client =
            RpcClient.builder()
                .timeout(Duration.ofHours(1))
                .address("localhost", server.port())
                .build()) {
      new RpcMetrics(server).bindTo(registry);
      CompletableFuture<String> call = client.service(Later.class).run();
      entered.join();

      call.cancel(true);

      await()
          .forever()
          .until(() ->
              registry.find("ashlar.rpc.server.calls").tag("code", "cancelled").meter() != null);
      assertThat(registry.get("ashlar.rpc.server.errors").functionCounters())
          .allMatch(errors -> errors.count() == 0);
    }
  }

  @Test
  void secondClientWithTheSameNameIsReported() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    LogCapture log = LogCapture.of(MeterSet.class).level(Level.WARN);
    try (log;
        RpcClient first = RpcClient.builder().name("twin").address("localhost", 1).build();
        RpcClient second = RpcClient.builder().name("twin").address("localhost", 1).build()) {
      for (RpcClient client : List.of(first, second)) {
        client.service(Work.class);
        new RpcMetrics(client).bindTo(registry);
      }
    }

    assertThat(log.messages())
        .filteredOn(line -> line.contains("twin"))
        .singleElement()
        .asString()
        .contains("give each a name");
  }
}
