package io.ashlar.examples.microblog.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.examples.launcher.Waits;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each container of the deployment files in a network namespace of its own, with the entry
 * point, the variables and the host name from those files. It needs Linux, root, {@code ip} and
 * OpenSSL 3.
 */
@Tag("soak")
class NamespacesTest {
  private final List<String> hosts = new ArrayList<>();

  private final String prefix = "microblog" + ProcessHandle.current().pid() + "-";
  private final Map<String, Process> processes = new HashMap<>();

  @TempDir Path folder;

  @Test
  void servicesOfComposeWorkAlsoAfterOneIsUnplugged() throws Exception {
    deploy(Container.ofCompose(), List.of("db1", "db2", "kafka"), "http://gateway:8080", "n1");
  }

  @Test
  void podsOfKubernetesWorkOverTlsAlsoAfterOneIsUnplugged() throws Exception {
    List<String> servers = List.of("db1.example.com", "db2.example.com", "kafka.example.com");
    Path tls = folder.resolve("tls");
    assertThat(shell("./certificates " + tls + " " + String.join(" ", servers))).isZero();
    Files.copy(tls.resolve("ca.crt"), tls.resolve("servers.crt"));

    deploy(
        Container.ofKubernetes(tls),
        servers,
        "https://gateway-0.gateway:8080",
        "microblog-0.microblog");
  }

  private void deploy(List<Container> containers, List<String> servers, String site, String victim)
      throws Exception {
    hosts.addAll(servers);
    containers.forEach(container -> hosts.add(container.host()));
    hosts.add("visitor");
    assumeTrue(
        shell("ip netns add " + prefix + "switch") == 0, "needs root and the package iproute2");
    try {
      connectHosts();
      for (String server : servers) {
        startHelper(server, Server.class, List.of(server));
      }
      List<String> visit =
          new ArrayList<>(
              List.of(
                  site,
                  "ip -n " + prefix + "switch link set port" + hosts.indexOf(victim) + " down"));
      for (Container container : containers) {
        Map<String, String> environment = new HashMap<>(container.environment());
        environment.put(
            "EXAMPLE_DIRECTORY", folder.resolve(container.host()).toString()); // its volume
        start(container.host(), environment, container.javaArguments());
        visit.addAll(container.probes());
      }
      Process visitor = startHelper("visitor", Visitor.class, visit);

      assertThat(visitor.waitFor(8, TimeUnit.MINUTES)).isTrue();
      assertThat(folder.resolve("visitor.log"))
          .content(UTF_8)
          .contains("acknowledged posts: 20, lost: 0, duplicated: 0");
    } finally {
      for (Process process : processes.values()) {
        process.destroyForcibly().waitFor();
      }
      Stream.concat(hosts.stream(), Stream.of("switch"))
          .forEach(host -> shell("ip netns delete " + prefix + host));
    }
  }

  /** Plugs all hosts into a bridge, which is in a namespace, too. */
  private void connectHosts() throws IOException {
    String inSwitch = "ip -n " + prefix + "switch link ";
    StringBuilder names = new StringBuilder("127.0.0.1 localhost\n");
    List<String> commands = new ArrayList<>(List.of(inSwitch + "add bridge0 up type bridge"));
    for (String host : hosts) {
      String address = "10.77.0." + (hosts.indexOf(host) + 1);
      String inHost = "ip -n " + prefix + host;
      names.append(address).append(' ').append(host).append('\n');
      commands.add("ip netns add " + prefix + host);
      commands.add(
          inSwitch
              + "add port"
              + hosts.indexOf(host)
              + " up master bridge0 type veth peer name eth0 netns "
              + prefix
              + host);
      commands.add(inHost + " address add " + address + "/24 dev eth0");
      commands.add(inHost + " link set eth0 up && " + inHost + " link set lo up");
    }
    assertThat(shell(String.join(" && ", commands))).isZero();
    Files.writeString(folder.resolve("hosts"), names);
  }

  private Process startHelper(String host, Class<?> main, List<String> arguments)
      throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of(
                "-Dtls=" + folder.resolve("tls"),
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
    all.addAll(arguments);
    return start(host, Map.of("EXAMPLE_TIMEOUT_SECONDS", "30"), all);
  }

