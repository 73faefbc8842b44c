package io.ashlar.testkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.process.ChildProcessException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class ServerProcessTest {
  private final AtomicBoolean isReady = new AtomicBoolean(true);

  @TempDir Path parent;

  private ServerProcess start(String script, BooleanSupplier ready, Duration limit)
      throws IOException {
    Path folder = Files.createDirectory(parent.resolve("server"));
    return ServerProcess.start(
        new ServerProcess.Launch(
            List.of("sh", "-c", script), ServerProcess.C_LOCALE, folder, ready, limit, "KILL"));
  }

  @Test
  void serverThatNeverBecomesReadyIsReported() throws IOException {
    try (ServerProcess server = start("exec sleep 600", isReady::get, Duration.ofMillis(1))) {
      server.kill();
      isReady.set(false);

      assertThatThrownBy(server::restartRetrying)
          .isInstanceOf(ChildProcessException.class)
          .hasMessageContaining("sleep 600");
    }
  }

  @Test
  void restartRetriesAServerThatInitiallyFailsToStart() throws IOException {
    String script = "if [ -e ../lock ]; then rm ../lock; exit 1; fi; touch ../up; exec sleep 600";
    Path up = parent.resolve("up");
    try (ServerProcess server = start(script, () -> Files.exists(up), Duration.ofMinutes(2))) {
      server.kill();
      Files.move(up, parent.resolve("lock"));

      server.restartRetrying();

      assertThat(up).exists();
    }
  }

  /** PostgreSQL links to its tablespaces, whose folders can also hold the user's own files. */
  @Test
  void closeDoesNotDeleteFilesBehindASymbolicLink() throws IOException {
    Path outside = Files.createDirectory(parent.resolve("outside"));
    Path file = Files.createFile(outside.resolve("file"));
    ServerProcess server = start("exec sleep 600", isReady::get, Duration.ofMinutes(2));
    Files.createSymbolicLink(parent.resolve("server").resolve("link"), outside);

    server.close();

    assertThat(file).exists();
    assertThat(parent.resolve("server")).doesNotExist();
  }
}
