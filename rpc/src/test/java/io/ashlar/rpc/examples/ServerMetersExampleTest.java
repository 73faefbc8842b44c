package io.ashlar.rpc.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.rpc.Idempotent;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcMetrics;
import io.ashlar.rpc.RpcServer;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How an operator finds the server that is gone, or slow, in the meters of a client. */
class ServerMetersExampleTest {
  interface Prices {
    @Idempotent
    long cents();
  }

  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final RpcServer fast = RpcServer.builder().service(Prices.class, () -> 250).build();
  private final Timer needlessWork = new SimpleMeterRegistry().timer("needless.work");
  private final RpcServer slow = RpcServer.builder().service(Prices.class, this::slowPrice).build();
  private final Endpoint fastEndpoint = Endpoint.of("fast", "127.0.0.1", fast.port());
  private final EndpointFeed servers =
      new EndpointFeed(List.of(fastEndpoint, Endpoint.of("slow", "127.0.0.1", slow.port())));
  private final RpcClient client =
      RpcClient.builder().source(servers).timeout(Duration.ofMinutes(1)).build();

  @BeforeEach
  void bindTheMeters() {
    // snippet: meters
    new RpcMetrics(client).bindTo(registry);
    // end
    eventually(() -> assertThat(connected("fast") + connected("slow")).isEqualTo(2));
  }

  @AfterEach
  void close() {
    client.close();
    fast.close();
    slow.close();
  }

  private long slowPrice() {
    needlessWork.record(() -> BigInteger.TEN.pow(100_000).toString());
    return 250;
  }

  private double connected(String id) {
    return registry.get("ashlar.rpc.client.endpoint.connected").tag("endpoint", id).gauge().value();
  }

  @Test
  void gaugeShowsThatOneOfTwoServersIsGoneWhileCallsStillSucceed() {
    slow.close();

    eventually(() -> assertThat(connected("slow")).isZero());
    assertThat(connected("fast")).isOne();
    assertThat(client.service(Prices.class).cents()).isEqualTo(250);
  }

  @Test
  void latencyShowsWhichServerIsSlow() {
    FunctionTimer latency =
        registry.get("ashlar.rpc.client.endpoint.latency").tag("endpoint", "slow").functionTimer();

    while (latency.count() == 0) {
      client.service(Prices.class).cents();
    }

    double nanosOfWork = needlessWork.totalTime(TimeUnit.NANOSECONDS);
    eventually(
        () -> assertThat(latency.totalTime(TimeUnit.NANOSECONDS)).isGreaterThan(nanosOfWork));
    assertThat(registry.get("ashlar.rpc.client.endpoint.failures").functionCounters())
        .allMatch(failures -> failures.count() == 0);
  }

  @Test
  void metersOfAServerLeaveWithIt() {
    servers.publish(List.of(fastEndpoint));

    assertThat(registry.getMeters())
        .map(meter -> meter.getId().getTag("endpoint"))
        .containsOnly("fast");
    client.close();
    assertThat(registry.getMeters()).isEmpty();
  }
}
