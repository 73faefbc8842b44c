package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.node.Machine;
import io.ashlar.kv.node.Node;
import io.ashlar.kv.node.NodeLoop;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Page;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.kv.replica.NodeRecord;
import io.ashlar.kv.version.LastWriteWins;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.network.Cluster;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.peer.Peers;
import io.ashlar.storage.lsm.LsmStore;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Failures of machines and mistakes of operators, with nodes over TCP. */
class AccidentsTest {
  private static final int PATIENCE_SECONDS = 10;

  @TempDir Path directory;

  private static LocalCluster inMemory(String... names) {
    return new LocalCluster(UnaryOperator.identity(), names);
  }

  /**
   * A batch with all of them was rejected, and the connection ended, again and again. The nodes
   * have a slow clock, so that no call times out on a busy machine.
   */
  @Test
  void largeValuesThatAreWrittenTogetherEndNoConnection() {
    try (LocalCluster cluster =
        new LocalCluster(builder -> builder.ticker(() -> System.nanoTime() / 10), "a", "b", "c")) {
      KvNode a = cluster.start("a");
      cluster.start("b");
      cluster.start("c");
      Awaitility.await().until(() -> a.runtime().status().connected() == 2);
      Bucket<Integer, byte[]> bucket = a.bucket("large", Integer.class, byte[].class);
      byte[] value = new byte[1 << 20];

      List<CompletableFuture<Throwable>> failures =
          IntStream.range(0, 80)
              .mapToObj(key ->
                  bucket
                      .putAsync(key, value)
                      .handle((nothing, thrown) -> thrown == null ? null : thrown.getCause()))
              .toList();

      assertThat(failures.get(0)).succeedsWithin(PATIENCE_SECONDS, TimeUnit.SECONDS).isNull();
      assertThat(failures)
          .extracting(CompletableFuture::join)
          .allMatch(failure -> failure == null || failure instanceof OverloadedException);
    }
  }

