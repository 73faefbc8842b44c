package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigStore;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.ServiceRegistry;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.spring.rpc.RpcClients;
import io.ashlar.testkit.process.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Applications that find each other, and take properties from a store. */
class CoordinationTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final String members = "only=localhost:" + FreePorts.next();
  private final RaftNode node =
      RaftNode.builder(Cluster.of("only", members))
          .inMemory()
          .stateMachine(new MapStateMachine())
          .serveClients()
          .build();
  private final Coordinator operator = RaftCoordinator.of(ReplicatedMap.of(node.client()));

  public interface Stock {
    int count();
  }

  @RpcService
  static class Warehouse implements Stock {
    @Override
    public int count() {
      return 7;
    }
  }

  @RestController
  static class Prices {
    @GetMapping("/tea")
    String tea() {
      return "3.50";
    }
  }

  record Greeter(@Value("${greeting:none}") String greeting) {}

  @ConditionalOnProperty("sale")
  static class Sale {}

  /** Stops just before the servers begin to drain. */
  static class Witness implements SmartLifecycle {
    Runnable onStop = () -> {};
    private boolean isRunning;

    @Override
    public void start() {
      isRunning = true;
    }

    @Override
    public void stop() {
      isRunning = false;
      onStop.run();
    }

    @Override
    public boolean isRunning() {
      return isRunning;
    }

    @Override
    public int getPhase() {
      return DEFAULT_PHASE - 1023;
    }
  }

  @AfterEach
  void stop() {
    operator.close();
    node.close();
  }

  @Test
  @Tag("ci")
  void serversRegisterWhileTheyAreReadyAndClientsFindThemByName() {
    String yaml =
        """
        server.port: 0
        ashlar:
          coordination:
            raft.members: %s
            timeout: 1m
            time-to-live: 1m
            registration: {service: prices, rpc-service: stock, host: localhost, zone: eu-1}
          http.discovery: true
          rpc:
            server.port: 0
            clients.stock.timeout: 1m
        """
            .formatted(members);
    ServiceRegistry registry = operator.registry();
    List<Endpoint> beforeDraining = new ArrayList<>(List.of(Endpoint.of("not stopped", "host", 1)));

    try (ConfigurableApplicationContext app =
        Applications.builder(yaml, Prices.class, Warehouse.class, Witness.class)
            .web(WebApplicationType.SERVLET)
            .run()) {
      RestClient prices = app.getBean(RestClient.Builder.class).baseUrl("lb://prices").build();
      await()
          .atMost(LONG)
          .ignoreExceptions()
          .until(() -> "3.50".equals(prices.get().uri("/tea").retrieve().body(String.class)));
      assertThat(app.getBean(RpcClients.class).get("stock").service(Stock.class).count())
          .isEqualTo(7);
      assertThat(registry.lookup("prices")).extracting(Endpoint::zone).containsExactly("eu-1");
      assertThat(app.getBean(MeterRegistry.class).getMeters())
          .extracting(meter -> meter.getId().getTag("name"))
          .contains("prices");
      assertThat(app.getBean(MeterRegistry.class).find("ashlar.coordination.outages").gauge())
          .isNotNull();
      assertThat(
              app.getBean("ashlarCoordinationHealth", HealthCheck.class).healthDetails().toString())
          .contains("in prices is active");

      AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
      assertThat(registry.lookup("prices")).isEmpty();
      AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);
      assertThat(registry.lookup("stock")).hasSize(1);
      app.getBean(Witness.class).onStop = () -> beforeDraining.retainAll(registry.lookup("prices"));
      beforeDraining.addAll(registry.lookup("prices"));
    }

    assertThat(beforeDraining).isEmpty();
  }

  @Test
  @Tag("ci")
  void storedValuesPrecedeFilesFollowChangesAndSurviveAnOutage(@TempDir Path folder) {
    ConfigStore config = operator.config("shop", ConfigOptions.of());
    config.update(values -> values.with("greeting", "hello").with("sale", "true"));
    String yaml =
        """
        greeting: from the file
        ashlar.coordination: {raft.members: '%s', timeout: 1m, config: {name: shop, local-copy: '%s'}}
        """
            .formatted(members, folder.resolve("shop.properties"));
    Coordinator coordinator;

    try (ConfigurableApplicationContext app =
        Applications.builder(yaml, Greeter.class, Sale.class).run()) {
      coordinator = app.getBean(Coordinator.class);
      assertThat(app.getBean(Greeter.class).greeting()).isEqualTo("hello");
      assertThat(app.getBeansOfType(Sale.class)).hasSize(1);
      config.update(values -> values.with("greeting", "welcome"));
      await()
          .atMost(LONG)
          .until(() -> "welcome".equals(app.getEnvironment().getProperty("greeting")));
    }
    assertThat(coordinator.describe()).endsWith("closed");
    stop();

    try (ConfigurableApplicationContext app = Applications.builder(yaml, Greeter.class).run()) {
      assertThat(app.getBean(Greeter.class).greeting()).isEqualTo("welcome");
    }
  }

  /** The web server listens on all interfaces, and the rpc server on one. */
  @Test
  @Tag("ci")
  void eachServerRegistersAnAddressThatClientsCanReach() {
    Applications.runner(Warehouse.class)
        .withPropertyValues(
            "server.address=0.0.0.0",
            "local.server.port=8080",
            "ashlar.rpc.server.port=0",
            "ashlar.rpc.server.address=localhost",
            "ashlar.coordination.raft.members=" + members,
            "ashlar.coordination.timeout=1m",
            "ashlar.coordination.time-to-live=1m",
            "ashlar.coordination.registration.service=prices",
            "ashlar.coordination.registration.rpc-service=stock")
        .run(app -> {
          AvailabilityChangeEvent.publish(
              app.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);

          assertThat(operator.registry().lookup("prices"))
              .extracting(Endpoint::id)
              .containsExactly(InetAddress.getLocalHost().getHostAddress() + ":8080");
          assertThat(operator.registry().lookup("stock"))
              .extracting(Endpoint::id)
              .containsExactly("localhost:" + app.getEnvironment().getProperty("local.rpc.port"));
        });
  }

  @Test
  void raftMemberUsesItsOwnGroupAsTheBackend(@TempDir Path folder) {
    var member =
        Applications.runner(Greeter.class)
            .withPropertyValues(
                "ashlar.cluster.self=a",
                "ashlar.cluster.members=a=localhost:" + FreePorts.next(),
                "ashlar.cluster.bootstrap=true",
                "ashlar.cluster.directory=" + folder);

    member.run(app ->
        app.getBean(Coordinator.class)
            .config("shop", ConfigOptions.of())
            .update(values -> values.with("greeting", "hello")));

    member
        .withPropertyValues("ashlar.coordination.config.name=shop")
        .run(app -> assertThat(app.getBean(Greeter.class).greeting()).isEqualTo("hello"));
  }

  @Test
  @Tag("ci")
  void coordinatorOfTheApplicationIsUsed() {
    operator.config("shop", ConfigOptions.of()).update(values -> values.with("greeting", "hello"));
    ApplicationContextInitializer<GenericApplicationContext> own =
        app -> {
          app.registerBean(
              Coordinator.class, () -> RaftCoordinator.of(ReplicatedMap.of(node.client())));
          app.getEnvironment().getPropertySources().remove("systemEnvironment");
        };

    try (ConfigurableApplicationContext app =
        Applications.builder("ashlar.coordination.config.name: shop", Greeter.class)
            .initializers(own)
            .run()) {
      assertThat(app.getBean(Greeter.class).greeting()).isEqualTo("hello");
    }
    try (ConfigurableApplicationContext app = Applications.builder("{}").initializers(own).run()) {
      assertThat(app.containsBean("ashlarDiscovery")).isTrue();
    }
    try (ConfigurableApplicationContext app =
        Applications.builder(
                "ashlar.coordination: {enabled: false, consul.token: x, config.name: shop}")
            .run()) {
      assertThat(app.getBeansOfType(Coordinator.class)).isEmpty();
    }
  }

  @Test
  @Tag("ci")
  void discoveryIsInactiveWithoutServicesAndAfterClosing() {
    try (ConfigurableApplicationContext app = Applications.builder("{}").run()) {
      RestClient plain = app.getBean(RestClient.Builder.class).build();
      assertThatThrownBy(() -> plain.get().uri("lb://prices").retrieve().toBodilessEntity())
          .hasMessageNotContaining("ashlar");
    }
    RestClient client;
    try (ConfigurableApplicationContext app =
        Applications.builder(
                "ashlar.http.discovery: true\nashlar.coordination.raft.members: " + members)
            .run()) {
      client = app.getBean(RestClient.Builder.class).build();
    }

    assertThatThrownBy(() -> client.get().uri("lb://prices").retrieve().toBodilessEntity())
        .hasMessageContaining("is not configured");
  }

  @Test
  void partIsInactiveWithoutPropertiesOrItsModuleOrIfItIsDisabled() {
    Applications.runner().run(app -> assertThat(app).doesNotHaveBean(Coordinator.class));
    Applications.runner()
        .withClassLoader(new FilteredClassLoader(Coordinator.class))
        .run(app -> assertThat(app).hasNotFailed());
    Applications.runner()
        .withPropertyValues(
            "ashlar.coordination.enabled=false", "ashlar.coordination.config.name=shop")
        .run(app -> assertThat(app).doesNotHaveBean(Coordinator.class));
    Applications.runner()
        .withPropertyValues("ashlar.coordination.consul.uri=http://localhost:1")
        .run(app ->
            assertThat(app.getBean(Coordinator.class).describe())
                .contains("Consul at http://localhost:1"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          prefix: shop | there is no backend
          consul.url: x | ashlar.coordination.consul.url
          consul.uri: 'localhost:8500' | ashlar.coordination.consul is invalid
          consul.token: x, raft.members: 'a=b:1' | either consul or raft
          consul.token: x, time-to-live: 0s | timeToLive=PT0S
          consul.token: x, config.local-copy: file | ashlar.coordination.config.name
          consul.uri: 'http://localhost:1', timeout: 1ms, config.name: a | no local copy
          consul.token: x, registration.service: a | local.server.port is not set
          consul.token: x, registration: {service: a, port: 1, weight: -1} | weight=-1
          """)
  @Tag("ci")
  void mistakeStopsTheStart(String properties, String message) {
    Throwable failure =
        catchThrowable(() ->
            Applications.builder(
                    "logging.level.root: 'off'\nashlar.coordination: {" + properties + "}")
                .run()
                .close());

    assertThat(Applications.messages(failure)).contains(message);
  }
}
