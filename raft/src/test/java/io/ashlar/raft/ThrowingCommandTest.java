package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What the guide to operations says about a command that makes the state machine throw. */
class ThrowingCommandTest {
  private static final List<String> NAMES = List.of("alpha", "beta", "gamma");
  private static final int MAX_KEY_BYTES = 8;

  private enum Release {
    THROWS,
    CORRECTED
  }

  private static final class Keys implements StatelessMachine {
    private final Release release;
    private final List<String> stored = new ArrayList<>();

    Keys(Release release) {
      this.release = release;
    }

    @Override
    public int versionOf(byte[] key) {
      if (release == Release.CORRECTED && key.length > MAX_KEY_BYTES) {
        throw new IllegalArgumentException("the key is too long");
      }
      return 1;
    }

    @Override
    public byte[] apply(long index, byte[] key) {
      if (key.length <= MAX_KEY_BYTES) {
        stored.add(new String(key, UTF_8));
      } else if (release == Release.THROWS) {
        throw new IllegalArgumentException("the key is too long");
      }
      return null;
    }
  }

  private final Map<String, Keys> machines = new HashMap<>();
  private Release release;
  private VirtualGroup group;

  @Test
  void stopsEveryMemberUntilCorrectedCodeRecoversAllCommands() {
    start(Release.THROWS);
    group.result(put("before"));
    try (LogCapture log = LogCapture.of("io.ashlar.raft.engine").level(Level.ERROR).quiet()) {
      put("far too long");
      group.run(5_000);
      restartAll();

      assertThat(NAMES).filteredOn(name -> group.node(name).failure().isEmpty()).hasSizeLessThan(2);
      assertThat(log.messages()).anyMatch(line -> line.contains("with corrected code"));
    }

    release = Release.CORRECTED;
    restartAll();
    group.result(put("after"));
    group.run(1_000);

    assertThat(machines.values())
        .allSatisfy(keys -> assertThat(keys.stored).containsExactly("before", "after"));
  }

  @Test
  void commandThatIsRejectedBeforeItIsLoggedFailsOnlyItsCaller() {
    start(Release.CORRECTED);

    assertThatThrownBy(() -> group.result(put("far too long")))
        .hasCauseInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("the key is too long");

    group.result(put("next"));
    assertThat(NAMES).allMatch(name -> group.node(name).failure().isEmpty());
  }

  private void start(Release first) {
    release = first;
    group =
        new VirtualGroup((node, options) -> {
          machines.put(node.name(), new Keys(release));
          options.stateMachine(machines.get(node.name()));
        });
  }

  private void restartAll() {
    NAMES.forEach(group::restart);
    group.run(10_000);
  }

  private CompletableFuture<byte[]> put(String key) {
    return group.node("alpha").client().callAsync(key.getBytes(UTF_8));
  }
}
