package io.ashlar.raft.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.testkit.process.FreePorts;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands, over mutual TLS. Servers are threads of this process. */
@Tag("long")
class RaftToolTest {
  @TempDir Path directory;

  private final String a = "a=localhost:" + FreePorts.next();
  private final String b = "b=localhost:" + FreePorts.next();
  private final List<Thread> servers = new ArrayList<>();
  private final Map<String, Integer> probePorts = new HashMap<>();
  private final StringWriter out = new StringWriter();

  @BeforeEach
  void issueCertificates() throws Exception {
    X509Bundle authority =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    Files.writeString(directory.resolve("ca"), authority.getRootCertificatePEM());
    for (String name : List.of("a", "b", "client")) {
      X509Bundle own =
          new CertificateBuilder()
              .ecp256()
              .subject("CN=" + name)
              .addSanDnsName("localhost")
              .buildIssuedBy(authority);
      Files.writeString(directory.resolve(name + ".crt"), own.getCertificatePathPEM());
      Files.writeString(directory.resolve(name + ".key"), own.getPrivateKeyPEM());
    }
  }

  @AfterEach
  void stopServers() throws InterruptedException {
    for (Thread server : servers) {
      server.interrupt();
      server.join();
    }
    servers.clear();
  }

  private int runAs(String name, String... words) {
    String tls =
        "--tls=%1$s.crt,%1$s.key,%2$s".formatted(directory.resolve(name), directory.resolve("ca"));
    return execute(withOption(tls, words));
  }

  /** Inserts an option after the name of the command. */
  private static String[] withOption(String option, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.add(1, option);
    return all.toArray(String[]::new);
  }

  private int execute(String... words) {
    PrintWriter writer = new PrintWriter(out, true);
    return RaftTool.run(writer, writer, words);
  }

  private int run(String... words) {
    return runAs("client", withOption("--members=" + a, words));
  }

