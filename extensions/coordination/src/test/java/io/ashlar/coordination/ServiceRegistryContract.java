package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.SHORT;
import static io.ashlar.coordination.Clients.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.testkit.process.FreePorts;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of a registry on every backend. */
@Timeout(180)
abstract class ServiceRegistryContract {
  static final Endpoint A = Endpoint.of("a", "10.0.0.1", 8080);
  static final Endpoint B = Endpoint.of("b", "10.0.0.2", 8080);
  static final Endpoint C = Endpoint.of("c", "10.0.0.3", 8080);

  @RegisterExtension final Clients clients;
  final String service;
  private final List<List<Endpoint>> lists = new CopyOnWriteArrayList<>();

  ServiceRegistryContract(Backend backend) {
    clients = new Clients(backend);
    service = clients.name;
  }

  private void follow(Coordinator coordinator) {
    coordinator.registry().source(service).subscribe(lists::add);
  }

  private void awaitList(Endpoint... expected) {
    eventually()
        .untilAsserted(() -> assertThat(lists.get(lists.size() - 1)).containsExactly(expected));
  }

  @Test
  void instanceKeepsAllItsProperties() {
    ServiceRegistry registry = clients.coordinator().registry();
    Endpoint full =
        Endpoint.of("pod 1/ü:80", "fe80::1", 443)
            .withWeight(7)
            .withZone("eu-1")
            .withPriority(2)
            .withMetadata(Map.of("version", " 1.2=ü\n", "empty", ""));

    assertThat(registry.register(service, full).isRegistered()).isTrue();
    registry.register(service, A.withWeight(0));
    registry.register(service + "-2", B);

    assertThat(clients.coordinator().registry().lookup(service))
        .containsExactly(A.withWeight(0), full);
  }

  @Test
  void prefixSeparatesEnvironments() {
    ServiceRegistry production = clients.coordinator().registry();
    ServiceRegistry staging =
        clients
            .coordinator(
                clients.backend.port(), clients.options.withPrefix(clients.name + "/staging"))
            .registry();

    production.register(service, A);
    staging.register(service, A.withZone("staging"));

    assertThat(production.lookup(service)).containsExactly(A);
    assertThat(staging.lookup(service)).containsExactly(A.withZone("staging"));
  }

  @Test
  void clientFollowsArrivalsHealthAndDepartures() {
    ServiceRegistry registry = clients.coordinator().registry();
    follow(clients.coordinator());
    assertThat(lists).containsExactly(List.of());

    Registration a = registry.register(service, A);
    Registration b = registry.register(service, B);
    awaitList(A, B);
    a.setHealthy(false);
    awaitList(B);
    assertThat(a.isRegistered()).isTrue();
    a.setHealthy(true);
    awaitList(A, B);
    b.close();
    awaitList(A);
    a.close();
    awaitList();

    assertThat(a.isRegistered()).isFalse();
    assertThatThrownBy(() -> a.setHealthy(true)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void closingRemovesTheInstancesAlsoInAnInterruptedThread() {
    Coordinator server = clients.coordinator();
    server.registry().register(service, A);
    server.registry().register(service, B).setHealthy(false);

    Thread.currentThread().interrupt();
    server.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(clients.coordinator().registry().lookup(service)).isEmpty();
  }

  @Test
  void restartedProcessReplacesItsPredecessorWhichCannotRemoveIt() {
    ServiceRegistry registry = clients.coordinator().registry();
    Endpoint moved = Endpoint.of("a", "10.0.0.9", 8080);
    Registration old = clients.coordinator().registry().register(service, A);

    registry.register(service, moved);
    old.setHealthy(false);
    assertThat(old.isRegistered()).isFalse();
    old.close();

    assertThat(registry.lookup(service)).containsExactly(moved);
  }

  @Test
  void instanceExpiresWithoutAConnectionAndRegistersAgain() {
    Cable cable = clients.cable();
    Coordinator server =
        clients.coordinator(cable.port(), clients.options.withTimeToLive(SHORT).withTimeout(SHORT));
    ServiceRegistry registry = clients.coordinator().registry();
    Registration registration = server.registry().register(service, A);
    eventually().until(() -> registry.lookup(service).contains(A));

    cable.cut();
    eventually().until(() -> registry.lookup(service).isEmpty() && !registration.isRegistered());
    cable.heal();

    eventually().until(() -> registry.lookup(service).contains(A) && registration.isRegistered());
  }

  @Test
  void clientLearnsOfAChangeMadeWhileItWasDisconnected() {
    Cable cable = clients.cable();
    ServiceRegistry registry = clients.coordinator().registry();
    registry.register(service, A);
    follow(clients.coordinator(cable.port(), clients.options));
    awaitList(A);

    cable.cut();
    registry.register(service, B);
    cable.heal();

    awaitList(A, B);
  }

  @Test
  @Tag("long")
  void clientKeepsItsListWhileTheRegistryIsDownOrEmpty() throws Exception {
    int port = FreePorts.next();
    AutoCloseable first = clients.server(port);
    Cable cable = clients.closing(new Cable(port));
    ServiceRegistry servers =
        clients.coordinator(cable.port(), clients.options.withTimeout(SHORT)).registry();
    servers.register(service, A);
    servers.register(service, B);
    Coordinator client = clients.coordinator(port, clients.options);
    follow(client);
    awaitList(A, B);
    lists.subList(0, lists.size() - 1).clear();

    cable.cut();
    first.close();
    clients.server(port);
    eventually()
        .ignoreException(BackendUnavailableException.class)
        .until(() -> client.registry().lookup(service).isEmpty());
    cable.heal();
    eventually().until(() -> client.registry().lookup(service).size() == 2);
    client.registry().register(service, C);

    awaitList(A, B, C);
    assertThat(lists).noneMatch(List::isEmpty);
  }

  @Test
  @Tag("long")
  void serverAndClientMayStartBeforeTheRegistry() {
    clients.backend.port(); // skips the test if there is no such server
    int port = FreePorts.next();
    Coordinator early = clients.coordinator(port, clients.options.withTimeout(SHORT));

    Registration registration = early.registry().register(service, A);
    follow(early);
    assertThat(registration.isRegistered()).isFalse();
    eventually().until(() -> early.stats().outages() == 2);
    assertThat(early.describe()).contains("is inactive", "is failing", Integer.toString(port));
    assertThatThrownBy(() -> early.registry().lookup(service))
        .isInstanceOf(BackendUnavailableException.class);
    clients.server(port);

    awaitList(A);
    eventually().until(() -> early.stats().outages() == 0);
  }

  @Test
  @Tag("long")
  void instanceIsRegisteredWhicheverMessageIsLost() {
    ServiceRegistry reader = clients.coordinator().registry();

    clients.withEachMessageLost((server, name) -> {
      server.registry().register(name, A);
      eventually().until(() -> reader.lookup(name).equals(List.of(A)));
    });
  }
}
