package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.kv.node.Server;
import io.ashlar.kv.placement.Host;
import io.ashlar.network.Cluster;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.peer.Peers;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.storage.lsm.LsmStore;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes of operators and applications, and the application around a node. */
class EverydayTroubleTest {
  @TempDir Path directory;

  private static Bucket<String, String> capitals(KvStore store) {
    return store.bucket("capitals", String.class, String.class);
  }

  @Test
  @Tag("ci")
  void unreachableMemberIsLoggedAndDescribedWithItsAddress() {
    try (LocalCluster cluster =
            new LocalCluster(
                builder -> builder.timeout(Duration.ofMillis(50)).startupWait(Duration.ZERO),
                "ada",
                "bob");
        LoggedLines log = new LoggedLines(Peers.class)) {
      KvNode ada = cluster.start("ada");
      String address = cluster.members.get("bob");

      log.await(address);
      assertThat(ada.state()).isEqualTo(NodeState.STARTING);
      LocalCluster.eventually(() -> ada.describe().contains("knows no cluster yet"));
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

      LocalCluster.eventually(() ->
          ada.describe().contains("9 partitions")
              && ada.describe().contains("cyd has a directory and ada has none"));
    }
  }

  @Test
  void directoryOfAnotherNodeIsRejectedAndReleased() {
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada")) {
      KvNode ada = cluster.startAll().get(0);
      capitals(ada).put("France", "Paris");
      ada.close();
      Cluster other =
          Cluster.of("bob", "bob=" + cluster.members.get("ada"))
              .withDirectory(directory.resolve("ada"));

      assertThatThrownBy(() -> KvNode.builder(other).build())
          .isInstanceOf(KvException.class)
          .hasMessageContaining("belongs to the node ada");

      assertThat(capitals(cluster.start("ada")).get("France")).isEqualTo("Paris");
    }
  }

  @Test
  @Tag("ci")
  void nodeThatGainsADirectoryFailsAndIsNotReady() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob", "cyd");
        LoggedLines log = new LoggedLines(Server.class)) {
      cluster.startAll().get(0).close();

      KvNode ada =
          cluster.add(KvNode.builder(cluster.cluster("ada").withDirectory(directory)).build());

      LocalCluster.eventually(() -> ada.state() == NodeState.FAILED);
      log.await("its cluster was founded without");
      assertThat(ada.isReady()).isFalse();
    }
  }

  @Test
  @Tag("ci")
  void nodeThatItsPeersRejectIsNotReady() {
    AtomicLong skipped = new AtomicLong();
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob")) {
      cluster.add(cluster.builder("bob").partitions(9).build());
      KvNode ada =
          cluster.add(
              cluster.builder("ada").ticker(() -> System.nanoTime() + skipped.get()).build());
      LocalCluster.eventually(() -> ada.describe().contains("9 partitions"));

      skipped.set(Duration.ofMinutes(1).toNanos());

      LocalCluster.eventually(() -> !ada.isReady());
    }
  }

  @Test
  @Tag("ci")
  void dropFreesTheDiskAndAClientRejectsABackupWithLargeValues() throws IOException {
    try (LocalCluster cluster =
        LocalCluster.onDisk(directory, builder -> builder.storeMemoryBytes(8 << 20), "ada")) {
      KvNode ada = cluster.startAll().get(0);
      Bucket<Integer, byte[]> files = ada.bucket("files", Integer.class, byte[].class);
      byte[] value = new byte[1 << 20];
      for (int key = 0; key < 12; key++) {
        new Random(key).nextBytes(value);
        files.put(key, value);
      }
      Path backup = directory.resolve("backup");
      ada.backup(backup);

      files.drop();

      await()
          .atMost(LocalCluster.PATIENCE)
          .ignoreExceptions()
          .until(() -> tableBytes(directory.resolve("ada/kv")) < 1 << 20);
      assertThatThrownBy(() -> cluster.connect().restore(backup))
          .hasMessageContaining("through a node");
    }
  }

  private static long tableBytes(Path store) throws IOException {
    try (Stream<Path> files = Files.list(store)) {
      return files
          .filter(file -> file.toString().endsWith(".sst"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }

  @Test
  void directoryOfAnEarlierReleaseIsRejected() {
    try (LsmStore store = LsmStore.open(directory.resolve("ada/kv"))) {
      store.put(new byte[] {-1, -1, 0}, new byte[1]);
    }
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada")) {
      assertThatThrownBy(() -> cluster.start("ada")).hasMessageContaining("earlier release");
    }
  }

  @Test
  void failedStartReleasesTheDirectoryAndThePort() throws IOException {
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada");
        LoggedLines unused = new LoggedLines(LsmStore.class)) {
      KvNode ada = cluster.startAll().get(0);
      capitals(ada).put("France", "Paris");
      ada.close();
      try (Stream<Path> files = Files.walk(directory.resolve("ada/kv"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.write(file, new byte[(int) Math.min(Files.size(file), 4_096)]);
        }
      }

      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> cluster.start("ada"))
            .isInstanceOf(KvException.class)
            .hasMessageContaining("Empty it");
      }
      assertThat(unused.all()).noneMatch(line -> line.contains("is open"));
    }
  }

  @Test
  void callsFailWhenTheSharedPeersAreClosedFirst() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob")) {
      Peers peers = Peers.open(cluster.cluster("ada"));
      KvNode ada = cluster.add(KvNode.builder(peers).startupWait(Duration.ofHours(1)).build());
      Bucket<String, String> capitals = capitals(ada);
      CompletableFuture<?> waiting = capitals.putAsync("France", "Paris");

      peers.close();

      assertThat(waiting)
          .failsWithin(LocalCluster.PATIENCE)
          .withThrowableThat()
          .withMessageContaining("closed");
      assertThatIllegalStateException().isThrownBy(() -> capitals.get("France"));
      assertThat(ada.state()).isEqualTo(NodeState.CLOSED);
      assertThat(ada.describe()).isEqualTo("ada is closed");
    }
  }

  @Test
  void eventLoopMustNotBlockButMayCloseItsNode() {
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada");
        Peers peers = Peers.open(cluster.cluster("ada"))) {
      KvNode ada =
          LocalCluster.awaitServing(KvNode.builder(peers).timeout(LocalCluster.PATIENCE).build());
      Bucket<String, String> capitals = capitals(ada);

      assertThat(
              CompletableFuture.runAsync(() -> capitals.put("France", "Paris"), peers.executor()))
          .failsWithin(LocalCluster.PATIENCE)
          .withThrowableThat()
          .withMessageContaining("use the asynchronous method");
      assertThat(CompletableFuture.supplyAsync(ada::describe, peers.executor()).join())
          .contains("ada is serving");
      CompletableFuture.runAsync(ada::close, peers.executor()).join();

      KvNode again =
          await()
              .atMost(LocalCluster.PATIENCE)
              .ignoreExceptions()
              .until(
                  () -> KvNode.builder(peers).timeout(LocalCluster.PATIENCE).build(), node -> true);
      assertThat(capitals(LocalCluster.awaitServing(again)).size()).isZero();
      again.close();
    }
  }

  @Test
  void interruptedThreadGivesUpItsCallAndStillClosesItsNode() {
    try (LocalCluster cluster =
        LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada", "bob")) {
      KvNode ada = cluster.start("ada");
      Bucket<String, String> capitals = capitals(ada);

      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> capitals.get("France")).isInstanceOf(CallAbandonedException.class);
      assertThatThrownBy(ada::status).isInstanceOf(CallAbandonedException.class);
      ada.close();

      assertThat(Thread.interrupted()).isTrue();
      cluster.start("ada");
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
  void restartedNodePublishesMetrics() {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (LocalCluster cluster = LocalCluster.inMemory("ada")) {
      try (KvNode first = cluster.start("ada")) {
        new KvMetrics(first).bindTo(registry);
      }
      KvNode second = cluster.startAll().get(0);
      new KvMetrics(second).bindTo(registry);
      new KvMetrics(cluster.connect()).bindTo(registry);
      try (KvClient other = cluster.connect()) {
        new KvMetrics(other).bindTo(registry);
        assertThat(registry.get("ashlar.kv.inflight").gauges()).hasSize(3);
      }
      assertThat(registry.get("ashlar.kv.inflight").gauges()).hasSize(2);

      capitals(second).put("France", "Paris");

      assertThat(
              registry
                  .get("ashlar.kv.calls")
                  .tags("name", "ada", "call", "write", "outcome", "success")
                  .functionCounter()
                  .count())
          .isOne();
      capitals(second).getAsync("France").join();
      for (String call : List.of("write", "read")) {
        assertThat(
                registry
                    .get("ashlar.kv.duration")
                    .tags("name", "ada", "call", call)
                    .timer()
                    .count())
            .isOne();
      }
      assertThat(registry.get("ashlar.kv.readable").gauge().value()).isOne();
      assertThat(registry.getMeters())
          .allSatisfy(meter ->
              meter.measure().forEach(value -> assertThat(value.getValue()).isNotNegative()));
      assertThat(second).hasToString("KvNode[ada, SERVING]");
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
