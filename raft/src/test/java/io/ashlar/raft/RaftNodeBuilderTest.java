package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.storage.MemberStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftNodeBuilderTest {
  @TempDir Path directory;

  private final String[] members = LocalMembers.members("alone");

  private Cluster cluster() {
    return Cluster.of("alone", members).withBootstrap().withDirectory(directory.resolve("alone"));
  }

  private RaftNodeBuilder options() {
    return RaftNode.builder(cluster());
  }

  @Test
  void rejectsAClientAndATimeoutOutOfRange() {
    assertThatThrownBy(() -> RaftNode.builder(Cluster.ofClient(members)).build())
        .hasMessageContaining("must describe a member with a directory");
    assertThatThrownBy(() -> options().timeout(Duration.ZERO))
        .hasMessage("timeout=PT0S, must be from 1 ms to 366 days");
    assertThatThrownBy(() -> options().timeout(Duration.ofDays(367)))
        .hasMessageEndingWith("must be from 1 ms to 366 days");
  }

  @Test
  void onlyACommandThatWasRejectedIsKnownToHaveNoEffect() {
    assertThat(new ProposalResult.Committed(1, new byte[0]).maybeExecuted()).isTrue();
    assertThat(new ProposalResult.Unknown("lost").maybeExecuted()).isTrue();
    assertThat(new ProposalResult.Dropped("busy").maybeExecuted()).isFalse();
  }

  @Test
  void usesTheGivenThreadsAndTransportAndLeavesThemOpen()
      throws ExecutionException, InterruptedException {
    Map<String, ExecutorService> threads = new TreeMap<>();
    try (TcpTransport transport = TcpTransport.ofDefaults()) {
      RaftNode node =
          options()
              .transport(transport)
              .executors(purpose ->
                  threads.computeIfAbsent(purpose, name -> Executors.newSingleThreadExecutor()))
              .random(new SplittableRandom(1))
              .electionTimeout(Duration.ofMillis(50))
              .build();
      await().until(() -> node.leadership().token().isPresent());

      // All of it works in the event loop, too, where nothing can wait for the loop.
      transport
          .executor()
          .submit(() -> {
            assertThat(node.describe()).startsWith("alone leads in term ");
            node.close();
          })
          .get();

      assertThat(node.describe()).isEqualTo("alone is closed");
      assertThat(transport.executor().isShutdown()).isFalse();
      assertThat(threads)
          .containsOnlyKeys("callbacks", "disk", "listeners", "reads", "snapshots", "state");
      assertThat(threads.values()).noneMatch(ExecutorService::isShutdown);
    } finally {
      threads.values().forEach(ExecutorService::shutdown);
    }
  }

  @Test
  void reportsAPortThatIsInUseAndReleasesTheDirectory() throws IOException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress address =
          new InetSocketAddress(other.getInetAddress(), other.getLocalPort());
      assertThatThrownBy(() ->
              RaftNode.builder(cluster().withListenAddress(Addresses.format(address))).build())
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining(Integer.toString(other.getLocalPort()));
    }

    try (RaftNode node = options().build()) {
      assertThat(node.toString()).startsWith("RaftNode[alone, NodeStatus[term=");
    }
  }

  @Test
  void rejectsValuesOutOfRange() {
    assertThatThrownBy(() -> options().electionTimeout(Duration.ofMillis(14)))
        .hasMessage("electionTimeout=PT0.014S, must be from PT0.015S to PT1M");
    assertThatThrownBy(() -> options().electionTimeout(Duration.ofMinutes(2)))
        .hasMessageContaining("PT2M");
    assertThatThrownBy(() -> options().maxLogBytes(0)).hasMessage("maxLogBytes=0, must be >= 1");
    assertThatThrownBy(() -> options().timeout(Duration.ZERO)).hasMessageContaining("timeout=PT0S");
    String[] many =
        IntStream.rangeClosed(1, 100).mapToObj(i -> "m" + i + "=host:" + i).toArray(String[]::new);
    assertThatThrownBy(
            RaftNode.builder(Cluster.of("m1", many).withBootstrap().withDirectory(directory))
                ::build)
        .hasMessage("members=100, must be from 1 to 99");
    assertThatThrownBy(RaftNode.builder(Cluster.of("alone", members))::build)
        .hasMessageContaining("withDirectory");
  }

  /** If such a transport were accepted, all members would stop at their first connection. */
  @Test
  void rejectsATransportWithSeveralThreads() {
    try (TcpTransport transport = TcpTransport.builder().threads(4).build()) {
      assertThatThrownBy(options().transport(transport)::build)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("threads=4");
    }
  }

  @Test
  void rejectsADirectoryInTheEarlierLayout() {
    MemberStorage.open(directory.resolve("alone"), 1 << 20).close();

    assertThatThrownBy(options()::build)
        .hasMessageContaining("holds a WriteAheadLog, not a cluster node");
  }

  @Test
  void memberOnSharedPeersCanBeClosedAndBuiltAgain() {
    try (Peers peers = Peers.open(cluster())) {
      for (int i = 0; i < 2; i++) {
        try (RaftNode node = RaftNode.builder(peers).build()) {
          await().until(() -> node.leadership().token().isPresent());
        }
      }
      assertThatThrownBy(() -> RaftNode.builder(peers).transport(peers.transport()))
          .hasMessageContaining("set the transport on their builder");
    }
  }

  @Test
  @Tag("long")
  void clientErrorNamesTheMissingServeClientsOption() {
    try (TestCluster cluster = TestCluster.started(directory, "alone");
        RaftClient client = RaftClient.connect(Cluster.ofClient(cluster.members()))) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(client.describe()).contains("serveClients()"));
    }
  }

  @Test
  @Tag("long")
  void buildersRejectIncompatibleOptions() {
    Cluster member = Cluster.of("a", LocalMembers.members("a"));

    assertThatThrownBy(() -> RaftClient.connect(member))
        .hasMessageContaining("must describe a client");
    assertThatThrownBy(() -> RaftNode.builder(member).founders("x"))
        .hasMessageContaining("must be among [a]");
    try (Peers peers = Peers.builder(member).build()) {
      assertThatThrownBy(() -> RaftNode.builder(peers).administrators("ops"))
          .hasMessageContaining("set the administrators on their builder");
    }
  }
}
