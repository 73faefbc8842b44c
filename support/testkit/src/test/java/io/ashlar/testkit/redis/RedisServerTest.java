package io.ashlar.testkit.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildProcessException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A test gets a real Redis with one call if one is installed. */
@Tag("long")
class RedisServerTest {
  private static final int REPLY_LIMIT_MILLIS = 20_000;

  /** Sends one command as a line and returns the first line of the reply. */
  private static String ask(RedisServer server, String command) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      socket.setSoTimeout(REPLY_LIMIT_MILLIS);
      socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
      StringBuilder line = new StringBuilder();
      for (int c = socket.getInputStream().read(); c != '\r' && c >= 0; ) {
        line.append((char) c);
        c = socket.getInputStream().read();
      }
      return line.toString();
    }
  }

  @Test
  void respondsAsSoonAsItIsStarted() throws IOException {
    try (RedisServer server = RedisServer.startOrSkip()) {
      assertThat(ask(server, "SET greeting hello")).isEqualTo("+OK");
      assertThat(ask(server, "STRLEN greeting")).isEqualTo(":5");
      assertThat(server.uri()).isEqualTo("redis://127.0.0.1:" + server.port());
    }
  }

  @Test
  void restartsEmptyOnTheSamePortAfterAKill() throws IOException {
    try (RedisServer server = RedisServer.startOrSkip()) {
      ask(server, "SET greeting hello");

      server.kill();
      server.kill(); // has no effect

      assertThatThrownBy(() -> ask(server, "PING")).isInstanceOf(IOException.class);
      assertThatIllegalStateException()
          .isThrownBy(server::suspend)
          .withMessageContaining("stopped");
      server.restart();
      assertThat(ask(server, "EXISTS greeting")).isEqualTo(":0");
      assertThatIllegalStateException()
          .isThrownBy(server::restart)
          .withMessageContaining("running");
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void respondsAfterItWasSuspended() throws IOException {
    try (RedisServer server = RedisServer.startOrSkip()) {
      server.suspend();
      server.resume();

      assertThat(ask(server, "PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void takesOptionsOfTheCommandLine() throws IOException {
    try (RedisServer server = RedisServer.startOrSkip("--cluster-enabled", "yes")) {
      assertThat(ask(server, "CLUSTER COUNTKEYSINSLOT 1")).isEqualTo(":0");
    }
  }

  @Test
  void sentinelsWatchAPrimary() throws IOException {
    try (RedisServer primary = RedisServer.startOrSkip();
        RedisServer sentinel = RedisServer.startSentinel(primary)) {
      assertThat(ask(sentinel, "SENTINEL CKQUORUM main")).startsWith("-NOQUORUM 1 usable");
    }
  }

  @Test
  void plannedFailoverPromotesTheReplicaWhileThePrimaryStaysWritable() throws IOException {
    try (SentinelGroup group = SentinelGroup.startOrSkip()) {
      assertThat(group.uri()).startsWith("redis-sentinel://");

      assertThat(group.failOverDuring(number -> number % 2 == 0))
          .hasSize(100)
          .allMatch(number -> number % 2 == 0);

      assertThat(ask(group.replica(), "SET key new")).isEqualTo("+OK");
      assertThat(ask(group.primary(), "SET key old")).isEqualTo("+OK");
    }
  }

  @Test
  void showsTheLogOfAServerThatDoesNotStart() {
    RedisServer closed = RedisServer.startOrSkip();
    closed.close();

    assertThatIllegalStateException().isThrownBy(closed::restart).withMessageContaining("closed");
    assertThatExceptionOfType(ChildProcessException.class)
        .isThrownBy(() -> RedisServer.start("--no-such-option", "1"))
        .withMessageContaining("did not respond")
        .withMessageContaining("no-such-option");
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis-server", "valkey-server"})
  @DisabledOnOs(OS.WINDOWS)
  void usesAnInstalledServerUnlessItIsTooOld(String name, @TempDir Path folder) throws IOException {
    Path installed = folder.resolve(name);
    Files.writeString(installed, "#!/bin/sh\necho 'Redis server v=6.0.16 sha=0'\n");

    assertThat(RedisBinary.search(folder.toString())).isEmpty();
    assertThat(installed.toFile().setExecutable(true)).isTrue();
    assertThat(RedisBinary.search(folder.toString())).hasValue(installed.toString());
    Files.writeString(installed, "#!/bin/sh\necho 'Redis server v=5.0.14 sha=0'\n");
    assertThat(RedisBinary.search(folder.toString())).isEmpty();
    Files.write(installed, new byte[] {0x7f, 'E', 'L', 'F'}); // made for another system
    assertThat(RedisBinary.search(folder.toString())).isEmpty();
  }

  @Test
  void explainsWhyNoServerIsAvailable() {
    assertThat(RedisServer.missing().isPresent()).isEqualTo(RedisBinary.find().isEmpty());
  }

  @Test
  void aServerWithAPasswordIsReady() throws IOException {
    try (RedisServer server = RedisServer.startOrSkip("--requirepass", "secret")) {
      assertThat(ask(server, "AUTH secret")).isEqualTo("+OK");
    }
  }

  /** Redis 7 keeps its append-only file in a folder of its own. */
  @Test
  void deletesFoldersThatAServerHasMade() throws IOException {
    RedisServer server = RedisServer.startOrSkip();
    Path folder = folderOf(server.port()).orElseThrow();
    Files.writeString(Files.createDirectory(folder.resolve("appendonlydir")).resolve("1"), "x");

    server.close();

    assertThat(folder).doesNotExist();
  }

  private static Optional<Path> folderOf(int port) throws IOException {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    try (Stream<Path> files = Files.list(temporary)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("redis-" + port + "-"))
          .findFirst();
    }
  }

  /** Starts a server, prints its port, and waits to be killed. */
  static final class Owner {
    public static void main(String[] arguments) throws InterruptedException {
      System.out.println(RedisServer.start().port());
      new CountDownLatch(1).await();
    }
  }

  /** A build tool that kills a test's JVM leaves no server behind. */
  @Test
  @DisabledOnOs(OS.WINDOWS)
  void endsWithAJvmThatIsKilled() {
    RedisServer.missing().ifPresent(reason -> Assumptions.abort(reason));
    try (ChildJvm owner = ChildJvm.builder(Owner.class).start()) {
      int port = Integer.parseInt(owner.awaitAcknowledged(1).get(0));

      owner.kill();

      await()
          .untilAsserted(() -> {
            assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                .isInstanceOf(IOException.class);
            assertThat(folderOf(port)).isEmpty();
          });
    }
  }

  @Test
  void describesItself() {
    try (RedisServer server = RedisServer.startOrSkip()) {
      assertThat(server).hasToString("RedisServer[" + server.uri() + "]");
      server.kill();
      assertThat(server).hasToString("RedisServer[" + server.uri() + ", stopped]");
    }
  }
}