  /** The next write of the key had the same version, and one of the two values was lost. */
  @Test
  void writeThatTheDiskRejectedSharesNoVersionWithTheNextOne() {
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "a")) {
      KvNode a = cluster.start("a");
      a.siblingBucket("carts", String.class, String.class);
      NodeLoop loop = a.runtime().loop();

      List<byte[]> values =
          CompletableFuture.supplyAsync(
                  () -> {
                    Keyspace space = loop.node.replica.keyspaces().iterator().next();
                    byte[] key = KeyLayout.withoutPartition(space.id, new byte[] {1});
                    byte[] rejected = create(loop, space, key, 1);
                    loop.lost(key, rejected);
                    byte[] next = create(loop, space, key, 2);
                    return SiblingSet.decode(rejected).merge(SiblingSet.decode(next)).values();
                  },
                  loop.executor)
              .join();

      assertThat(values).containsExactlyInAnyOrder(new byte[] {1}, new byte[] {2});
    }
  }

  /** After a power loss, a node relied on copied cells that its disk did not have. */
  @Test
  void recordOfACompleteNodeWaitsForTheDiskBehindItsCells() {
    Queue<Runnable> writes = new ConcurrentLinkedQueue<>();
    UnaryOperator<KvNodeBuilder> options =
        builder -> builder.machine(new Machine(writes::add, () -> "", UnaryOperator.identity()));
    try (LocalCluster cluster = LocalCluster.onDisk(directory, options, "a")) {
      LsmStore store = cluster.start("a").runtime().loop().disk.store;
      Awaitility.await().until(() -> !writes.isEmpty());
      assertThat(NodeRecord.read(store).syncedComplete()).isFalse();

      writes.remove().run();

      assertThat(NodeRecord.read(store).syncedComplete()).isTrue();
    }
  }

  private static byte[] create(NodeLoop loop, Keyspace space, byte[] key, int value) {
    return loop.node.replica.create(
        space, new WriteRequest(key, new byte[] {(byte) value}, null, Long.MAX_VALUE, 1));
  }

  /** The second call waited forever. */
  @Test
  void callsFailIfTheTransportWasClosedBeforeTheNode() {
    TcpTransport transport = TcpTransport.ofDefaults();
    try (LocalCluster cluster =
        new LocalCluster(builder -> builder.transport(transport), "a", "b")) {
      KvNode a = cluster.start("a");
      Bucket<String, String> bucket = a.bucket("last", String.class, String.class);
      CompletableFuture<String> waitsForTheOtherNode = bucket.getAsync("k");
      transport.close();

      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> bucket.getAsync("k").get(PATIENCE_SECONDS, TimeUnit.SECONDS))
            .hasMessageContaining("is closed");
      }
      a.close();
      assertThat(waitsForTheOtherNode).isCompletedExceptionally();
    }
  }

  /** The closed node greeted the other one later, and went on acknowledging writes. */
  @Test
  void closedNodeLeavesNoConnectionToAGivenTransport() throws IOException {
    try (TcpTransport transport = TcpTransport.ofDefaults();
        LocalCluster cluster =
            new LocalCluster(builder -> builder.transport(transport), "a", "b")) {
      KvNode b = cluster.start("b");
      String address = cluster.members.get("b");
      int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
      try (Socket late = new Socket(InetAddress.getLoopbackAddress(), port)) {
        late.setSoTimeout(PATIENCE_SECONDS * 1_000);
        for (int i = 0; i < 2; i++) {
          // The transport accepts connections before it runs tasks.
          CompletableFuture.runAsync(() -> {}, transport.executor()).join();
        }
        b.close();

        assertThat(late.getInputStream().read()).as("end of the connection").isEqualTo(-1);
      }
    }
  }

  @Test
  void emptyNodeIsReadableOnceItHasCopiedFromTheOthers() {
    try (LocalCluster cluster = inMemory("a", "b", "c")) {
      KvNode a = cluster.start("a");
      a.bucket("last", String.class, String.class);
      cluster.start("b");
      Awaitility.await().until(() -> a.runtime().status().connected() == 1);
      assertThat(a.isReadable()).isFalse();

      cluster.start("c");

      Awaitility.await().until(a::isReadable);
    }
  }

  @Test
  void nodesReportAPeerThatReturnsWithAnotherDirectory() {
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "a", "b");
        LoggedLines log = new LoggedLines(Node.class)) {
      cluster.start("a");
      for (String volume : List.of("first", "first", "second")) {
        Cluster members = cluster.cluster("b").withDirectory(directory.resolve(volume));
        try (KvNode b = KvNode.builder(members).build()) {
          Awaitility.await().until(() -> b.runtime().status().connected() == 1);
        }
      }

      assertThat(log.await("b has returned with another directory")).hasSize(1);
    }
  }

  /** The call waited for a timer of the event loop, which had ended. */
  @Test
  void callThatWaitsForTheStartFailsWhenThePeersAreClosed() {
    try (LocalCluster cluster = inMemory("a", "b")) {
      Peers peers = Peers.open(cluster.cluster("a"));
      KvNode a = cluster.add(KvNode.builder(peers).startupWait(Duration.ofMinutes(1)).build());
      CompletableFuture<?> call = a.bucket("last", String.class, String.class).putAsync("k", "v");

      peers.close();

      assertThat(call)
          .failsWithin(PATIENCE_SECONDS, TimeUnit.SECONDS)
          .withThrowableThat()
          .withMessageContaining("is closed");
    }
  }

  /** Both counted as one replica, so that neither had all writes. */
  @Test
  void secondProcessWithTheNameOfANodeIsRejected() {
    try (LocalCluster cluster = inMemory("a", "b");
        LoggedLines log = new LoggedLines(Peers.class)) {
      KvNode b = cluster.start("b");
      KvNode first = cluster.start("a");
      Awaitility.await().until(() -> first.runtime().status().connected() == 1);

      cluster.members.put("a", LocalCluster.freeAddress());
      KvNode second = cluster.start("a");

      log.await("another process is running as a");
      assertThat(second.runtime().status().connected()).isZero();
      assertThat(b.runtime().status().connected()).isEqualTo(1);
    }
  }

  /** The first read failed, and the one behind it waited for further calls. */
  @Test
  void nodeWithABrokenDiskReadsFromTheOthersAndCanBeClosed() {
    try (LocalCluster cluster =
        LocalCluster.onDisk(directory, UnaryOperator.identity(), "a", "b", "c")) {
      KvNode a = cluster.start("a");
      cluster.start("b");
      cluster.start("c");
      Awaitility.await().until(() -> a.runtime().status().connected() == 2);
      Bucket<String, String> bucket = a.bucket("last", String.class, String.class);
      bucket.withQuorums(3, 3).put("k", "v");
      a.runtime().loop().disk.store.close();

      List<CompletableFuture<String>> reads =
          CompletableFuture.supplyAsync(
                  () -> List.of(bucket.getAsync("k"), bucket.getAsync("k")),
                  a.runtime().loop().executor)
              .join();

      assertThat(reads)
          .allSatisfy(read ->
              assertThat(read).succeedsWithin(PATIENCE_SECONDS, TimeUnit.SECONDS).isEqualTo("v"));
      assertThatCode(a::close).doesNotThrowAnyException();
    }
  }

  /** The connection ended with each page that the node got, and all calls on it were disturbed. */
  @Test
  void nodeWithABrokenDiskKeepsTheConnectionFromWhichItCopies() {
    try (LocalCluster cluster =
        LocalCluster.onDisk(directory, UnaryOperator.identity(), "a", "b")) {
      KvNode a = cluster.start("a");
      a.bucket("last", String.class, String.class);
      Node node = a.runtime().loop().node;
      a.runtime().loop().disk.store.close();

      CompletableFuture<Void> copying =
          CompletableFuture.runAsync(
              () -> {
                Keyspace space = node.replica.keyspaces().iterator().next();
                byte[] key = KeyLayout.withoutPartition(space.id, new byte[] {1});
                byte[] cell = LastWriteWins.value(1, 1, new byte[] {1}, LastWriteWins.NEVER);
                node.catchUp.begin(1);
                node.differ(1, new int[] {0});
                node.page(1, 0, new Page(List.of(new Page.Entry(key, cell)), Page.END));
              },
              a.runtime().loop().executor);

      assertThat(copying).succeedsWithin(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Test
  void directoryInTheEarlierLayoutIsRejected() {
    LsmStore.open(directory.resolve("a")).close();

    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "a")) {
      assertThatThrownBy(() -> cluster.start("a")).hasMessageContaining("an earlier version");
    }
  }

  @Test
  void describeNamesWhyAnotherNodeIsNotConnected() {
    try (LocalCluster cluster = inMemory("a", "b", "c")) {
      KvNode a = cluster.start("a");
      cluster.add(cluster.builder("b").partitions(8).build());

      Awaitility.await()
          .until(() ->
              a.describe().contains("b has 8 partitions")
                  && a.describe().contains("cannot be reached"));
      assertThat(a.describe()).startsWith("a is catching up").contains(cluster.members.get("c"));
      a.close();
      assertThat(a.describe()).isEqualTo("a is closed");
    }
  }

  /** The meters of the closed node hid those of its successor. */
  @Test
  void nodeThatIsBuiltAgainIsMeasured() {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (LocalCluster cluster = inMemory("a")) {
      try (KvNode first = cluster.start("a")) {
        new KvMetrics(first).bindTo(registry);
      }
      KvNode second = cluster.start("a");
      new KvMetrics(second).bindTo(registry);

      second.bucket("last", String.class, String.class).put("k", "v");

      assertThat(
              registry
                  .get("ashlar.kv.calls")
                  .tags("call", "write", "outcome", "success")
                  .functionCounter()
                  .count())
          .isEqualTo(1);
    }
  }
}
