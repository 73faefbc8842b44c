package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.network.Cluster;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.steady.ResourceUsage;
import io.ashlar.testkit.steady.SteadyState;
import io.ashlar.testkit.steady.VirtualThreads;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clients come and go, and write keys that expire or are deleted, in memory and on disk. The third
 * node has a process of its own. While it is away, tombstones stay by design, so the clients then
 * reuse their keys; {@link AbsentNodeTest} covers new ones.
 */
@Tag("long")
@ExtendWith(ChildOutputOnFailure.class)
class SteadyStateTest {
  private static final int SCALE = Tier.select(1, 1, 10);
  private static final int BATCHES_PER_ROUND = 10 * SCALE;
  private static final int KEYS_PER_BATCH = 25;
  private static final int BUCKETS = 4;
  private static final int KEYS_PER_ROUND = BATCHES_PER_ROUND * KEYS_PER_BATCH * BUCKETS;
  private static final Duration TIME_TO_LIVE = Duration.ofMillis(100);

  /** A purge takes seconds, so only a steady rate gives a steady number of tombstones. */
  private static final Duration BATCH_INTERVAL = Duration.ofMillis(100);

  enum ThirdNode {
    HEALTHY,
    DEAD,
    FROZEN
  }

  private final Random random = new Random(1);
  private final String members = NodeProcess.members("ada", "bob", "cyd");

  @TempDir Path directory;

  private KvNode start(String name) {
    return KvNode.builder(Cluster.of(name, members).withDirectory(directory.resolve(name)))
        .storeMemoryBytes(SCALE * (8L << 20))
        .serveClients()
        .build();
  }

  @ParameterizedTest
  @EnumSource
  void nothingGrowsWithConstantLiveData(ThirdNode third) throws Exception {
    assumeTrue(third != ThirdNode.FROZEN || !OS.WINDOWS.isCurrentOs());
    try (KvNode ada = start("ada");
        KvNode bob = start("bob");
        ChildJvm cyd = NodeProcess.start("cyd", members, directory)) {
      MeterRegistry meters = new SimpleMeterRegistry();
      new KvMetrics(ada).bindTo(meters);
      cyd.awaitAcknowledged(1);
      eventually(() -> assertThat(ada.isReadable() && bob.isReadable()).isTrue());
      if (third == ThirdNode.DEAD) {
        cyd.kill();
      } else if (third == ThirdNode.FROZEN) {
        cyd.suspend();
      }

      List<CompletableFuture<Void>> closing = new ArrayList<>();
      SteadyState.ofProcess(SCALE * (8L << 20))
          // Compactions make the tables vary by about 25, which would hide a leak of other files.
          .gauge("open files", () -> ResourceUsage.openFiles() - countTables(), 16)
          .gauge("tables", this::countTables, 40)
          .gauge(
              "disk bytes",
              () -> ResourceUsage.diskBytes(directory.resolve("ada")),
              SCALE * (12L << 20))
          .gauge("tombstones", Internals.runtimeOf(ada).server()::tombstones, 12L * KEYS_PER_ROUND)
          .gauge("meters", () -> meters.getMeters().size(), 0)
          .verify(round -> {
            KvClient client =
                KvClient.builder(Cluster.ofClient(members)).timeout(LocalCluster.PATIENCE).build();
            visit(client, third == ThirdNode.HEALTHY ? "round " + round : "each round");
            // Closing waits a few seconds for a frozen node, while the next client already works.
            closing.add(
                CompletableFuture.runAsync(client::close, task -> new Thread(task).start()));
          });

      closing.forEach(CompletableFuture::join);
      VirtualThreads.assertSchedulable();
    }
  }

  /** Counts the tables of the two nodes in this process, each of which is an open file. */
  private long countTables() {
    return countTables(directory.resolve("ada").toFile())
        + countTables(directory.resolve("bob").toFile());
  }

  private static long countTables(File file) {
    File[] children = file.listFiles();
    if (children == null) {
      return file.getName().endsWith(".sst") ? 1 : 0;
    }
    return Stream.of(children).mapToLong(child -> countTables(child)).sum();
  }

  private void visit(KvClient client, String prefix) throws InterruptedException {
    List<Bucket<String, byte[]>> buckets = new ArrayList<>();
    for (BucketStorage storage : List.of(BucketStorage.MEMORY, BucketStorage.OS_BUFFERED)) {
      BucketOptions options = BucketOptions.ofDefaults().withStorage(storage);
      buckets.add(client.bucket("plain " + storage, String.class, byte[].class, options));
      buckets.add(
          client.conditionalBucket("conditional " + storage, String.class, byte[].class, options));
    }
    Thread impatient =
        Thread.ofVirtual().unstarted(() -> catchThrowable(() -> buckets.get(1).delete(prefix)));
    impatient.start();
    impatient.interrupt();
    List<CompletableFuture<Void>> calls = new ArrayList<>();
    for (int key = 0; key < BATCHES_PER_ROUND * KEYS_PER_BATCH; key++) {
      for (Bucket<String, byte[]> bucket : buckets) {
        calls.add(writeBriefly(bucket, prefix + "/" + key));
      }
      if (key % KEYS_PER_BATCH == 0) {
        LockSupport.parkNanos(BATCH_INTERVAL.toNanos());
      }
    }
    // A busy machine can make a proposer seem silent, which gives a few unknown outcomes.
    assertThat(calls.stream().map(call -> catchThrowable(call::join)).filter(Objects::nonNull))
        .hasSizeLessThan(KEYS_PER_ROUND / 2);
    impatient.join();
  }

  private CompletableFuture<Void> writeBriefly(Bucket<String, byte[]> bucket, String key) {
    byte[] value = new byte[2_000];
    random.nextBytes(value);
    return random.nextBoolean()
        ? bucket.putAsync(key, value, TIME_TO_LIVE)
        : bucket.putAsync(key, value).thenCompose(done -> bucket.deleteAsync(key));
  }
}
