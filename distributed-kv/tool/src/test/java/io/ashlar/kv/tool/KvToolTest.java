package io.ashlar.kv.tool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.KvClient;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.clock.DurationSyntax;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands, against servers in threads of this JVM. */
@Tag("long")
class KvToolTest {
  @TempDir Path directory;

  private final List<Thread> servers = new ArrayList<>();
  private final String a = "a=localhost:" + FreePorts.next();
  private final String b = "b=localhost:" + FreePorts.next();
  private String output = "";

  private int kv(String... arguments) {
    StringWriter out = new StringWriter();
    int code = KvTool.run(new PrintWriter(out, true), new PrintWriter(out, true), arguments);
    output = out.toString();
    return code;
  }

  private int client(String command, String... arguments) {
    return kv(
        Stream.concat(Stream.of(command, "--members", a), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private Path config(String... lines) throws IOException {
    return Files.write(Files.createTempFile(directory, "kv", ".properties"), List.of(lines));
  }

  private void serve(String... lines) throws IOException {
    String file = config(lines).toString();
    PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    Thread server = new Thread(() -> KvTool.run(out, out, "server", "--config", file));
    servers.add(server);
    server.start();
  }

  @AfterEach
  void stopServers() throws InterruptedException {
    for (Thread server : servers) {
      server.interrupt();
      server.join();
    }
  }

  @Test
  void putStatesTheExpiryThatABucketWithATimeToLiveDemands() throws IOException {
    serve("self=a", "members=" + a, "directory=none");
    try (KvClient application = KvClient.connect(Cluster.ofClient(a))) {
      BucketOptions options = BucketOptions.ofDefaults().withTimeToLive(Duration.ofDays(1));
      application.bucket("default", String.class, String.class, options).put("ann", "1");
      application
          .conditionalBucket("conditional", String.class, String.class, options)
          .put("ann", "1");
    }

    assertThat(client("put", "bob", "2")).isOne();
    assertThat(output).contains("--time-to-live");
    assertThat(client("put", "--time-to-live", "30", "bob", "2")).isEqualTo(2);
    assertThat(client("put", "--time-to-live", "forever", "--if-absent", "bob", "2")).isZero();
    assertThat(client("put", "--time-to-live", "7d", "--if-value", "1", "ann", "2")).isZero();
    assertThat(client("put", "--time-to-live", "1s", "bob", "2")).isZero();
    await().atMost(Duration.ofMinutes(1)).until(() -> client("get", "bob") == 1);
  }

  private static HttpResponse<String> http(int port, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://localhost:" + port + path)).build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
  }

  private static void awaitReady(int port) {
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> http(port, "/ready").statusCode() == 200);
  }

  @Test
  void conditionsDecideTheExitCode() throws Exception {
    int port = FreePorts.next();
    serve("self=a", "members=" + a, "directory=none", "http=localhost:" + port, "partitions=4");
    awaitReady(port);

    assertThat(client("delete", "--if-value", "1", "eve")).isOne();
    assertThat(client("put", "--if-absent", "eve", "1")).as(output).isZero();
    assertThat(client("put", "--if-absent", "eve", "2")).isOne();
    assertThat(client("put", "--if-value", "2", "eve", "3")).isOne();
    assertThat(client("put", "--if-value", "1", "eve", "3")).isZero();
    assertThat(client("get", "--conditional", "eve")).isZero();
    assertThat(output).isEqualToIgnoringNewLines("3");
    assertThat(client("delete", "--if-value", "3", "eve")).isZero();
    assertThat(client("put", "--if-absent", "--if-value", "1", "eve", "3")).isEqualTo(2);
  }

  @Test
  void storesValuesBacksThemUpAndMovesThemToAnotherNode() throws Exception {
    int port = FreePorts.next();
    serve(
        "self=a",
        "members=" + a,
        "directory=none",
        "http=localhost:" + port,
        "partitions=4",
        "memory=64MiB",
        "repair-rate=1 MiB");
    awaitReady(port);

    assertThat(client("put", "France", "Paris")).as(output).isZero();
    assertThat(client("get", "France")).isZero();
    assertThat(output).isEqualToIgnoringNewLines("Paris");
    assertThat(client("get", "--bucket", "typo", "France")).isOne();
    assertThat(client("delete", "--bucket", "typo", "France")).isZero();
    assertThat(http(port, "/metrics").body()).contains("ashlar_kv_readable");
    assertThat(http(port, "/health").body()).contains("a is serving");
    assertThat(http(port, "/other").statusCode()).isEqualTo(404);

    String backup = directory.resolve("backup").toString();
    assertThat(client("backup", backup)).isZero();
    assertThat(client("delete", "France")).isZero();
    assertThat(client("get", "France")).isOne();
    assertThat(client("lift-time-to-live", "default")).isZero();
    assertThat(client("drop", "default")).isZero();
    assertThat(client("drop", "default")).isOne();
    assertThat(client("lift-time-to-live", "default")).isOne();
    assertThat(client("recover")).isOne();
    assertThat(output).contains("nothing to recover");
    assertThat(client("restore", backup)).as(output).isZero();
    assertThat(client("restore", backup)).isOne();
    assertThat(output).contains("command clear");
    assertThat(client("clear", "unknown")).isOne();
    assertThat(client("clear", "default")).as(output).isZero();
    assertThat(client("restore", "--bucket", "unknown", backup)).isOne();
    assertThat(output).contains("no bucket unknown, only [default");
    assertThat(client("restore", "--bucket", "default", backup)).as(output).isZero();

    assertThat(client("join", "--plan", b)).isZero();
    assertThat(output).contains("b gains 4");
    serve("self=b", "members=" + a + "," + b, "directory=none");
    assertThat(client("join", "--replace", "a", b)).as(output).isZero();
    assertThat(kv("get", "--members", b, "France")).as(output).isZero();
  }

  @Test
  void nodeJoinsAndLeaves() throws Exception {
    serve(
        "self=a",
        "members=" + a,
        "directory=" + directory.resolve("a"),
        "store-memory=8MiB",
        "bootstrap=true");
    serve(
        "self=b",
        "members=" + a + "," + b,
        "directory=" + directory.resolve("b"),
        "administrators=ops, root");

    assertThat(client("join", b)).as(output).isZero();
    // A new client reports a node as unreachable if it has not heard from it within a second.
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(client("status")).as(output).isZero());
    assertThat(output).contains("2 nodes");
    assertThat(client("leave", "c")).isOne();
    assertThat(output).contains("c is not among the members [a, b]");
    assertThat(client("leave", "b")).as(output).isZero();
    assertThat(output).contains("1 nodes");
  }

  @Test
  void firstPodIsReadyBeforeTheSecondOneStarts() throws Exception {
    int first = FreePorts.next();
    int second = FreePorts.next();

    serve("self=a", "members=" + a + "," + b, "directory=none", "http=localhost:" + first);
    awaitReady(first);
    assertThat(http(first, "/health").statusCode()).isEqualTo(200);
    assertThat(http(first, "/ready").body()).contains("STARTING");
    serve("self=b", "members=" + a + "," + b, "directory=none", "http=localhost:" + second);
    awaitReady(second);

    assertThat(client("put", "k", "v")).as(output).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "memroy=1 | the key memroy is unknown",
        "memory=1GB | memory=1GB, must be a whole number",
        "memory=1 | memoryBytes=1, must be >=",
        "directory= | directory is required",
        "directory=${DATA:-kv} | DATA:-kv is not set, but the key directory",
        "tls-key=a.key | tls-certificate is required",
        "listen=${NOWHERE_DEFINED} | NOWHERE_DEFINED is not set, but the key listen"
      })
  void mistakeInTheConfigurationIsNamed(String line, String message) throws IOException {
    String directory = line.startsWith("directory=") ? "" : "directory=none";
    Path file = config("self=a", "members=" + a, directory, line);

    assertThat(kv("server", "--config", file.toString())).isEqualTo(2);
    assertThat(output).contains(message);
  }

