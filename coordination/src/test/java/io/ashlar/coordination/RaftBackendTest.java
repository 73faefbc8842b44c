package io.ashlar.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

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
  }

  @Nested
  class LockTest extends DistributedLockContract {
    LockTest() {
      super(Backend.RAFT);
    }
  }

  @Nested
  class IdsTest extends IdGeneratorContract {
    IdsTest() {
      super(Backend.RAFT);
    }
  }
}
