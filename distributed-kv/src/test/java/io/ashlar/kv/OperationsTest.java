package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.kv.generated.SimulatedNodes;
import io.ashlar.kv.replica.Replica;
import io.ashlar.network.Cluster;
import io.ashlar.resilience.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of {@code docs/operations.md}, on nodes in this JVM. */
class OperationsTest {
  private static final Map<Integer, String> ENTRIES =
      IntStream.range(0, 300).boxed().collect(Collectors.toMap(key -> key, key -> "value " + key));

  @TempDir Path directory;

  private static Bucket<Integer, String> data(KvStore store) {
    return store.bucket("data", Integer.class, String.class);
  }

  private static void assertComplete(KvStore store) {
    // The process may still be reconnecting. The first result counts.
    Map<Integer, String> found =
        await()
            .pollDelay(Duration.ZERO)
            .atMost(LocalCluster.PATIENCE)
            .ignoreExceptionsInstanceOf(NotEnoughReplicasException.class)
            .until(() -> data(store).getAll(ENTRIES.keySet()), result -> true);
    assertThat(found).isEqualTo(ENTRIES);
  }

  private LocalCluster onDisk(String... names) {
    return LocalCluster.onDisk(directory, UnaryOperator.identity(), names);
  }

  private static void restartOneByOne(LocalCluster cluster, List<KvNode> nodes) {
    for (int i = 0; i < nodes.size(); i++) {
      nodes.get(i).close();
      nodes.set(i, LocalCluster.awaitServing(cluster.start(nodes.get(i).name())));
    }
  }

  @Test
  void rollingRestartKeepsAClusterWithoutDirectories() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob", "cyd")) {
      List<KvNode> nodes = new ArrayList<>(cluster.startAll());
      KvClient client = cluster.connect();
      data(client).putAll(ENTRIES);

      restartOneByOne(cluster, nodes);

