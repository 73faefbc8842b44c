package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.placement.Host;
import io.ashlar.network.Cluster;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.peer.Peers;
import io.ashlar.resilience.Deadline;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes over TCP. */
class KvNodeTest {
  record Item(String name, int price) {}

  @TempDir Path directory;

  private static LocalCluster inMemory() {
    return new LocalCluster(UnaryOperator.identity(), "a", "b", "c");
  }

  private LocalCluster onDisk() {
    return LocalCluster.onDisk(directory, UnaryOperator.identity(), "a", "b", "c");
  }

  @Test
  void everyNodeReadsWhatAnyNodeWrites() {
    try (LocalCluster cluster = inMemory()) {
      KvNode a = cluster.start("a");
      KvNode b = cluster.start("b");
      cluster.start("c");
      Bucket<Long, Item> here = a.bucket("items", Long.class, Item.class);
      Bucket<Long, Item> there = b.bucket("items", Long.class, Item.class);

      here.put(1L, new Item("tea", 3));
      assertThat(there.get(1L)).isEqualTo(new Item("tea", 3));

      there.delete(1L);
      assertThat(here.get(1L)).isNull();
      assertThat(here.get(2L)).isNull();
      assertThat(here.explain(1L).toString()).contains("deleted").contains("by b");
      assertThat(here.explain(2L).toString()).endsWith("returns no value");
    }
  }

  @Test
  void concurrentValuesAreKeptUntilAReaderMergesThem() {
    try (LocalCluster cluster = inMemory()) {
      KvNode a = cluster.start("a");
      cluster.start("b");
      cluster.start("c");
      SiblingBucket<String, String> carts =
          a.siblingBucket("carts", String.class, String.class, BucketOptions.ofDefaults());

      Context empty = carts.get("ada").context();
      carts.put("ada", "tea", empty);
      carts.put("ada", "milk", empty);
      assertThat(carts.get("ada").values()).containsExactlyInAnyOrder("tea", "milk");
      assertThat(carts.explain("ada").toString()).contains("2 values");

      carts.merge("ada", values -> String.join("+", values.stream().sorted().toList()));
      Versions<String> merged = carts.get("ada");
      assertThat(merged.values()).containsExactly("milk+tea");

      assertThatThrownBy(() -> carts.put("bob", "tea", merged.context()))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("another key");

      carts.delete("ada", merged.context());
      assertThat(carts.withQuorums(3, 3).get("ada").values()).isEmpty();
      assertThat(carts).hasToString("SiblingBucket[carts, R=2, W=2]");
      assertThat(merged.context().toString()).matches("Context\\[\\d+ bytes]");
    }
  }

  @Test
  void keyWithTooManySiblingsAcceptsNoMore() {
    try (LocalCluster cluster = new LocalCluster(UnaryOperator.identity(), "a")) {
      SiblingBucket<String, String> bucket =
          cluster
              .start("a")
              .siblingBucket("all", String.class, String.class, BucketOptions.ofDefaults());
      Context empty = bucket.get("k").context();
      for (int i = 0; i < 100; i++) {
        bucket.put("k", "v" + i, empty);
      }

      assertThatThrownBy(() -> bucket.put("k", "more", empty))
          .isInstanceOf(KvException.class)
          .hasMessageContaining("100 concurrent values");

      String large = "v".repeat(8_000_000);
      bucket.put("large", large, bucket.get("large").context());
      bucket.put("large", large, bucket.emptyContext("large"));
      assertThatThrownBy(() -> bucket.put("large", large, bucket.emptyContext("large")))
          .isInstanceOf(KvException.class)
          .hasMessageContaining("2 concurrent values");
    }
  }

  @Test
  void withoutAQuorumNothingIsWritten() {
    try (LocalCluster cluster = inMemory()) {
      KvNode a = cluster.start("a");
      KvNode b = cluster.start("b");
      KvNode c = cluster.start("c");
      Bucket<String, String> bucket = a.bucket("last", String.class, String.class);
      bucket.put("k", "v");
      b.close();
      c.close();
      Awaitility.await().until(() -> a.runtime().status().connected() == 0);

      assertThatThrownBy(() -> bucket.put("k", "w"))
          .isInstanceOfSatisfying(
              NotEnoughReplicasException.class,
              e -> {
                assertThat(e.required()).isEqualTo(2);
                assertThat(e.available()).isEqualTo(1);
              })
          .hasMessageContaining("Nothing was written")
          .hasMessageContaining("b (not connected)");
      assertThatThrownBy(() -> bucket.get("k")).isInstanceOf(NotEnoughReplicasException.class);
      assertThat(bucket.withQuorums(1, 1).get("k")).isEqualTo("v");
      assertThat(bucket.explain("k").toString()).contains("b is not connected");
    }
  }

