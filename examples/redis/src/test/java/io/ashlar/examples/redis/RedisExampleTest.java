package io.ashlar.examples.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.process.FreePorts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The server as its clients see it. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RedisExampleTest {
  private final Launcher launcher = new Launcher(Settings.none().with("MODE", "threads"));
  private final int port = FreePorts.next();

  @BeforeAll
  void start() {
    launcher.start(
        "redis", Server.class, Settings.none().with("PORT", port).with("PERSISTENCE", "always"));
    launcher.awaitReady();
  }

  @AfterAll
  void stop() {
    launcher.close();
  }

  @Test
  void lettuceWorksWithItsDefaults() {
    try (RedisClient client = RedisClient.create("redis://127.0.0.1:" + port)) {
      RedisCommands<String, String> redis = client.connect().sync();

      redis.set("greeting", "grüß dich", SetArgs.Builder.ex(3_600));
      redis.hset("user:7", Map.of("name", "Ada"));
      redis.zadd("scores", 9.5, "Ada");
      redis.zadd("scores", 7.0, "Bob");

      assertThat(redis.get("greeting")).isEqualTo("grüß dich");
      assertThat(redis.ttl("greeting")).isBetween(1L, 3_600L);
      assertThat(redis.hgetall("user:7")).isEqualTo(Map.of("name", "Ada"));
      assertThat(redis.zscore("scores", "Ada")).isEqualTo(9.5);
    }
  }

  /** Several clients write a whole pipeline first, and would deadlock with back-pressure. */
  @Test
  @Tag("long")
  void clientMaySendALongPipelineBeforeItReads() throws IOException {
    String value = "x".repeat(1_000);
    try (Client client = new Client(port)) {
      for (int i = 0; i < 10_000; i++) {
        client.send("ECHO", value);
      }
      for (int i = 0; i < 10_000; i++) {
        assertThat(client.read()).isEqualTo("$" + value);
      }
    }
  }

  @Test
  @Tag("long")
  void clientWithTooManyUnreadRepliesIsDisconnected() throws IOException {
    try (Client client = new Client(port)) {
      client.call("SET", "large", "x".repeat(1 << 20));
      String[] command = Collections.nCopies(5_000, "large").toArray(String[]::new);
      command[0] = "MGET";

      assertThatThrownBy(() -> client.call(command)).isInstanceOf(IOException.class);
    }
  }

  @Test
  @Tag("long")
  void incompleteRequestsOfAllClientsShareOneLimit() throws IOException {
    Settings smallHeap =
        small()
            .with("PORT", FreePorts.next())
            .with("JAVA_OPTIONS", "-Xmx64m -XX:TieredStopAtLevel=1");
    try (Launcher processes = new Launcher(Settings.none())) {
      processes.start("small", Server.class, smallHeap);
      processes.awaitReady();
      try (Client client = new Client(smallHeap.port(1))) {
        client.write("*2\r\n$4\r\nECHO\r\n$16000000\r\n" + "x".repeat(4_300_000));

        assertThat(client.read().toString()).startsWith("-OOM too many large requests");
      }
    }
  }

  @Test
  void requestOfABrowserExecutesNothing() throws IOException {
    try (Client browser = new Client(port);
        Client client = new Client(port)) {
      browser.write("POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET planted 1\r\n");

      assertThatThrownBy(browser::read).isInstanceOf(IOException.class);
      assertThat(client.call("GET", "planted")).isEqualTo("nil");
      assertThat(client.call("QUIT")).isEqualTo("+OK");
    }
  }

  private static Settings small() {
    return Settings.none()
        .with("KEYS", 1_000)
        .with("LOAD_SECONDS", 0.2)
        .with("SNAPSHOT_SECONDS", 0.1)
        .with("JAVA_OPTIONS", "-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
  }

  @Test
  void killUnderLoadLosesNoLoggedWrite() throws IOException {
    try (Launcher processes = new Launcher(Settings.none())) {
      BreakIt.Result result = BreakIt.run(processes, small(), Persistence.EVERYSEC);

      assertThat(result.acknowledged()).isPositive();
      assertThat(result.lost()).isZero();
      assertThat(result.wrong()).isZero();
    }
  }

  @Test
  @Tag("long")
  void commandBreakKillsAServerWithEachPersistence() {
    Settings settings = small().with("PORT", FreePorts.next());

    String printed =
        Console.script(Demo::start, settings, "send ECHO grüß", "break", "kill redis", "send PING");

    assertThat(printed)
        .contains("$grüß", "Each server recovered a prefix of its writes.")
        .contains("error: redis is down; type start redis")
        .containsPattern("none .* s +[1-9]")
        .containsPattern("everysec .* s +0 ")
        .containsPattern("always .* s +0 +0\\b");
  }

  /** Current versions of node-redis and redis-py begin with HELLO 3, and do not fall back. */
  @Test
  void helloSwitchesAConnectionToResp3() throws IOException {
    String requests =
        "HELLO 4,HELLO 3 AUTH a b,HELLO,HELLO 3 SETNAME me,GET absent,HSET h3 a b,HGETALL h3,ZINCRBY z3 1.5 m,ZRANGE z3 0 0 WITHSCORES,QUIT,";
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.getOutputStream().write(requests.replace(",", "\r\n").getBytes(UTF_8));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8).replace("\r\n", " "))
          .containsSubsequence("-NOPROTO", "no passwords", "*14", "proto :2", "%7", "proto :3")
          .endsWith("*0 _ :1 %1 $1 a $1 b ,1.5 *1 *2 $1 m ,1.5 +OK ");
    }
  }
}