      assertComplete(nodes.get(0));
      assertComplete(client);
    }
  }

  @Test
  @Tag("long")
  void rollingRestartKeepsBucketsInMemoryBesideThoseOnDisk() {
    try (LocalCluster cluster = onDisk("ada", "bob", "cyd")) {
      List<KvNode> nodes = new ArrayList<>(cluster.startAll());
      nodes.get(0).bucket("accounts", Integer.class, String.class).putAll(ENTRIES);
      nodes
          .get(0)
          .bucket(
              "data",
              Integer.class,
              String.class,
              BucketOptions.ofDefaults().withStorage(BucketStorage.MEMORY))
          .putAll(ENTRIES);

      restartOneByOne(cluster, nodes);

      assertComplete(nodes.get(0));
    }
  }

  @Test
  @Tag("long")
  void twoOfThreeNodesServeAfterAllHaveStopped() {
    try (LocalCluster cluster = onDisk("ada", "bob", "cyd")) {
      List<KvNode> nodes = cluster.startAll();
      data(nodes.get(0)).putAll(ENTRIES);
      nodes.forEach(KvNode::close);

      cluster.members.put("cyd", LocalCluster.freeAddress()); // It also has another address.
      List<KvNode> restarted = List.of(cluster.start("bob"), cluster.start("cyd"));
      restarted.forEach(LocalCluster::awaitServing);

      assertComplete(restarted.get(1));
    }
  }

  @Test
  @Tag("long")
  void nodeWithoutItsDiskAndNodeWithAnOldCopyCatchUp() throws IOException {
    try (LocalCluster cluster = onDisk("ada", "bob", "cyd");
        LogCapture log = LogCapture.of(Replica.class).quiet().level(Level.WARN)) {
      List<KvNode> nodes = cluster.startAll();
      data(nodes.get(0)).put(1, "old");
      nodes.get(1).close();
      SimulatedNodes.copy(directory.resolve("bob"), directory.resolve("copy"));
      KvNode bob = LocalCluster.awaitServing(cluster.start("bob"));
      data(nodes.get(0)).putAll(ENTRIES);

      bob.close();
      LocalCluster.delete(directory.resolve("bob"));
      Files.move(directory.resolve("copy"), directory.resolve("bob"));
      bob = LocalCluster.awaitServing(cluster.start("bob"));
      nodes.get(2).close();
      LocalCluster.delete(directory.resolve("cyd"));
      LocalCluster.awaitServing(cluster.start("cyd"));
      nodes.get(0).close();

      assertComplete(bob);
      log.awaitMessage("bob has an older copy of its directory");
      log.awaitMessage("cyd has an empty directory");
    }
  }

  @Test
  @Tag("long")
  void nodeJoinsAndAnotherLeavesUnderLoad() {
    try (LocalCluster cluster = onDisk("ada", "bob", "cyd")) {
      KvNode ada = cluster.startAll().get(0);
      KvClient store = cluster.connect();
      data(store).putAll(ENTRIES);
      AtomicBoolean isRunning = new AtomicBoolean(true);
      CompletableFuture<?> load =
          CompletableFuture.runAsync(
              () -> {
                for (int key = 0; isRunning.get(); key = (key + 1) % ENTRIES.size()) {
                  data(store).put(key, ENTRIES.get(key));
                }
              },
              task -> new Thread(task).start());
      String dee = cluster.configure("dee");
      cluster.start("dee");

      // snippet: join
      System.out.println(store.plan(ClusterChange.join(dee))); // dee is "dee=host4:7000"
      store.join(dee); // returns when its partitions have moved
      store.leave("ada");
      // end
      isRunning.set(false);

      assertThat(load).succeedsWithin(LocalCluster.PATIENCE);
      eventually(() -> assertThat(ada.state()).isEqualTo(NodeState.NOT_A_MEMBER));
      assertThat(ada.describe()).contains("is not a member");
      ada.close();
      assertComplete(store);
      assertThat(store.status().nodes())
          .extracting(ClusterStatus.Node::name)
          .containsExactly("bob", "cyd", "dee");
      assertThatThrownBy(() -> store.leave("bob"))
          .hasMessageContaining("need 3 nodes, and 2 would remain");
    }
  }

  @Test
  @Tag("long")
  void deadNodeIsReplaced() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob", "cyd")) {
      List<KvNode> nodes = cluster.startAll();
      data(nodes.get(0)).putAll(ENTRIES);
      nodes.get(2).close();
      String member = cluster.configure("dee");
      KvNode dee = cluster.start("dee");

      MovePlan plan = nodes.get(0).plan(ClusterChange.replace("cyd", member));
      nodes.get(0).replace("cyd", member);
      nodes.get(0).close();

      assertThat(plan.toString()).contains("cyd gains 0 and loses 8", "dee gains 8 and loses 0");
      assertComplete(dee);
    }
  }

  @Test
  @Tag("long")
  void joinOfANodeThatNeverStartsIsCancelled() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob", "cyd")) {
      KvNode ada = cluster.startAll().get(0);
      data(ada).putAll(ENTRIES);
      CompletableFuture<?> join =
          CompletableFuture.runAsync(
              () -> ada.join(cluster.configure("dee")), task -> new Thread(task).start());
      eventually(() -> assertThat(ada.status().isMoving()).isTrue());
      assertThat(ada.status().toString()).contains("UNREACHABLE", "joining");
      assertComplete(ada);

      ada.leave("dee");

      assertThat(ada.status().nodes()).hasSize(3);
      assertThatThrownBy(join::join).hasMessageContaining("was cancelled");
    }
  }

  @Test
  @Tag("long")
  void oneNodeGrowsToThreeAndItsBucketsGainReplicas() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada")) {
      KvNode ada = cluster.startAll().get(0);
      data(ada).putAll(ENTRIES);
      List<KvNode> added = new ArrayList<>();
      for (String name : List.of("bob", "cyd")) {
        String member = cluster.configure(name);
        added.add(cluster.start(name));
        ada.change(ClusterChange.join(member).withPlacement("zone of " + name, 1));
      }

      ada.close();

      assertComplete(added.get(0));
    }
  }

  @Test
  @Tag("long")
  void clusterContinuesAfterMostNodesInMemoryHaveRestartedAtOnce() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob", "cyd")) {
      List<KvNode> nodes = cluster.startAll();
      data(nodes.get(2)).withQuorums(3, 3).putAll(ENTRIES);

      nodes.get(0).close();
      nodes.get(1).close();
      List<KvNode> restarted = List.of(cluster.start("ada"), cluster.start("bob"));
      restarted.forEach(LocalCluster::awaitServing);

      assertComplete(restarted.get(0));
      restarted.get(0).bucket("new", String.class, String.class).put("k", "v");
    }
  }

  @Test
  void backupIsRestoredIntoAnotherCluster() throws IOException {
    Path file = directory.resolve("backup");
    try (LocalCluster cluster = onDisk("ada", "bob")) {
      KvNode ada = cluster.startAll().get(0);
      data(ada).putAll(ENTRIES);
      data(ada).put(-1, "expires", Duration.ofDays(1));
      SiblingBucket<String, String> notes = ada.siblingBucket("notes", String.class, String.class);
      Stream.of("one", "two").forEach(value -> notes.put("k", value, notes.emptyContext("k")));

      assertThat(ada.backup(file)).isEqualTo(303);
      assertThatThrownBy(() -> ada.restore(file))
          .hasMessageContaining("Empty it first with clear()");
      assertThatThrownBy(() -> ada.backup(directory.resolve("missing/backup")))
          .isInstanceOf(UncheckedIOException.class);
    }

    InstantSource later = InstantSource.offset(InstantSource.system(), Duration.ofDays(2));
    try (LocalCluster cluster = new LocalCluster(builder -> builder.clock(later), "zoe")) {
      KvNode zoe = cluster.startAll().get(0);
      byte[] bytes = Files.readAllBytes(file);
      for (int position : new int[] {0, 9, bytes.length / 2, bytes.length - 1}) {
        byte[] flipped = bytes.clone();
        flipped[position] ^= 1;
        for (byte[] broken : List.of(flipped, Arrays.copyOf(bytes, position))) {
          Path copy = Files.write(directory.resolve("broken"), broken);
          assertThatThrownBy(() -> zoe.restore(copy)).isInstanceOf(KvException.class);
        }
      }
      assertThat(zoe.status().buckets()).isEmpty();
      assertThatThrownBy(() -> zoe.restore(directory.resolve("missing")))
          .isInstanceOf(UncheckedIOException.class);

      assertThatThrownBy(() -> zoe.restore(file))
          .hasMessageContaining("needs nodes with a directory");
      assertThat(zoe.status().buckets()).isEmpty();
      data(zoe).size();
      zoe.siblingBucket("notes", String.class, String.class).size();
      assertThat(zoe.restore(file)).isEqualTo(302);

      assertComplete(zoe);
      assertThat(zoe.siblingBucket("notes", String.class, String.class).get("k").values())
          .containsExactlyInAnyOrder("one", "two");
    }
  }

  @Test
  @Tag("long")
  void statefulSetStartsInOrderAndRollsOnlyOverServingPods() {
    try (LocalCluster cluster = LocalCluster.inMemory("kv-0", "kv-1", "kv-2")) {
      List<KvNode> pods = new ArrayList<>();
      for (String name : cluster.members.keySet()) {
        KvNode pod = cluster.start(name);
        pods.add(pod);
        eventually(() -> assertThat(pod.isReady()).isTrue());
      }
      pods.forEach(LocalCluster::awaitServing);
      data(pods.get(0)).putAll(ENTRIES);

      for (int ordinal = 2; ordinal >= 0; ordinal--) {
        pods.get(ordinal).close();
        KvNode pod = cluster.start("kv-" + ordinal);
        pods.set(ordinal, pod);
        eventually(() -> assertThat(pod.isReady()).isTrue());
      }

      assertComplete(pods.get(0));
    }
  }

  /** A synced bucket stays synced, even in a cluster with fewer nodes than replicas. */
  @Test
  void restoreKeepsTheStorageOfABucket() {
    BucketOptions synced = BucketOptions.ofDefaults().withStorage(BucketStorage.SYNC);
    try (LocalCluster cluster = onDisk("ada")) {
      KvNode ada = cluster.startAll().get(0);
      ada.bucket("payments", Integer.class, String.class, synced).put(1, "paid");
      ada.backup(directory.resolve("backup"));
      assertThat(ada.dropBucket("payments")).isTrue();
      assertThat(ada.dropBucket("payments")).isFalse();

      ada.restore(directory.resolve("backup"));

      assertThat(ada.bucket("payments", Integer.class, String.class, synced).get(1))
          .isEqualTo("paid");
    }
  }

  /**
   * A node that has missed the creation of a bucket must not report an empty backup as a success.
   */
  @Test
  @Tag("long")
  void outdatedNodeNeitherBacksUpNorDropsNorRestores() {
    Path file = directory.resolve("backup");
    try (LocalCluster cluster = onDisk("ada", "bob", "cyd")) {
      List<KvNode> nodes = cluster.startAll();
      nodes.get(2).close();
      data(nodes.get(0)).put(1, "kept");
      assertThat(nodes.get(0).backup(file)).isOne();
      nodes.forEach(KvNode::close);
      KvNode cyd = cluster.start("cyd");
      assertThat(cyd.status().buckets()).isEmpty();

      List<Runnable> calls =
          List.of(
              () -> cyd.backup(file),
              () -> cyd.restore(file),
              () -> cyd.dropBucket("data"),
              () -> data(cyd).drop());

      for (Runnable call : calls) {
        assertThatThrownBy(() ->
                Deadline.after(Duration.ofMillis(1), () -> 0).call(Executors.callable(call)::call))
            .isInstanceOf(NotEnoughReplicasException.class)
            .hasMessageContaining("has not confirmed the list of buckets");
      }
    }
  }

  /** Replicas that are cut off could still acknowledge writes after the drop has returned. */
  @Test
  @Tag("long")
  void dropReportsAPartitionWhoseMajorityHasMissedIt() {
    try (LocalCluster cluster = onDisk("ada", "bob", "cyd")) {
      List<KvNode> nodes = cluster.startAll();
      KvNode ada = nodes.get(0);
      data(ada).put(1, "replicated");
      ada.bucket("single", Integer.class, String.class, BucketOptions.ofDefaults().withReplicas(1))
          .put(1, "alone");
      nodes.get(2).close();
      KvClient client =
          cluster.add(
              KvClient.builder(Cluster.ofClient(cluster.members.get("ada")))
                  .timeout(Duration.ofMillis(100))
                  .startupWait(LocalCluster.PATIENCE)
                  .build());

      assertThatThrownBy(() -> client.dropBucket("single"))
          .isInstanceOf(UnknownOutcomeException.class)
          .hasMessageContaining("single was dropped, but [");

      assertThat(ada.dropBucket("single")).isFalse();
      assertThat(ada.dropBucket("data")).isTrue();
    }
  }

  @Test
  @Tag("long")
  void moveThatExceedsTheMemoryOfANodeIsRejected() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada")) {
      KvNode ada = cluster.startAll().get(0);
      IntStream.range(0, 30).forEach(key -> data(ada).put(key, "v".repeat(100_000)));
      ClusterChange join = ClusterChange.join(cluster.configure("bob"));
      cluster.add(cluster.builder("bob").memoryBytes(1 << 20).build());
      ada.runtime.request(join.request); // The budget of a new node is unknown until it connects.

      await()
          .atMost(LocalCluster.PATIENCE)
          .untilAsserted(() ->
              assertThatThrownBy(() -> ada.plan(join))
                  .hasMessageContaining("bob would need about"));
    }
  }
}
