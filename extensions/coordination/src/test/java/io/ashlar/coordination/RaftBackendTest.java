package io.ashlar.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.map.ReplicatedMap;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
class RaftBackendTest {
  @Nested
  class RegistryTest extends ServiceRegistryContract {
    RegistryTest() {
      super(Backend.RAFT);
    }

    @Test
    void malformedEntryDoesNotHideTheOthers() {
      ServiceRegistry registry = clients.coordinator().registry();
      registry.register(service, A);

      Backend.RAFT.overwrite(
          Backend.RAFT.port(),
          clients.name + "/services/" + service + "/x",
          "port=80".getBytes(UTF_8));

      assertThat(registry.lookup(service)).containsExactly(A);
    }
  }

  @Nested
  class ConfigTest extends ConfigStoreContract {
    ConfigTest() {
      super(Backend.RAFT);
    }

    @Test
    void deletedKeyDoesNotResetARunningProcess() {
      ConfigStore running = clients.coordinator().config("shop", KEYS);
      running.update(values -> values.with(MAX, 20));
      CompletableFuture<InvalidConfigException> rejection = new CompletableFuture<>();
      running.onRejected(rejection::complete);
      try (ReplicatedMap map =
          ReplicatedMap.connect(Cluster.ofClient("only=127.0.0.1:" + Backend.RAFT.port()))) {
        assertThat(map.delete(clients.name + "/config/shop/current")).isTrue();
      }

      assertThat(rejection.join()).hasMessageContaining("is missing");
      assertThat(running.update(values -> values.with(MIN, 1)).get(MAX)).isEqualTo(20);
    }
  }

  @Nested
  class LockTest extends DistributedLockContract {
    LockTest() {
      super(Backend.RAFT);
    }

    @Test
    @Tag("long")
    void lockSurvivesASilentConnection() {
      assertLockSurvivesASilentConnection(Duration.ofSeconds(10));
    }
  }

  @Nested
  class IdsTest extends IdGeneratorContract {
    IdsTest() {
      super(Backend.RAFT);
    }
  }
}