  @Test
  void clusterOnDiskKeepsItsDataWhenAllNodesStop() {
    try (LocalCluster cluster = onDisk()) {
      BucketOptions synced = BucketOptions.ofDefaults().withStorage(BucketStorage.SYNC);
      for (int round = 0; round < 2; round++) {
        List<KvNode> nodes = List.of(cluster.start("a"), cluster.start("b"), cluster.start("c"));
        Bucket<byte[], byte[]> plain = nodes.get(0).bucket("p", byte[].class, byte[].class);
        Bucket<byte[], byte[]> safe = nodes.get(1).bucket("s", byte[].class, byte[].class, synced);
        byte[] key = {1};
        if (round == 0) {
          plain.put(key, new byte[] {2});
          safe.put(key, new byte[] {3});
        }
        assertThat(plain.get(key)).containsExactly(2);
        assertThat(safe.get(key)).containsExactly(3);
        assertThat(safe.explain(key).key()).isEqualTo("01");
        nodes.forEach(KvNode::close);
      }
      String a = cluster.members.get("a");
      assertThatThrownBy(() -> KvNode.builder(cluster.cluster("a").withMembers("a=" + a)).build())
          .isInstanceOf(KvException.class)
          .hasMessageContaining("other members");
      assertThatThrownBy(() ->
              KvNode.builder(cluster.cluster("a").withDirectory(directory.resolve("b"))).build())
          .isInstanceOf(KvException.class)
          .hasMessageContaining("belongs to node b");
    }
  }

  @Test
  void nodeThatReturnsUnderAnotherAddressIsTheSameNode() {
    try (LocalCluster cluster = inMemory()) {
      KvNode a = cluster.start("a");
      cluster.start("b");
      KvNode c = cluster.start("c");
      a.bucket("last", String.class, String.class).put("k", "v");
      c.close();

      cluster.members.put("c", LocalCluster.freeAddress());
      KvNode moved = cluster.start("c");

      assertThat(moved.bucket("last", String.class, String.class).get("k")).isEqualTo("v");
      Awaitility.await().until(() -> a.runtime().status().connected() == 2);
    }
  }

  /** The address that other nodes use in front of a container does not exist inside of it. */
  @Test
  void nodeListensAtAnotherAddressThanItsMembersKnow() {
    Cluster cluster = Cluster.of("a", "a=192.0.2.1:7000");
    assertThatThrownBy(KvNode.builder(cluster.withListenAddress("192.0.2.1:7000"))::build)
        .hasMessageContaining("cannot listen at");

    try (KvNode a = KvNode.builder(cluster.withListenAddress(LocalCluster.freeAddress())).build()) {
      Bucket<String, String> bucket = a.bucket("last", String.class, String.class);
      bucket.put("k", "v");

      assertThat(bucket.get("k")).isEqualTo("v");
    }
  }

  @Test
  void nodeOfAnotherClusterIsRejectedWithAClearLogLine() {
    try (LocalCluster cluster = new LocalCluster(UnaryOperator.identity(), "a", "b");
        LoggedLines log = new LoggedLines(Peers.class)) {
      cluster.start("a");
      KvNode outsider = cluster.add(KvNode.builder(cluster.cluster("b").withName("other")).build());

      log.await("belongs to the cluster other");
      assertThat(outsider.runtime().status().connected()).isZero();
    }
  }

  @Test
  void bucketHasTheSameOptionsOnAllNodes() {
    try (LocalCluster cluster = inMemory()) {
      KvNode a = cluster.start("a");
      a.bucket("last", String.class, String.class);

      assertThatThrownBy(() ->
              a.bucket(
                  "last", String.class, String.class, BucketOptions.ofDefaults().withReplicas(2)))
          .isInstanceOf(KvException.class)
          .hasMessageContaining("the bucket last exists as");
    }
  }

