package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.KvClient;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.LocalCluster;
import io.ashlar.network.Cluster;
import io.ashlar.network.Tls;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.FreePorts;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Up to six nodes in JVMs of their own, with directories and otherwise default options. */
final class ProcessCluster implements AutoCloseable {
  static final List<String> NAMES = List.of("n0", "n1", "n2", "n3", "n4", "n5");

  private final Path home;
  private final List<Integer> ports = NAMES.stream().map(name -> FreePorts.next()).toList();
  private final SortedSet<String> configured = new TreeSet<>(NAMES.subList(0, 3));
  private final Map<String, ChildJvm> running = new HashMap<>();
  private @Nullable PartitionableNetwork network;

  ProcessCluster(Path home) {
    this.home = home;
  }

  /** Makes the nodes that start from now on use mutual TLS, over a network that can be cut. */
  void useTlsAndPartitions() throws Exception {
    network = new PartitionableNetwork(ports);
    X509Bundle authority =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    Files.writeString(home.resolve("authority.pem"), authority.getRootCertificatePEM());
    for (String name : Stream.concat(NAMES.stream(), Stream.of("client")).toList()) {
      X509Bundle identity =
          new CertificateBuilder()
              .ecp256()
              .subject("CN=" + name)
              .addSanDnsName("localhost")
              .buildIssuedBy(authority);
      Files.writeString(home.resolve(name + ".crt"), identity.getCertificatePathPEM());
      Files.writeString(home.resolve(name + ".key"), identity.getPrivateKeyPEM());
    }
  }

  PartitionableNetwork network() {
    return Objects.requireNonNull(network);
  }

  private static Cluster secured(Cluster cluster, Path home, String name) {
    Path authority = home.resolve("authority.pem");
    return Files.exists(authority)
        ? cluster.withTls(
            Tls.ofIdentity(home.resolve(name + ".crt"), home.resolve(name + ".key"))
                .withTrust(authority))
        : cluster;
  }

  KvClient connect() {
    return KvClient.builder(secured(Cluster.ofClient(members()), home, "client"))
        .startupWait(Duration.ofMinutes(5))
        .build();
  }

  List<String> names() {
    return List.copyOf(configured);
  }

  String member(String name) {
    return name + "=localhost:" + ports.get(NAMES.indexOf(name));
  }

  private String members() {
    return configured.stream().map(this::member).collect(Collectors.joining(","));
  }

  void start(String name) throws IOException {
    configured.add(name);
    String localhost =
        network == null ? "127.0.0.1" : PartitionableNetwork.localhostOf(NAMES.indexOf(name));
    Path hosts = Files.writeString(home.resolve(name + ".hosts"), localhost + " localhost\n");
    running.put(
        name,
        ChildJvm.builder(Node.class)
            .jvmArguments(
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx128m",
                "-Djdk.net.hosts.file=" + hosts)
            .arguments(name, members(), home.toString(), network == null ? localhost : "0.0.0.0")
            .timeLimit(Duration.ofDays(1))
            .start());
  }

  void kill(String name) {
    try (ChildJvm child = running.remove(name)) {
      assertThat(child.isAlive()).as("%s runs until it is killed", name).isTrue();
      child.kill();
    }
  }

  ChildJvm process(String name) {
    return running.get(name);
  }

  void killAndWipe(String name) throws IOException {
    kill(name);
    LocalCluster.delete(home.resolve(name));
  }

  /** Stops and forgets a node that has left. */
  void retire(String name) throws IOException {
    killAndWipe(name);
    configured.remove(name);
  }

  @Override
  public void close() {
    running.values().forEach(ChildJvm::close);
  }

  /** Runs a node until it is killed. */
  static final class Node {
    private Node() {}

    public static void main(String[] arguments) throws InterruptedException {
      String name = arguments[0];
      Path home = Path.of(arguments[2]);
      Cluster cluster = Cluster.of(name, arguments[1]).withDirectory(home.resolve(name));
      cluster =
          cluster.withListenAddress(arguments[3] + ":" + cluster.members().get(name).getPort());
      KvNode node = KvNode.builder(secured(cluster, home, name)).serveClients().build();
      Thread.currentThread().join();
      node.close();
    }
  }
}