  private int probe(String name, String path) throws IOException {
    URI address = URI.create("http://localhost:" + probePorts.get(name) + path);
    HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection();
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  private void serve(String name, String members) {
    probePorts.put(name, FreePorts.next());
    String http = "--http=localhost:" + probePorts.get(name);
    Thread server =
        new Thread(() ->
            runAs(
                name,
                "server",
                "--self",
                name,
                "--bootstrap",
                http,
                "--members",
                members,
                "--directory",
                directory.resolve(name).toString()));
    server.start();
    servers.add(server);
  }

  @Test
  void putsGetsAndWatches() {
    serve("a", a);
    assertThat(run("put", "color", "red")).as("%s", out).isZero();
    CompletableFuture<Integer> watch =
        CompletableFuture.supplyAsync(
            () -> run("watch", "col", "--changes=1"), task -> new Thread(task).start());
    await().atMost(Duration.ofMinutes(1)).until(() -> out.toString().contains("color = red"));

    run("put", "color", "blue");

    assertThat(watch.join()).isZero();
    assertThat(run("get", "color")).isZero();
    assertThat(run("get", "size")).isOne();
    assertThat(run("leases", "--revoke=1")).isZero();
    assertThat(out.toString()).contains("lease 1 does not exist");
    assertThat(run("quota", "0")).isZero();
    assertThat(run("put", "size", "large")).isOne();
    assertThat(run("delete", "color")).isZero();
    assertThat(run("delete", "color")).isOne();
    assertThat(out.toString()).contains("color = blue");
  }

  @Test
  void changesMembers() {
    serve("a", a);
    serve("b", a + "," + b);

    assertThat(run("status", "--voter=b")).isOne();
    assertThat(run("members", "--add", b, "--leader", "b")).as("%s", out).isZero();
    assertThat(run("status", "--voter=b")).isZero();
    assertThat(run("members", "--remove", "x", "--add", "y=localhost:1")).isOne();
    assertThat(out.toString()).contains("leader connected", "x is not among the members");
  }

  @Test
  void memberIsHealthyAtOnceAndReadyWhenItHasJoined() throws IOException {
    serve("b", a + "," + b);
    await().ignoreExceptions().until(() -> probe("b", "/health") == 200);
    assertThat(probe("b", "/ready")).isEqualTo(503);
    assertThat(probe("b", "/metrics")).isEqualTo(404);

    serve("a", a);
    assertThat(run("members", "--add", b)).as("%s", out).isZero();

    try (Socket stalled = new Socket("localhost", probePorts.get("b"))) {
      stalled.getOutputStream().write('G');
      await().until(() -> probe("b", "/ready") == 200);
    }
  }

  @Test
  @Timeout(120)
  void everyInvalidArgumentIsAUsageError() {
    serve("a", a);
    String own = "--directory=" + directory.resolve("other");
    List<List<String>> commands =
        List.of(
            List.of("get", "key", "--cluster-id=xyz"),
            List.of("get", "key", "--cluster="),
            List.of("put", "key", "x".repeat(2_000_000)),
            List.of("quota", "--", "-1"),
            List.of("watch", "key", "--changes=-1"),
            List.of("members", "--add=nonsense"),
            List.of("members", "--remove=a", "--leader="),
            List.of("server", "--self=unlisted", own),
            List.of("server", "--self=a", own, "--listen=nonsense"),
            List.of("server", "--self=a", own, "--http=nonsense"),
            List.of("restore", "--self=a", own, "no-such-file"),
            List.of("recover", "--self=unlisted", own));

    for (List<String> command : commands) {
      assertThat(run(command.toArray(String[]::new)))
          .as("%s: %s", command.get(0), out)
          .isEqualTo(2);
    }
    assertThat(execute("get", "key", "--members=nonsense")).isEqualTo(2);
    assertThat(execute("get", "key", "--members", a, "--tls=no,such,files")).isEqualTo(2);
  }

  @Test
  void backsUpRestoresAndRecovers() throws InterruptedException {
    String backup = directory.resolve("backup").toString();
    String own = "--directory=" + directory.resolve("a");
    serve("a", a);
    run("put", "color", "red");
    assertThat(run("backup", backup)).as("%s", out).isZero();
    stopServers();

    assertThat(run("recover", "--self=a", own)).isZero();
    assertThat(run("restore", "--self=a", own, backup)).isOne();
    assertThat(run("restore", "--self=a", own + "2", backup)).isZero();
    serve("a", a);

    assertThat(run("get", "color")).isZero();
    assertThat(run("status")).isZero();
  }

  @Test
  void wrongUsageIsExplained() {
    assertThat(execute("get")).isEqualTo(2);
    assertThat(execute("get", "key", "--members", a, "--tls=one")).isEqualTo(2);
    assertThat(execute("server", "--help")).isZero();
    assertThat(out.toString()).contains("must be CERTIFICATE,KEY,AUTHORITY", "--directory");
  }

  @Test
  void storesArgumentsLiterallyOrRejectsThem() {
    serve("a", a);
    String reference = "@" + directory.resolve("ca");

    assertThat(run("put", "key", reference)).isZero();
    assertThat(run("put", "key", "gr" + (char) 0xFFFD + "n")).isEqualTo(2);

    assertThat(run("get", "key")).isZero();
    assertThat(out.toString()).contains(reference, "locale");
  }

  @Test
  void onlyAServerLogsItsProgress() {
    assertThat(RaftTool.logLevelOf("server", "--self=a")).isEqualTo("info");
    assertThat(RaftTool.logLevelOf("get", "server")).isEqualTo("error");
  }

  @Test
  void watchWithoutTlsPrintsADeletion() {
    Cluster cluster = Cluster.of("a", a).withBootstrap().withDirectory(directory.resolve("a"));
    try (RaftNode node =
        RaftNode.builder(cluster).stateMachine(new MapStateMachine()).serveClients().build()) {
      ReplicatedMap map = ReplicatedMap.of(node.client());
      map.put("color", new byte[] {'r'});
      CompletableFuture<Integer> watch =
          CompletableFuture.supplyAsync(
              () -> execute("watch", "col", "--changes=1", "--members", a),
              task -> new Thread(task).start());
      await().atMost(Duration.ofMinutes(1)).until(() -> out.toString().contains("color = r"));

      map.delete("color");

      assertThat(watch.join()).isZero();
      assertThat(out.toString()).contains("color deleted");
    }
  }

  @Test
  void replacesAMember() {
    serve("a", a);
    serve("b", a + "," + b);

    assertThat(runAs("client", "members", "--remove=a", "--add", b, "--members", a + "," + b))
        .as("%s", out)
        .isZero();
  }

  /**
   * Fails if the command succeeds, and prints replacement characters in place of the stored bytes.
   */
  @Test
  void getFailsForAValueThatIsNotText() {
    Cluster cluster = Cluster.of("a", a).withBootstrap().withDirectory(directory.resolve("a"));
    try (RaftNode node =
        RaftNode.builder(cluster).stateMachine(new MapStateMachine()).serveClients().build()) {
      ReplicatedMap.of(node.client()).put("image", new byte[] {(byte) 0xFF});

      assertThat(execute("get", "image", "--members", a)).isOne();
      assertThat(out.toString()).contains("the value of image is not UTF-8 text");
    }
  }

  /**
   * With three unset shell variables, a server would otherwise start without TLS and admit every
   * client.
   */
  @Test
  @Timeout(60)
  void emptyTlsPathsAreRejected() {
    String own = "--directory=" + directory.resolve("a");

    for (String tls : List.of("--tls=,,", "--tls=", "--tls=a.crt,a.key,")) {
      assertThat(execute("server", "--self=a", "--bootstrap", "--members", a, own, tls))
          .isEqualTo(2);
      assertThat(out.toString()).contains(tls + ", must be CERTIFICATE,KEY,AUTHORITY");
    }
  }

  /** Fails if the command succeeds without writing the value. */
  @Test
  void valueThatEqualsAStandardOptionIsAUsageError() {
    for (String value : List.of("-V", "--version", "-h", "--help")) {
      assertThat(execute("put", "--members", a, "flag", value)).as(value).isEqualTo(2);
    }
    assertThat(out.toString()).contains("put -- before a key or value");
  }

  /**
   * Fails if a get into a file on a full disk succeeds, or if a watch outlives the reader of its
   * pipe.
   */
  @Test
  @Timeout(120)
  void commandFailsIfItsOutputCannotBeWritten() {
    Cluster cluster = Cluster.of("a", a).withBootstrap().withDirectory(directory.resolve("a"));
    PrintWriter broken = new PrintWriter(Writer.nullWriter());
    broken.close();
    PrintWriter err = new PrintWriter(out, true);
    try (RaftNode node =
        RaftNode.builder(cluster).stateMachine(new MapStateMachine()).serveClients().build()) {
      ReplicatedMap.of(node.client()).put("color", new byte[] {'r'});

      assertThat(RaftTool.run(broken, err, "get", "color", "--members", a)).isOne();
      assertThat(RaftTool.run(broken, err, "watch", "col", "--members", a)).isOne();
      assertThat(out.toString()).contains("cannot write the output");
    }
  }

  /** Fails if the command prints its help and succeeds, although it has written nothing. */
  @Test
  void valueThatBeginsLikeTheHelpOptionIsAUsageError() {
    assertThat(execute("put", "--members", a, "password", "-hunter2")).isEqualTo(2);
  }
}
