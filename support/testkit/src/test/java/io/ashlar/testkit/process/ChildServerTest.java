package io.ashlar.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A child JVM as a server, which has an environment and a log, and receives signals. */
@DisabledOnOs(OS.WINDOWS)
@Tag("long")
class ChildServerTest {
  private final ChildJvm.Builder server =
      ChildJvm.builder(Server.class).environment(Map.of("NAME", "alpha"));

  static final class Server {
    public static void main(String[] arguments) throws InterruptedException {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("stopped")));
      System.out.println(System.getenv("NAME") + " started");
      new CountDownLatch(1).await();
    }
  }

  @Test
  void failureShowsTheEndOfTheLog(@TempDir Path folder) {
    Path log = folder.resolve("log");
    try (ChildJvm child = server.logTo(log).start()) {
      await().until(() -> Files.size(log) > 0);

      child.kill();

      assertThatThrownBy(child::requireAlive).hasMessageContainingAll("137", "alpha started");
    }
  }

  @Test
  void resumedChildStopsGracefullyOnShutdown() {
    try (ChildJvm child = server.terminateOnShutdown().start()) {
      child.awaitAcknowledged(1);
      child.suspend();
      child.resume();

      child.endOnShutdown().join();

      assertThat(child.awaitExit()).isEqualTo(128 + 15);
    }
  }

  @Test
  void terminatedChildRunsItsShutdownHooks() {
    try (ChildJvm child = server.start()) {
      child.awaitAcknowledged(1);

      child.terminate();

      assertThat(child.awaitAcknowledged(2)).containsExactly("alpha started", "stopped");
    }
  }

  @Test
  void childIsKilledOnShutdownByDefault() {
    try (ChildJvm child = server.start()) {
      child.endOnShutdown().join();

      assertThat(child.awaitExit()).isEqualTo(128 + 9);
    }
  }
}
