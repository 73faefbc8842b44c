package io.ashlar.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs on a real {@code consul agent -dev}, and is skipped where none is installed. */
@Tag("server")
class ConsulBackendTest {
  private static String put(String path, String body) {
    return Backend.request(Backend.CONSUL.port(), "PUT", path, body.getBytes(UTF_8));
  }

  @Nested
  class RegistryTest extends ServiceRegistryContract {
    RegistryTest() {
      super(Backend.CONSUL);
    }

    @Test
    void servicesOfOtherClientsAreFoundUnlessTheyAreInMaintenance() {
      ServiceRegistry registry = clients.coordinator().registry();

      put(
          "agent/service/register",
          "{\"Name\": \""
              + service
              + "\", \"Port\": 80, \"Weights\": {\"Passing\": 3, \"Warning\": 1}}");
      assertThat(registry.lookup(service))
          .singleElement()
          .matches(
              found -> found.weight() == 3 && found.address().getHostString().equals("127.0.0.1"));

      put("agent/service/maintenance/" + service + "?enable=true", "");
      assertThat(registry.lookup(service)).isEmpty();
    }

    @Test
    @Tag("long")
    void instanceReturnsToACatalogThatHasLostIt() {
      ServiceRegistry registry = clients.coordinator().registry();
      registry.register(service, A).setHealthy(true);
      String node =
          Backend.request(Backend.CONSUL.port(), "GET", "catalog/nodes", new byte[0])
              .replaceAll("(?s).*\"Node\": ?\"([^\"]+).*", "$1");

      put(
          "catalog/deregister",
          "{\"Node\": \""
              + node
              + "\", \"ServiceID\": \""
              + clients.name
              + ":"
              + service
              + ":a\"}");

      Clients.eventually()
          .atMost(Duration.ofSeconds(30))
          .until(() -> registry.lookup(service).contains(A));
    }

    @Test
    void maintenanceOutlivesARestartAndAServiceWithoutAPortIsIgnored() {
      clients.coordinator().registry().register(service, A);
      put("agent/service/maintenance/" + clients.name + ":" + service + ":a?enable=true", "");
      put("agent/service/register", "{\"Name\": \"" + service + "\"}");
      ServiceRegistry restarted = clients.coordinator().registry();

      restarted.register(service, A);

      assertThat(restarted.lookup(service)).isEmpty();
    }

    @Test
    void metadataThatConsulRejectsFailsTheRegistration() {
      ServiceRegistry registry = clients.coordinator().registry();

      assertThatThrownBy(() -> registry.register(service, A.withMetadata(Map.of("a.b", "c"))))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("a.b");
    }
  }

  @Nested
  class ConfigTest extends ConfigStoreContract {
    ConfigTest() {
      super(Backend.CONSUL);
    }
  }

  @Nested
  class LockTest extends DistributedLockContract {
    LockTest() {
      super(Backend.CONSUL);
    }

    @Test
    @Tag("long")
    void lockSurvivesASilentConnection() {
      assertLockSurvivesASilentConnection(Duration.ofSeconds(2));
    }

    @Test
    @Tag("long")
    void waitersDoNotExhaustTheConnectionsOfTheAgent() {
      Coordinator locks = clients.coordinator();
      DistributedLock.Hold hold = locks.lock("report").acquire();

      assertThat(
              Stream.generate(() ->
                      Clients.inThread(
                          () -> locks.lock("report").tryAcquire(Duration.ofSeconds(2))))
                  .limit(230)
                  .toList())
          .allMatch(waiter -> waiter.join().isEmpty());

      assertThat(hold.isHeld()).isTrue();
    }

    @Test
    void failedReleaseIsRetried() {
      Cable cable = clients.cable();
      DistributedLock.Hold hold =
          clients.coordinator(cable.port(), clients.options).lock("report").acquire();

      cable.cut();
      hold.close();
      cable.heal();

      assertThat(clients.coordinator().lock("report").tryAcquire(Clients.LONG.dividedBy(2)))
          .isPresent();
    }

    @Test
    void lockOfASessionThatAnOperatorEndsIsNotGrantedImmediately() {
      clients.coordinator().lock("report").acquire();
      String entry =
          Backend.request(
              Backend.CONSUL.port(), "GET", "kv/" + clients.name + "/locks/report", new byte[0]);

      put("session/destroy/" + entry.replaceAll("(?s).*\"Session\": ?\"([^\"]+).*", "$1"), "");

      assertThat(
              Backend.request(
                  Backend.CONSUL.port(),
                  "GET",
                  "kv/" + clients.name + "/locks/report",
                  new byte[0]))
          .isEmpty();
      assertThat(clients.coordinator().lock("report").tryAcquire()).isEmpty();
    }
  }

  @Nested
  class IdsTest extends IdGeneratorContract {
    IdsTest() {
      super(Backend.CONSUL);
    }
  }
}
