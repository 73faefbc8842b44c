package io.ashlar.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.rpc.RpcClientBuilder;
import io.ashlar.rpc.RpcServerBuilder;
import io.ashlar.spring.rpc.RpcClients;
import io.ashlar.spring.rpc.RpcCustomizer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.io.Serializable;
import java.net.ServerSocket;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

@Tag("server")
class RpcTest {
  public interface Prices {
    int of(String item);
  }

  @RpcService
  static class PriceList implements Prices, Serializable {
    private static final long serialVersionUID = 1L;
    static final CompletableFuture<Boolean> ENTERED = new CompletableFuture<>();
    static final CompletableFuture<Integer> SLOW = new CompletableFuture<>();

    @Override
    public int of(String item) {
      return item.equals("slow") && ENTERED.complete(true) ? SLOW.join() : item.length();
    }
  }

  @RpcService(interfaces = Prices.class)
  static class Free implements Prices, Runnable, HealthCheck {
    @Override
    public int of(String item) {
      return 0;
    }

    @Override
    public void run() {}

    @Override
    public String name() {
      return "free";
    }

    @Override
    public Map<String, ?> healthDetails() {
      return Map.of();
    }
  }

  record Checkout(@Qualifier("remote") Prices prices) {}

  private static ApplicationContextRunner server(Class<?> service) {
    return Applications.runner(service)
        .withPropertyValues("ashlar.rpc.server.port=0", "ashlar.rpc.server.address=127.0.0.1");
  }

  private static ApplicationContextRunner clientOf(ApplicationContext server) {
    return Applications.runner(Checkout.class)
        .withPropertyValues(
            "ashlar.rpc.clients.remote.services=" + Prices.class.getName(),
            "ashlar.rpc.clients.remote.addresses=127.0.0.1:"
                + server.getEnvironment().getProperty("local.rpc.port"),
            "ashlar.rpc.clients.remote.policy=round-robin",
            "ashlar.rpc.clients.remote.max-attempts=2",
            "ashlar.rpc.clients.remote.timeout=1m");
  }

  @Test
  void injectedClientCallsAServiceAndShutdownDrainsItsCalls() {
    server(PriceList.class)
        .withPropertyValues("ashlar.rpc.server.drain-time=1m")
        .run(server ->
            clientOf(server)
                .run(client -> {
                  Prices prices = client.getBean(Checkout.class).prices();
                  assertThat(prices.of("tea")).isEqualTo(3);
                  CompletableFuture<Integer> slow =
                      CompletableFuture.supplyAsync(() -> prices.of("slow"));
                  PriceList.ENTERED.join();
                  HealthCheck health = server.getBean("ashlarRpcServer", HealthCheck.class);

                  Thread shutdown = new Thread(server::close);
                  shutdown.start();
                  await().until(() -> !health.healthDetails().containsKey("port"));
                  assertThat(shutdown.isAlive()).isTrue();
                  PriceList.SLOW.complete(42);

                  assertThat(slow.join()).isEqualTo(42);
                  shutdown.join();
                }));
  }

  // snippet: rpc-token
  static class TokenAuthentication implements RpcCustomizer {
    private final String token;

    TokenAuthentication(String token) {
      this.token = token;
    }

    @Override
    public void customize(RpcServerBuilder server) {
      server.authenticator(call -> isValid(call.metadata().get("token")) ? () -> "checkout" : null);
    }

    @Override
    public void customize(String name, RpcClientBuilder client) {
      client.interceptor(call -> call.setMetadata(call.metadata().with("token", token)));
    }

    private boolean isValid(String given) {
      return given != null && MessageDigest.isEqual(token.getBytes(UTF_8), given.getBytes(UTF_8));
    }
  }

  // end

  @Test
  void authenticatorAdmitsOnlyTheClientsWithTheToken() {
    server(Free.class)
        .withBean(RpcCustomizer.class, () -> new TokenAuthentication("secret"))
        .run(server -> {
          clientOf(server)
              .withBean(RpcCustomizer.class, () -> new TokenAuthentication("secret"))
              .run(
                  client -> assertThat(client.getBean(Checkout.class).prices().of("tea")).isZero());
          clientOf(server)
              .run(stranger ->
                  assertThatThrownBy(() -> stranger.getBean(Checkout.class).prices().of("tea"))
                      .hasMessageContaining("UNAUTHENTICATED"));
        });
  }

  @Test
  void customizersAndMetersReachBothSides() {
    List<String> seen = new CopyOnWriteArrayList<>();
    RpcCustomizer customizer =
        new RpcCustomizer() {
          @Override
          public void customize(String name, RpcClientBuilder client) {
            client.interceptor(call -> seen.add(name));
          }
        };
    server(Free.class)
        .withBean(RpcCustomizer.class, () -> customizer)
        .run(server ->
            clientOf(server)
                .withBean(RpcCustomizer.class, () -> customizer)
                .run(client -> {
                  MeterRegistry registry = new SimpleMeterRegistry();
                  server.getBean("ashlarRpcMetrics", MeterBinder.class).bindTo(registry);
                  client.getBean("ashlarRpcMetrics", MeterBinder.class).bindTo(registry);

                  client.getBean(Prices.class).of("tea");

                  assertThat(seen).containsExactly("remote");
                  assertThat(registry.get("ashlar.rpc.server.calls").meters()).isNotEmpty();
                  assertThat(registry.get("ashlar.rpc.client.calls").meters()).isNotEmpty();
                  RpcClients clients = client.getBean(RpcClients.class);
                  assertThat(clients.healthDetails()).containsKey("remote");
                  assertThatThrownBy(() -> clients.get("other"))
                      .hasMessageContaining("the clients are [remote]");
                }));
  }

  @Test
  void callsAreObservedOnBothSidesAndLostLogLinesAreMeasured() {
    List<String> started = new CopyOnWriteArrayList<>();
    ObservationRegistry observations = ObservationRegistry.create();
    observations.observationConfig().observationHandler(context -> started.add(context.getName()));
    server(Free.class)
        .withBean(ObservationRegistry.class, () -> observations)
        .run(server ->
            clientOf(server)
                .withBean(ObservationRegistry.class, () -> observations)
                .run(client -> {
                  MeterRegistry registry = new SimpleMeterRegistry();
                  registry.config().meterFilter(client.getBean(MeterFilter.class));
                  observations
                      .observationConfig()
                      .observationHandler(DefaultMeterObservationHandler.builder(registry).build());

                  client.getBean(Prices.class).of("tea");

                  assertThat(started).containsExactly("ashlar.rpc.client", "ashlar.rpc.server");
                  assertThat(registry.getMeters()).isEmpty();
                }));
  }

  @Test
  void portThatIsInUseIsNamedUnlessTheServerIsDisabled() throws IOException {
    try (ServerSocket taken = new ServerSocket(0)) {
      ApplicationContextRunner runner =
          server(Free.class).withPropertyValues("ashlar.rpc.server.port=" + taken.getLocalPort());

      runner.run(context ->
          assertThat(Applications.messages(context.getStartupFailure()))
              .contains("ashlar.rpc.server.port"));
      runner
          .withPropertyValues("ashlar.rpc.server.enabled=false")
          .run(context ->
              assertThat(context.getBean("ashlarRpcServer", HealthCheck.class).isUp()).isTrue());
    }
  }
}
