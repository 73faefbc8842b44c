package io.ashlar.kv;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node does while the fsync of a write is held back. */
class SlowForceTest {
  private static final String DURABLE = "durable";
  private static final String CHANGED = "changed";

  private final CompletableFuture<Void> release = new CompletableFuture<>();
  private final AtomicInteger heldForces = new AtomicInteger();
  private final CrashFileSystem disk = CrashFileSystem.builder().sleeper(_ -> hold()).build();
  private KvNode node;
  private Bucket<String, String> bucket;

  @BeforeEach
  void startNode() {
    Cluster cluster =
        Cluster.of("a", "a=" + LocalCluster.freeAddress())
            .withBootstrap()
            .withDirectory(disk.getPath("/a"));
    // With one partition, both keys are in the same shard.
    node = KvNode.builder(cluster).partitions(1).timeout(LocalCluster.PATIENCE).build();
    bucket = LocalCluster.awaitServing(node).bucket("values", String.class, String.class);
    bucket.put(DURABLE, "old");
    bucket.put(CHANGED, "old");
    disk.inject(
        FileFault.delay(Duration.ofMillis(1)),
        operation ->
            operation.kind() == OperationKind.FORCE && operation.path().startsWith("/a/kv/"));
  }

  @AfterEach
  void stopNode() {
    release.complete(null);
    node.close();
  }

  private void hold() {
    heldForces.incrementAndGet();
    release.join();
  }

  @Test
  void getOfADurableKeyPassesTheForceOfAnotherKey() throws Exception {
    CompletableFuture<Void> put = whileForcing(bucket.putAsync(CHANGED, "new"));
    CompletableFuture<String> changed = bucket.getAsync(CHANGED);

    assertThat(bucket.getAsync(DURABLE).get(30, SECONDS)).isEqualTo("old");

    assertThat(put).isNotDone();
    assertThat(changed).as("the earlier read of the key that is being forced").isNotDone();
    release.complete(null);
    assertThat(changed.join()).isEqualTo("new");
    put.join();
  }

  @Test
  void getOfAKeyWaitsForTheForceOfItsDeletion() throws Exception {
    CompletableFuture<Void> deletion = whileForcing(bucket.deleteAsync(CHANGED));
    CompletableFuture<String> deleted = bucket.getAsync(CHANGED);

    assertThat(bucket.getAsync("never written").get(30, SECONDS)).isNull();

    assertThat(deleted).isNotDone();
    release.complete(null);
    assertThat(deleted.join()).isNull();
    deletion.join();
  }

  @Test
  void forceThatHangsCountsAsAStalledDisk() {
    CompletableFuture<Void> put = whileForcing(bucket.putAsync(CHANGED, "new"));

    await().atMost(LocalCluster.PATIENCE).until(() -> node.describe().contains("stalled disk"));

    release.complete(null);
    put.join();
    await().atMost(LocalCluster.PATIENCE).until(() -> !node.describe().contains("stalled disk"));
  }

  private <T> CompletableFuture<T> whileForcing(CompletableFuture<T> write) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(LocalCluster.PATIENCE)
        .until(() -> heldForces.get() > 0);
    return write;
  }
}