  @Test
  void incompleteRequestsDoNotBlockTheProbes() throws Exception {
    int port = FreePorts.next();
    serve("self=a", "members=" + a, "directory=none", "http=localhost:" + port);
    awaitReady(port);
    List<Socket> stalled = new ArrayList<>();
    try {
      for (int i = 0; i < 300; i++) {
        Socket socket = new Socket("localhost", port);
        stalled.add(socket);
        socket.getOutputStream().write("GET /hea".getBytes(UTF_8));
      }

      awaitReady(port);
    } finally {
      for (Socket socket : stalled) {
        socket.close();
      }
    }
  }

  /** The only reachable node may have missed the creation of the bucket. */
  @Test
  void deleteFailsIfNoLeaderConfirmsThatTheBucketIsAbsent() throws Exception {
    serve("self=a", "members=" + a + "," + b, "directory=none");
    serve("self=b", "members=" + a + "," + b, "directory=none");
    assertThat(client("put", "k", "v")).as(output).isZero();
    servers.get(1).interrupt();
    servers.get(1).join();

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(client("delete", "--bucket", "unknown", "k")).isOne());

    assertThat(output).contains("cannot tell whether the bucket unknown exists");
  }

  /** Otherwise the command would print its help and exit with 0, without storing the value. */
  @Test
  void valueThatBeginsLikeTheHelpOptionIsAUsageError() {
    assertThat(client("put", "k", "-hello")).isEqualTo(2);
  }

  /** Otherwise the command would exit with 0, without storing the value. */
  @Test
  void valueThatEqualsAStandardOptionIsAUsageError() {
    for (String value : List.of("-V", "--version", "-h", "--help")) {
      assertThat(client("put", "k", value)).as(value).isEqualTo(2);
      assertThat(output).contains("put -- before a key or value");
    }
    assertThat(kv("put", "--help")).isZero();
  }

  @Test
  void commandFailsIfItsOutputCannotBeWritten() throws IOException {
    serve("self=a", "members=" + a, "directory=none", "partitions=4");
    assertThat(client("put", "k", "v")).as(output).isZero();
    PrintWriter broken = new PrintWriter(Writer.nullWriter());
    broken.close();
    StringWriter err = new StringWriter();

    int code = KvTool.run(broken, new PrintWriter(err, true), "get", "--members", a, "k");

    assertThat(code).isOne();
    assertThat(err.toString()).contains("cannot write the output");
  }

  @Test
  void configurationReadsTheEnvironment() throws IOException {
    ServerConfig config =
        new ServerConfig(config("http=${POD_IP}:8080"), Map.of("POD_IP", "127.0.0.1"));

    assertThat(config.http()).contains(new InetSocketAddress("127.0.0.1", 8080));
  }

  /** A node may already run with such a line, so the error must say where its data is. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '>',
      quoteCharacter = '`',
      value = {
        "directory=\"/var/kv\" > line 3: directory has quotation marks > is in \"/var/kv\"",
        "directory=/var/kv # big > line 3: directory has a comment > is in /var/kv # big",
        "directory=C:\\data\\kv > line 3: directory has a single backslash > is in C:datakv",
        "directory=/var/kv# big > has a comment > is in /var/kv# big, exactly as printed",
        "directory=/var/kv // big > has a comment > is in /var/kv // big",
        "directory=\u201c/kv\u201d > has quotation marks > relative to its working directory",
        "directory=D:\\|bootstrap=true > appends the next line > is in D:bootstrap=true",
        "directory=/kv\u00a0 > has a no-break space > exactly as printed",
        "directory=${DATA}/kv # big > has a comment > is in /data/kv # big",
        "directory=C:\\users > line 3 > backslash",
        "directory=/a|directory=/b > line 4: directory appears twice > is in /b",
        "directory=None > would be a folder > ./None",
        "directory=~/kv > would be a folder > ./~/kv"
      })
  void lineThatWouldBeMisreadIsRejected(String lines, String cause, String place)
      throws IOException {
    Path file = config("self=a", "members=a=127.0.0.1:1", lines.replace('|', '\n'));

    assertThatThrownBy(() -> new ServerConfig(file, Map.of("DATA", "/data")).builder())
        .hasMessageContainingAll(file.toString(), cause, place);
  }

  @Test
  void misreadRelativeFolderIsNamedByItsAbsolutePath() throws IOException {
    Path file = config("directory='/var/kv'");

    assertThatThrownBy(() -> new ServerConfig(file, Map.of()))
        .hasMessageContaining(Path.of("'").toAbsolutePath() + "/var/kv'");
  }

  @Test
  void sizeMayHaveANoBreakSpaceBeforeItsUnit() throws IOException {
    Path file = config("self=a", "members=a=127.0.0.1:1", "directory=none", "memory=64\u00a0MiB");

    assertThat(new ServerConfig(file, Map.of()).builder()).isNotNull();
  }

  @Test
  void flagIgnoresCase() throws IOException {
    Path file = config("self=a", "members=a=127.0.0.1:1", "directory=none", "bootstrap=True");

    assertThat(new ServerConfig(file, Map.of()).builder()).isNotNull();
  }

  @Test
  void configurationKeepsTheEscapesOfPropertiesFiles() throws IOException {
    Path file =
        config(
            "\ufeff# C:\\a \\",
            "a = data/kv#1",
            "b=C\\:\\\\kv \\#2",
            "c=x,\\",
            "  \\u00e9",
            "",
            "d=True");

    assertThat(PropertiesFile.read(file, (key, text) -> text))
        .isEqualTo(Map.of("a", "data/kv#1", "b", "C:\\kv #2", "c", "x,\u00e9", "d", "True"));
  }

  @Test
  void configurationMustBeSmallAndInUtf8() throws IOException {
    Path file = Files.write(config(), new byte[] {'#', (byte) 0xe9});
    assertThatThrownBy(() -> PropertiesFile.read(file, (key, text) -> text))
        .hasMessageContaining("is not in UTF-8");

    Files.write(file, new byte[2 << 20]);
    assertThatThrownBy(() -> PropertiesFile.read(file, (key, text) -> text))
        .hasMessageContaining("larger than 1 MiB");
  }

  @Test
  void timeToLiveHasTheCommonSyntaxOfDurations() {
    DurationSyntax.check(TimeToLiveText::parse, IllegalArgumentException.class);
  }

  @Test
  void onlyAServerLogsItsProgress() {
    assertThat(KvTool.logLevel("server", "--config", "file")).isEqualTo("info");
    assertThat(KvTool.logLevel("get", "server")).isEqualTo("error");
  }

  @Test
  void wrongUsageIsReported() {
    assertThat(kv("server", "--config", directory.resolve("missing").toString())).isOne();
    assertThat(output).contains("NoSuchFileException");
    assertThat(client("put", "k", Character.toString(0xFFFD))).isEqualTo(2);
    assertThat(client("status", "--tls", "no.crt", "no.key", "no.pem")).isNotZero();
    assertThat(output).contains("no.");
  }
}