  @Test
  void valuesExpireByTheTimeOfDay() {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
    try (LocalCluster cluster = new LocalCluster(builder -> builder.clock(now::get), "a")) {
      Bucket<String, String> bucket =
          cluster
              .start("a")
              .bucket(
                  "short",
                  String.class,
                  String.class,
                  BucketOptions.ofDefaults().withTimeToLive(Duration.ofMinutes(1)));
      bucket.put("k", "v");
      assertThat(bucket.get("k")).isEqualTo("v");

      now.updateAndGet(time -> time.plusSeconds(60));

      assertThat(bucket.get("k")).isNull();
      assertThat(bucket.explain("k").reason()).startsWith("no value").endsWith("expired");
    }
  }

  /** The time at which it expired was so late that it became negative. */
  @Test
  void longestTimeToLiveIsUnlimited() {
    try (LocalCluster cluster = new LocalCluster(UnaryOperator.identity(), "a")) {
      KvNode a = cluster.start("a");
      for (Duration longest :
          List.of(Duration.ofMillis(Long.MAX_VALUE - 1), ChronoUnit.FOREVER.getDuration())) {
        BucketOptions options = BucketOptions.ofDefaults().withTimeToLive(longest);
        Bucket<String, String> bucket = a.bucket("long", String.class, String.class, options);
        bucket.put("k", "v");

        assertThat(bucket.get("k")).isEqualTo("v");
      }
    }
  }

  @Test
  void metersCountCallsAndTheirOutcomes() {
    try (LocalCluster cluster = new LocalCluster(UnaryOperator.identity(), "a")) {
      KvNode a = cluster.start("a");
      Bucket<String, String> bucket = a.bucket("last", String.class, String.class);
      SimpleMeterRegistry registry = new SimpleMeterRegistry();
      new KvMetrics(a).bindTo(registry);
      bucket.put("k", "v");
      bucket.get("k");
      bucket.get("k");

      assertThat(
              registry
                  .get("ashlar.kv.calls")
                  .tags("call", "read", "outcome", "success")
                  .functionCounter()
                  .count())
          .isEqualTo(2);
      assertThat(registry.get("ashlar.kv.duration").tag("call", "write").functionTimer().count())
          .isEqualTo(1);
      assertThat(
              registry
                  .get("ashlar.kv.duration.bucket")
                  .tags("call", "read", "le", "+Inf")
                  .functionCounter()
                  .count())
          .isEqualTo(2);
      assertThat(registry.get("ashlar.kv.inflight").gauge().value()).isZero();
      assertThat(registry.get("ashlar.kv.connected").gauge().value()).isZero();
      Awaitility.await().until(() -> registry.get("ashlar.kv.readable").gauge().value() == 1);
      assertThat(registry.get("ashlar.kv.repairs").functionCounter().count()).isZero();
    }
  }

  @Test
  void misuseIsReportedAtOnce() {
    try (LocalCluster cluster = new LocalCluster(UnaryOperator.identity(), "a")) {
      KvNode a = cluster.start("a");
      Bucket<String, String> bucket = a.bucket("last", String.class, String.class);
      bucket.put("k", "v");

      assertThatThrownBy(() -> bucket.withQuorums(1, 2)).hasMessageContaining("write=2");
      assertThatThrownBy(() -> bucket.put("k", "v".repeat(9 << 20)))
          .hasMessageContaining("the value has");
      assertThatThrownBy(() -> bucket.get("k".repeat(40_000))).hasMessageContaining("the key has");
      Deadline passed = Deadline.at(System.nanoTime() - 1, System::nanoTime);
      assertThatThrownBy(() -> passed.call(() -> bucket.get("k"))).hasMessageContaining("deadline");
      assertThat(bucket).hasToString("Bucket[last, R=1, W=1]");
      assertThat(a).hasToString("KvNode[a of [a]]");
      a.close();
      assertThatThrownBy(() -> bucket.get("k")).isInstanceOf(IllegalStateException.class);
      a.close();
    }
  }

  @Test
  void asynchronousCallsFailTheirFutureAndNeverThrow() {
    try (LocalCluster cluster = new LocalCluster(UnaryOperator.identity(), "a")) {
      KvNode a = cluster.start("a");
      Bucket<String, String> bucket = a.bucket("last", String.class, String.class);

      assertThat(bucket.putAsync("k", "v".repeat(9 << 20))).isCompletedExceptionally();
      a.close();
      assertThat(bucket.getAsync("k")).isCompletedExceptionally();
    }
  }

