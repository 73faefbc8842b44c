package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.kv.generated.Scripts;
import io.ashlar.kv.node.Server;
import io.ashlar.testkit.simulation.CrashKind;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What operators are told while a node is away, and while it returns. */
class AbsentNodeTest {
  /** Fails if a put is rejected with the advice to delete values, although the store holds none. */
  @Test
  void tombstonesAreReportedBeforeAndAfterTheyFillTheStore() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          script.nodes.options = builder -> builder.memoryBytes(1 << 20);
          script.nodes.founders.forEach(name -> script.restart(name, CrashKind.PROCESS_KILL));
          script.stop("n2", CrashKind.PROCESS_KILL);

          try (LogCapture log = LogCapture.of(Server.class).quiet().level(Level.WARN)) {
            putSessions(script, 0, 1_500);
            assertThat(log.messages())
                .hasSize(2)
                .allMatch(line -> line.contains("tombstones") && line.contains("[n2]"));
          }
          assertThatThrownBy(() -> putSessions(script, 1_500, 50_000))
              .hasCauseInstanceOf(OverloadedException.class)
              .hasMessageContainingAll("n2 is not connected", "tombstones", "start or replace it");

          script.start("n2");
          script.nodes.await("the tombstones are purged", () -> script.nodes.tombstones() == 0);
          putSessions(script, 50_000, 51_000);
        });
  }

  private static void putSessions(Scripts script, int from, int to) {
    for (int session = from; session < to; session++) {
      String key = "session " + session;
      script.call("n0", at -> at.linear().putAsync(key, "eve", Duration.ofMillis(1)));
    }
    script.runFor(1_000);
  }

  /** Fails if a node logs that it has caught up before that is true. */
  @Test
  void nodeDoesNotClaimToHaveCaughtUpBeforeItsDiskHasBegun() {
    Scripts.run(
        BucketStorage.OS_BUFFERED,
        script -> {
          script.stop("n2", CrashKind.DISK_LOSS);
          script.nodes.hangDisk("n2");
          script.start("n2");

          script.nodes.await(
              "n2 is registered", () -> script.nodes.state("n2") == NodeState.CATCHING_UP);

          assertThat(script.nodes.incarnation("n2").store().describe())
              .startsWith("n2 begins to catch up");
        });
  }
}