  private Process start(String host, Map<String, String> environment, List<String> arguments)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            "ip",
            "netns",
            "exec",
            prefix + host,
            Path.of(System.getProperty("java.home"), "bin", "java").toString());
    builder.command().addAll(arguments);
    // The hosts file stands in for the cluster's DNS. The other options suit a machine that all
    // hosts share.
    builder
        .environment()
        .put(
            "JAVA_TOOL_OPTIONS",
            "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file="
                + folder.resolve("hosts"));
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

  /** Returns a file of the TLS secret, in a helper process. It does not exist for Compose. */
  private static Path secret(String name) {
    return Path.of(System.getProperty("tls"), name);
  }

  /**
   * Stands in for an image or a managed server: testkit's server on loopback, behind the usual
   * port.
   */
  static final class Server {
    public static void main(String[] host) throws IOException, SQLException {
      boolean isKafka = host[0].startsWith("kafka");
      int port = isKafka ? startKafka(host[0]) : startPostgres();
      try (ServerSocket listener = new ServerSocket(isKafka ? 9092 : 5432)) {
        while (true) {
          Socket outside = listener.accept();
          Socket inside = new Socket(InetAddress.getLoopbackAddress(), port);
          new Thread(() -> forward(outside, inside)).start();
          new Thread(() -> forward(inside, outside)).start();
        }
      }
    }

    private static int startKafka(String host) throws IOException {
      String settings = "advertised.listeners=PLAINTEXT://" + host + ":9092\n";
      if (Files.exists(secret("tls.key"))) {
        Files.writeString(
            secret("kafka.pem"),
            Files.readString(secret("tls.key")) + Files.readString(secret("tls.crt")));
        // PLAINTEXT is only the name of testkit's listener here.
        settings +=
            """
            listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=PLAINTEXT
            ssl.keystore.type=PEM
            ssl.keystore.location=%s
            ssl.truststore.type=PEM
            ssl.truststore.location=%s
            """
                .formatted(secret("kafka.pem"), secret("ca.crt"));
      }
      return URI.create("//" + KafkaServer.start(settings).bootstrapServers()).getPort();
    }

    /** Starts a server with the logins of both deployment files, and returns its port. */
    private static int startPostgres() throws SQLException {
      PostgresServer server =
          PostgresServer.start(
              "ssl=" + Files.exists(secret("tls.key")),
              "ssl_cert_file=" + secret("tls.crt"),
              "ssl_key_file=" + secret("tls.key"));
      try (Connection connection = DriverManager.getConnection(server.jdbcUrl());
          Statement sql = connection.createStatement()) {
        sql.execute("ALTER USER postgres PASSWORD 'microblog'");
        sql.execute("CREATE USER microblog PASSWORD 'change-me'");
        sql.execute("CREATE DATABASE microblog OWNER microblog");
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
    /** The arguments are the site, the command that pulls the cable, and the URLs of the probes. */
    public static void main(String[] arguments) throws Exception {
      if (Files.exists(secret("ca.crt"))) {
        trust(secret("ca.crt"));
      }
      for (String probe : List.of(arguments).subList(2, arguments.length)) {
        Waits.retry(probe + " succeeds", () -> URI.create(probe).toURL().openStream().close());
      }
      URI site = URI.create(arguments[0]);
      Client client = new Client(site, Duration.ofSeconds(15));
      Client.insist(() -> client.get("", "/search"));
      Map<String, String> tokens = new HashMap<>();
      for (String name : List.of("ada", "bob", "cyd")) {
        tokens.put(
            name,
            Client.insist(
                    () -> client.post("", "/accounts", "name", name, "password", "a password"))
                .get("token")
                .asString());
      }
      Stream.of("ada", "bob")
          .forEach(name ->
              Client.insist(() -> client.post(tokens.get("cyd"), "/users/" + name + "/follow")));
      String image =
          Client.insist(() -> client.upload(tokens.get("ada"), "", "k", Landscapes.draw(1)))
              .get("image")
              .asString();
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
        assertThat(shell(arguments[1])).isZero();
        IntStream.range(0, 10).forEach(post -> checker.post());
        System.out.println(checker.audit());
      }
    }

    private static void trust(Path authority) throws Exception {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      try (InputStream file = Files.newInputStream(authority)) {
        store.setCertificateEntry(
            "authority", CertificateFactory.getInstance("X.509").generateCertificate(file));
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      SSLContext.setDefault(context);
    }
  }
}