  @Test
  void blockingCallInTheNodesThreadIsRejected() {
    try (TcpTransport transport = TcpTransport.ofDefaults();
        LocalCluster cluster = new LocalCluster(builder -> builder.transport(transport), "a")) {
      Bucket<String, String> bucket = cluster.start("a").bucket("last", String.class, String.class);

      assertThatThrownBy(() ->
              CompletableFuture.runAsync(() -> bucket.put("k", "v"), transport.executor()).join())
          .isInstanceOf(CompletionException.class)
          .hasMessageContaining("use the asynchronous method");
      assertThat(bucket.get("k")).as("what the rejected call has written").isNull();
    }
  }

  /** Reads of its own copy need no message, so the node never looked at its connections again. */
  @Test
  void endlessChainOfLocalReadsDoesNotCutANodeOff() {
    AtomicBoolean stop = new AtomicBoolean();
    try (TcpTransport transport = TcpTransport.builder().threads(1).build();
        LocalCluster cluster = new LocalCluster(UnaryOperator.identity(), "a", "b")) {
      KvNode a = cluster.add(cluster.builder("a").transport(transport).build());
      Bucket<String, String> here = a.bucket("last", String.class, String.class);
      Bucket<String, String> there = cluster.start("b").bucket("last", String.class, String.class);
      there.put("k", "before");

      CompletableFuture.runAsync(
              () -> readUntil(stop, here.withQuorums(1, 2)), transport.executor())
          .join();
      try {
        for (int i = 0; i < 10; i++) {
          there.put("k", "meanwhile");
        }
      } finally {
        stop.set(true);
      }

      assertThat(here.get("k")).isEqualTo("meanwhile");
    }
  }

