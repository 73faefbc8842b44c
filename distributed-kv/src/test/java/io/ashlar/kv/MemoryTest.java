package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The memory budget, in heaps of a fixed size where that is the point. */
@ExtendWith(ChildOutputOnFailure.class)
class MemoryTest {
  private static void runInHeap(String heap, String scenario, String... arguments) {
    try (ChildJvm child =
        ChildJvm.builder(Scenarios.class)
            .jvmArguments("-Xmx" + heap, "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError")
            .arguments(
                Stream.concat(Stream.of(scenario), Stream.of(arguments)).toArray(String[]::new))
            .timeLimit(Duration.ofMinutes(30))
            .start()) {
      int code = child.awaitExit();
      child.acknowledged().forEach(System.out::println);
      assertThat(code).isZero();
    }
  }

  @Test
  void fullBucketRejectsWritesAndAcceptsThemAgainAfterDeletions() {
    try (LocalCluster cluster = new LocalCluster(builder -> builder.memoryBytes(2 << 20), "ada")) {
      Bucket<Integer, byte[]> bucket =
          cluster.startAll().get(0).bucket("full", Integer.class, byte[].class);
      byte[] value = new byte[100_000];

      assertThatThrownBy(() -> IntStream.range(0, 30).forEach(key -> bucket.put(key, value)))
          .isInstanceOf(OverloadedException.class)
          .hasMessageContainingAll("had no effect", "memory budget", "memoryBytes");

      assertThat(bucket.get(0)).isEqualTo(value);
      bucket.delete(0);
      bucket.delete(1);
      bucket.put(100, value);
    }
  }

  @Test
  void putAllSlowsDownInsteadOfExceedingTheLimits() {
    try (LocalCluster cluster = new LocalCluster(builder -> builder.maxCalls(3), "ada")) {
      Bucket<Integer, Integer> bucket =
          cluster.startAll().get(0).bucket("many", Integer.class, Integer.class);

      bucket.putAll(
          IntStream.range(0, 200).boxed().collect(Collectors.toMap(key -> key, key -> key)));

      assertThat(bucket.size()).isEqualTo(200);
    }
  }

  @Test
  @Tag("long")
  void burstOfLargeReadsIsAnsweredOrRejected(@TempDir Path directory) {
    runInHeap("192m", "reads", directory.toString());
  }

  @Test
  @Tag("soak")
  void stoppedMemberDoesNotFillTheHeapOfOthers() {
    runInHeap("128m", "stopped");
  }

  @Test
  @Tag("soak")
  void tenMillionSessionsPassThroughAHeapOf256Megabytes() {
    runInHeap("256m", "sessions", "10000000");
  }

  /** Runs in a JVM of its own, and throws if the situation goes wrong. */
  static final class Scenarios {
    private Scenarios() {}

    public static void main(String[] arguments) throws Exception {
      Thread.currentThread()
          .setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace(System.out);
            Runtime.getRuntime().halt(1);
          });
      switch (arguments[0]) {
        case "reads" -> readLargeValues(Path.of(arguments[1]));
        case "stopped" -> writeBesideAStoppedMember();
        default -> writeSessions(Integer.parseInt(arguments[1]));
      }
      System.exit(0);
    }

    private static void readLargeValues(Path directory) {
      LocalCluster cluster =
          LocalCluster.onDisk(
              directory,
              builder -> builder.storeMemoryBytes(8 << 20).memoryBytes(24 << 20),
              "ada",
              "bob",
              "cyd");
      Bucket<Integer, byte[]> files =
          cluster.startAll().get(0).bucket("files", Integer.class, byte[].class);
      IntStream.range(0, 5).forEach(key -> files.put(key, new byte[1 << 20]));

      List<CompletableFuture<Boolean>> reads =
          IntStream.range(0, 2_000)
              .mapToObj(i ->
                  files
                      .getAsync(i % 5)
                      .handle((value, failure) ->
                          failure == null
                              ? value.length == 1 << 20
                              : failure.getCause() instanceof ResilienceException))
              .toList();

      assertThat(reads).allMatch(CompletableFuture::join);
      await()
          .atMost(LocalCluster.PATIENCE)
          .ignoreExceptionsInstanceOf(OverloadedException.class)
          .until(() -> files.get(0).length == 1 << 20);
    }

    private static void writeBesideAStoppedMember() {
      LocalCluster cluster = LocalCluster.inMemory("ada", "bob", "cyd");
      Peers stopped = Peers.open(cluster.cluster("cyd"));
      KvNode cyd = KvNode.builder(stopped).partitions(8).build();
      // Its connection with the others must outlast the writes.
      Peers patient = Peers.builder(cluster.cluster("ada")).timeout(Duration.ofHours(1)).build();
      KvNode ada = KvNode.builder(patient).partitions(8).timeout(LocalCluster.PATIENCE).build();
      Stream.of(cluster.start("bob"), ada, cyd).forEach(LocalCluster::awaitServing);
      Bucket<Integer, byte[]> images = ada.bucket("images", Integer.class, byte[].class);
      images.put(0, new byte[400_000]);

      stopped.executor().execute(() -> new CompletableFuture<>().join());

      IntStream.range(0, 400).forEach(i -> images.put(i % 25, new byte[400_000]));
    }

    /** Writes as fast as the node accepts. Without the purge, the tombstones alone need 900 MB. */
    private static void writeSessions(int count) {
      KvNode node =
          KvNode.builder(Cluster.of("ada", "ada=" + LocalCluster.freeAddress()))
              .memoryBytes(128 << 20)
              .build();
      BucketOptions options = BucketOptions.ofDefaults().withTimeToLive(Duration.ofSeconds(1));
      Bucket<Integer, byte[]> sessions =
          node.bucket("sessions", Integer.class, byte[].class, options);
      long start = System.nanoTime();
      int pauses = 0;
      for (int from = 0; from < count; ) {
        try {
          sessions.putAll(
              IntStream.range(from, from + 10_000)
                  .boxed()
                  .collect(Collectors.toMap(key -> key, key -> new byte[100])));
          from += 10_000;
        } catch (OverloadedException e) {
          pauses++;
        }
      }
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
      eventually(() -> assertThat(node.runtime.budget.used()).isLessThan(2 << 20));
      System.out.println(
          count
              + " sessions in "
              + seconds
              + " s, "
              + pauses
              + " batches repeated; left are "
              + node.runtime.budget);
    }
  }
}
