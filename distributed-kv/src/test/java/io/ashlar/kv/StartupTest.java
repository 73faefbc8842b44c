package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.kv.placement.Host;
import io.ashlar.network.Cluster;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.peer.Peers;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and clients that start with wrong options, or before their peers. */
class StartupTest {
  @TempDir Path directory;

  private static Bucket<String, String> capitals(KvStore store) {
    return store.bucket("capitals", String.class, String.class);
  }

  @Test
  @Tag("long")
  void unreachableMemberIsLoggedAndDescribedWithItsAddress() {
    try (LocalCluster cluster =
            new LocalCluster(
                builder -> builder.timeout(Duration.ofMillis(50)).startupWait(Duration.ZERO),
                "ada",
                "bob");
        LogCapture log = LogCapture.of(Peers.class).quiet().level(Level.WARN)) {
      KvNode ada = cluster.start("ada");
      String address = cluster.members.get("bob");

      log.awaitMessage(address);
      assertThat(ada.state()).isEqualTo(NodeState.STARTING);
      eventually(() -> assertThat(ada.describe()).contains("knows no cluster yet"));
      assertThatThrownBy(() -> capitals(ada).get("France"))
          .isInstanceOf(NotEnoughReplicasException.class);
      assertThatThrownBy(ada::status)
          .isInstanceOf(NotEnoughReplicasException.class)
          .hasMessageContaining(address);
    }
  }

  @Test
  void foundersWithOtherSettingsRejectEachOther() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob", "cyd")) {
      KvNode ada = cluster.start("ada");
      cluster.add(cluster.builder("bob").partitions(9).build());
      cluster.add(
          KvNode.builder(cluster.cluster("cyd").withDirectory(directory)).partitions(8).build());

      eventually(() ->
          assertThat(ada.describe())
              .contains("9 partitions", "cyd has a directory and ada has none"));
    }
  }

  @Test
  @Tag("long")
  void nodeThatItsPeersRejectIsNotReady() {
    AtomicLong skipped = new AtomicLong();
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob")) {
      cluster.add(cluster.builder("bob").partitions(9).build());
      KvNode ada =
          cluster.add(
              cluster.builder("ada").ticker(() -> System.nanoTime() + skipped.get()).build());
      eventually(() -> assertThat(ada.describe()).contains("9 partitions"));

      skipped.set(Duration.ofMinutes(1).toNanos());

      eventually(() -> assertThat(ada.isReady()).isFalse());
    }
  }

  @Test
  void callThatWaitsForTheClusterEndsAtItsDeadline() {
    try (LocalCluster cluster =
        new LocalCluster(builder -> builder.startupWait(Duration.ofHours(1)), "ada", "bob")) {
      Bucket<String, String> capitals = capitals(cluster.start("ada"));

      assertThatThrownBy(
              () -> Deadline.after(Duration.ofMillis(30)).call(() -> capitals.get("France")))
          .isInstanceOfAny(NotEnoughReplicasException.class, DeadlineExceededException.class);
    }
  }

  @Test
  void clientStartsBeforeItsServersAndOutlivesTheirCluster() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada")) {
      KvClient client = cluster.connect(Cluster::withFollowReplacement);
      Bucket<String, String> capitals = capitals(client);
      CompletableFuture<?> early = capitals.putAsync("France", "Paris");
      assertThat(client.describe()).contains("the client");

      KvNode ada = cluster.start("ada");
      assertThat(early).succeedsWithin(LocalCluster.PATIENCE);
      ada.close();
      cluster.start("ada");

      await()
          .atMost(LocalCluster.PATIENCE)
          .ignoreExceptionsInstanceOf(KvException.class)
          .until(() -> capitals.get("France") == null);
      assertThat(client).hasToString("KvClient[default]");
    }
  }

  @Test
  void optionsOutOfRangeAreRejected() {
    Cluster cluster = Cluster.of("ada", "ada=localhost:1");
    BucketOptions options = BucketOptions.ofDefaults();
    List<ThrowingCallable> mistakes =
        List.of(
            () -> KvNode.builder(Cluster.ofClient("ada=localhost:1")),
            () -> KvClient.builder(cluster),
            () -> KvNode.builder(cluster).partitions(0),
            () -> KvNode.builder(cluster).partitions(65_536),
            () -> KvNode.builder(cluster).maxCalls(0),
            () -> KvNode.builder(cluster).memoryBytes(1),
            () -> KvNode.builder(cluster).storeMemoryBytes(1),
            () -> KvNode.builder(cluster).repairBytesPerSecond(0),
            () -> KvNode.builder(cluster).timeout(Duration.ZERO),
            () -> KvNode.builder(cluster).startupWait(Duration.ofDays(2)),
            () -> KvNode.builder(cluster).maxClockSkew(Duration.ZERO),
            () -> KvNode.builder(cluster).host(Host.of("bob")),
            () -> KvNode.builder(cluster).host(new Host("ada", "", 0)).build(),
            () ->
                KvNode.builder(cluster)
                    .transport(TcpTransport.builder().threads(2).build())
                    .build(),
            () -> options.withReplicas(17),
            () -> options.withReadQuorum(0),
            () -> options.withTimeToLive(Duration.ZERO),
            () -> ClusterChange.join("a=localhost:1,b=localhost:2"),
            () -> ClusterChange.replace("a", "a=localhost:1"));
    mistakes.forEach(mistake -> assertThatIllegalArgumentException().isThrownBy(mistake));
    assertThatIllegalStateException()
        .isThrownBy(() -> ClusterChange.leave("a").withPlacement("", 1))
        .withMessageContaining("a leaves");

    try (LocalCluster local = LocalCluster.inMemory("ada")) {
      KvNode ada = local.start("ada");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> ada.bucket("", String.class, String.class));
      assertThatIllegalArgumentException()
          .isThrownBy(() ->
              ada.bucket("b", String.class, String.class, options.withStorage(BucketStorage.SYNC)));
      assertThatIllegalArgumentException()
          .isThrownBy(() ->
              ada.siblingBucket(
                  "b", String.class, String.class, options.withTimeToLive(Duration.ofDays(1))));
    }
  }
}