  @Test
  void burstOfCallsIsBegunBeforeTheNodeCloses() {
    try (TcpTransport transport = TcpTransport.builder().threads(1).build();
        LocalCluster cluster = new LocalCluster(builder -> builder.transport(transport), "a")) {
      KvNode a = cluster.start("a");
      Bucket<Integer, String> bucket = a.bucket("last", Integer.class, String.class);
      bucket.put(0, "started");
      List<CompletableFuture<?>> puts = new ArrayList<>();

      Runnable burst =
          () -> {
            for (int key = 0; key < 1_000; key++) {
              puts.add(bucket.putAsync(key, "v"));
            }
            a.close();
          };
      CompletableFuture.runAsync(burst, transport.executor()).join();

      assertThat(CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new)))
          .succeedsWithin(Duration.ofSeconds(10));
    }
  }

  private static void readUntil(AtomicBoolean stop, Bucket<String, String> bucket) {
    if (!stop.get()) {
      CompletableFuture<?> unused = bucket.getAsync("k").thenRun(() -> readUntil(stop, bucket));
    }
  }

  @Test
  void nodeIsNotChangedByTheThreadOfAnotherOne() {
    try (TcpTransport transport = TcpTransport.ofDefaults();
        LocalCluster cluster = new LocalCluster(UnaryOperator.identity(), "a")) {
      KvNode a = cluster.start("a");
      a.bucket("last", String.class, String.class).get("k");

      assertThatThrownBy(() ->
              CompletableFuture.supplyAsync(
                      () -> a.bucket("other", String.class, String.class), transport.executor())
                  .join())
          .hasMessageContaining("in the thread of a node");
    }
  }

  /** Otherwise the node cannot be started again: its store is locked. */
  @Test
  void nodeThatIsClosedByItsOwnThreadFreesItsDirectory() {
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "a")) {
      KvNode a = cluster.start("a");
      a.bucket("last", String.class, String.class).put("k", "v");
      CompletableFuture.runAsync(a::close, a.runtime().loop().executor).join();

      Awaitility.await().ignoreExceptions().until(() -> cluster.start("a") != null);
    }
  }

  @Test
  void optionsOutOfRangeAreRejected() {
    KvNodeBuilder builder = KvNode.builder(Cluster.of("a", "a=localhost:1")).host(Host.of("a"));

    assertThatThrownBy(() -> KvNode.builder(Cluster.ofClient("a=h:1")))
        .hasMessageContaining("members");
    assertThatThrownBy(() -> builder.host(Host.of("b"))).hasMessageContaining("host=b");
    assertThatThrownBy(() -> builder.timeout(Duration.ZERO)).hasMessageContaining("timeout=PT0S");
    assertThatThrownBy(() -> builder.startupWait(Duration.ofDays(2))).hasMessageContaining("PT48H");
    try (TcpTransport transport = TcpTransport.builder().threads(2).build()) {
      assertThatThrownBy(builder.transport(transport)::build).hasMessageContaining("threads=2");
    }
    assertThatThrownBy(() -> builder.partitions(0)).hasMessageContaining("partitions=0");
    assertThatThrownBy(() -> builder.maxCalls(0)).hasMessageContaining("maxCalls=0");
    assertThatThrownBy(() -> builder.storeMemoryBytes(1))
        .hasMessageContaining("storeMemoryBytes=1");
    assertThatThrownBy(() -> builder.maxClockSkew(Duration.ZERO)).hasMessageContaining("PT0S");

    BucketOptions options = BucketOptions.ofDefaults();
    assertThatThrownBy(() -> options.withReplicas(0)).hasMessageContaining("replicas=0");
    assertThatThrownBy(() -> options.withTimeToLive(Duration.ZERO)).hasMessageContaining("PT0S");
    assertThatThrownBy(() -> options.withReplicas(4).spec("b", false, 3, false))
        .hasMessageContaining("there are 3 nodes");
    assertThatThrownBy(() -> options.withWriteQuorum(4).spec("b", false, 3, false))
        .hasMessageContaining("writeQuorum=4");
    assertThatThrownBy(() -> options.withStorage(BucketStorage.SYNC).spec("b", false, 3, false))
        .hasMessageContaining("needs a node with a directory");
    assertThatThrownBy(() -> options.withTimeToLive(Duration.ofHours(1)).spec("b", true, 3, false))
        .hasMessageContaining("siblings do not expire");
    assertThat(options.withReplicas(5).withReadQuorum(1).withTimeToLive(Duration.ofHours(1)))
        .hasToString(
            "BucketOptions[replicas=5, readQuorum=1, writeQuorum=majority, storage=default,"
                + " timeToLive=PT1H]");
    assertThat(options.withStorage(BucketStorage.MEMORY)).asString().contains("storage=MEMORY");
  }

  /** The bucket was defined on all nodes, and the corrected call failed because it existed. */
  @Test
  void rejectedBucketIsNotDefined() {
    try (LocalCluster cluster = inMemory()) {
      KvNode a = cluster.start("a");
      BucketOptions wrong = BucketOptions.ofDefaults().withReplicas(2).withReadQuorum(3);
      assertThatThrownBy(() -> a.bucket("last", String.class, String.class, wrong))
          .hasMessageContaining("readQuorum=3");
      assertThatThrownBy(
              () -> a.bucket("last", String.class, Thread.class, wrong.withReadQuorum(1)))
          .hasMessageContaining("Thread");
      assertThatThrownBy(() -> a.siblingBucket("last", String.class, Thread.class))
          .hasMessageContaining("Thread");

      assertThat(a.bucket("last", String.class, String.class, wrong.withReplicas(3)))
          .hasToString("Bucket[last, R=3, W=2]");
    }
  }

  /** Calls that the node rejected immediately were not counted, so the meter showed no overload. */
  @Test
  void metersCountRejectedCalls() {
    try (LocalCluster cluster = new LocalCluster(builder -> builder.maxCalls(2), "a")) {
      KvNode a = cluster.start("a");
      Bucket<String, String> bucket = a.bucket("last", String.class, String.class);
      SimpleMeterRegistry registry = new SimpleMeterRegistry();
      new KvMetrics(a).bindTo(registry);

      Runnable fiveWrites =
          () -> {
            for (int i = 0; i < 5; i++) {
              CompletableFuture<?> unused = bucket.putAsync("k", "v");
            }
          };
      CompletableFuture.runAsync(fiveWrites, a.runtime().loop().executor).join();

      assertThat(
              registry
                  .get("ashlar.kv.calls")
                  .tags("call", "write", "outcome", "overloaded")
                  .functionCounter()
                  .count())
          .isEqualTo(3);
    }
  }
}
