package io.ashlar.examples.microblog.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.examples.microblog.Demo;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Runs each service of {@code compose.yaml} in a network namespace of its own, with the command and
 * the environment variables from that file. It needs Linux, root and {@code ip}.
 */
@Tag("soak")
class NamespacesTest {
  private static final List<String> HOSTS =
      List.of("db1", "db2", "kafka", "n1", "n2", "n3", "gateway", "visitor");

  private final String prefix = "microblog" + ProcessHandle.current().pid() + "-";
  private final Map<String, Process> processes = new HashMap<>();

  @TempDir Path folder;

  @Test
  void siteWorksOnSeparateHostsAlsoAfterOneIsUnplugged() throws Exception {
    assumeTrue(
        shell("ip netns add " + prefix + "switch") == 0, "needs root and the package iproute2");
    try {
      connectHosts();
      for (String server : HOSTS.subList(0, 3)) {
        start(server, Map.of(), Server.class, server);
      }
      Map<?, ?> services =
          at(
              new org.snakeyaml.engine.v2.api.Load(LoadSettings.builder().build())
                  .loadFromString(Files.readString(Path.of("compose.yaml"))),
              "services");
      for (String name : HOSTS.subList(3, 7)) {
        Map<String, String> environment = new HashMap<>();
        at(services.get(name), "environment")
            .forEach((key, value) -> environment.put(key.toString(), value.toString()));
        environment.put("DIRECTORY", folder.resolve(name).toString()); // its volume
        start(
            name,
            environment,
            Demo.class,
            ((Map<?, ?>) services.get(name)).get("command").toString());
      }
      Process visitor = start("visitor", Map.of(), Visitor.class, prefix + "switch");

      assertThat(visitor.waitFor(8, TimeUnit.MINUTES)).isTrue();
      assertThat(folder.resolve("visitor.log"))
          .content(UTF_8)
          .contains("acknowledged posts: 20, lost: 0, duplicated: 0");
    } finally {
      for (Process process : processes.values()) {
        process.destroyForcibly().waitFor();
      }
      Stream.concat(HOSTS.stream(), Stream.of("switch"))
          .forEach(host -> shell("ip netns delete " + prefix + host));
    }
  }

  private static Map<?, ?> at(Object map, String key) {
    return (Map<?, ?>) ((Map<?, ?>) map).get(key);
  }

  /** Plugs all hosts into a bridge, which is in a namespace, too. */
  private void connectHosts() throws IOException {
    String inSwitch = "ip -n " + prefix + "switch link ";
    StringBuilder names = new StringBuilder("127.0.0.1 localhost\n");
    List<String> commands = new ArrayList<>(List.of(inSwitch + "add bridge0 up type bridge"));
    for (String host : HOSTS) {
      String address = "10.77.0." + (HOSTS.indexOf(host) + 1);
      String inHost = "ip -n " + prefix + host;
      names.append(address).append(' ').append(host).append('\n');
      commands.add("ip netns add " + prefix + host);
      commands.add(
          inSwitch
              + "add "
              + host
              + " up master bridge0 type veth peer name eth0 netns "
              + prefix
              + host);
      commands.add(inHost + " address add " + address + "/24 dev eth0");
      commands.add(inHost + " link set eth0 up && " + inHost + " link set lo up");
    }
    assertThat(shell(String.join(" && ", commands))).isZero();
    Files.writeString(folder.resolve("hosts"), names);
  }

  private Process start(
      String host, Map<String, String> environment, Class<?> main, String argument)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            "ip",
            "netns",
            "exec",
            prefix + host,
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
            "-cp",
            System.getProperty("java.class.path"),
            main.getName(),
            argument);
    builder.environment().putAll(environment);
    processes.put(
        host,
        builder
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(host + ".log").toFile())
            .start());
    return processes.get(host);
  }

  private static int shell(String command) {
    try {
      return new ProcessBuilder("sh", "-c", command)
          .redirectError(ProcessBuilder.Redirect.INHERIT)
          .start()
          .onExit()
          .join()
          .exitValue();
    } catch (IOException noShell) {
      return -1;
    }
  }

  /** Stands in for a container image: testkit's server on loopback, behind the usual port. */
  static final class Server {
    public static void main(String[] host) throws IOException, SQLException {
      boolean isKafka = host[0].equals("kafka");
      int port =
          isKafka
              ? URI.create(
                      "//"
                          + KafkaServer.start("advertised.listeners=PLAINTEXT://kafka:9092")
                              .bootstrapServers())
                  .getPort()
              : startPostgres();
      try (ServerSocket listener = new ServerSocket(isKafka ? 9092 : 5432)) {
        while (true) {
          Socket outside = listener.accept();
          Socket inside = new Socket(InetAddress.getLoopbackAddress(), port);
          new Thread(() -> forward(outside, inside)).start();
          new Thread(() -> forward(inside, outside)).start();
        }
      }
    }

    /** Starts a server with the password that the Compose file sets, and returns its port. */
    private static int startPostgres() throws SQLException {
      PostgresServer server = PostgresServer.start();
      try (Connection connection = DriverManager.getConnection(server.jdbcUrl())) {
        connection.createStatement().execute("ALTER USER postgres PASSWORD 'microblog'");
      }
      return server.port();
    }

    private static void forward(Socket from, Socket to) {
      try (from;
          to) {
        to.setTcpNoDelay(true);
        from.getInputStream().transferTo(to.getOutputStream());
      } catch (IOException closed) {
        // The other direction has ended.
      }
    }
  }

  /** Uses the site from a further host, and pulls the cable of an instance halfway. */
  static final class Visitor {
    public static void main(String[] switchName) throws IOException {
      URI site = URI.create("http://gateway:8080");
      Client client = new Client(site, Duration.ofSeconds(15));
      Client.insist(() -> client.get("", "/search"));
      Map<String, String> tokens = new HashMap<>();
      for (String name : List.of("ada", "bob", "cyd")) {
        tokens.put(
            name,
            Client.insist(
                    () -> client.post("", "/accounts", "name", name, "password", "a password"))
                .get("token")
                .asText());
      }
      Stream.of("ada", "bob")
          .forEach(name ->
              Client.insist(() -> client.post(tokens.get("cyd"), "/users/" + name + "/follow")));
      String image =
          Client.insist(() -> client.upload(tokens.get("ada"), "", "k", Landscapes.draw(1)))
              .get("image")
              .asText();
      assertThat(ImageIO.read(site.resolve("/images/" + image + "/small.jpg").toURL()).getWidth())
          .isEqualTo(240);
      try (Checker checker =
          new Checker(
              client,
              List.of("ada", "bob"),
              List.of("cyd"),
              tokens::get,
              Duration.ofSeconds(100))) {
        IntStream.range(0, 10).forEach(post -> checker.post());
        assertThat(shell("ip -n " + switchName[0] + " link set n1 down")).isZero();
        IntStream.range(0, 10).forEach(post -> checker.post());
        System.out.println(checker.audit());
      }
    }
  }
}
