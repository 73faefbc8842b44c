package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Counts the bytes that nodes with default options read for their background work. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
@ExtendWith(ChildOutputOnFailure.class)
class BackgroundCostTest {
  private static final int VALUE_BYTES = 500;
  private static final int MEGABYTE = 1_000_000;
  private static final int KEYS_PER_MEGABYTE = MEGABYTE / VALUE_BYTES;
  private static final int PUTS_PER_SECOND = 500;

  /** Enough to expire a value and to purge its tombstone. */
  private static final Duration PURGE_TIME = Duration.ofSeconds(10);

  private final Map<String, ChildJvm> nodes = new TreeMap<>();
  private final Random random = new Random(1);
  private String members;
  private KvClient client;
  private Bucket<Integer, byte[]> bucket;
  private int keys;

  @TempDir Path directory;

  @AfterEach
  void stop() {
    nodes.values().forEach(ChildJvm::close);
    client.close();
  }

  /** A backup of 20 MB once read 4 GB, and each value that expired read megabytes. */
  @Test
  void tenTimesTheDataCostsLittleMoreForEachValue() {
    form("ada");
    for (int megabytes : new int[] {5, 20, 50}) {
      load(megabytes);
      long backup =
          measure(
              "backup of " + megabytes + " MB",
              () -> client.backup(directory.resolve("backup " + megabytes)));
      assertThat(backup).isLessThan(6L * megabytes * MEGABYTE);
    }
    assertThat(bytesPerExpiry(PUTS_PER_SECOND)).isLessThan(150_000);
  }

  /** Prints the table of the operations page. */
  @Test
  @Tag("soak")
  void repairsAndExpiryReadInProportion() throws IOException {
    int megabytes = Integer.getInteger("ashlar.megabytes", 100);
    form("ada", "bob", "cyd");
    measure("load", () -> load(megabytes));
    idle(Duration.ofSeconds(45));
    assertThat(measure("idle", () -> idle(Duration.ofSeconds(20)))).isLessThan(MEGABYTE);
    measure(
        "plain puts", () -> putSteadily(20 * PUTS_PER_SECOND, ChronoUnit.FOREVER.getDuration()));
    bytesPerExpiry(20 * PUTS_PER_SECOND); // The JIT compiles the sweeps during this first window.
    long expiry = bytesPerExpiry(20 * PUTS_PER_SECOND);

    nodes.remove("cyd").close();
    load(keys / KEYS_PER_MEGABYTE + 5);
    measure("restart after 10,000 missed writes", () -> start("cyd").awaitAcknowledged(1));
    nodes.remove("cyd").close();
    LocalCluster.delete(directory.resolve("cyd"));
    measure("wipe", () -> start("cyd").awaitAcknowledged(1));
    String dee = NodeProcess.members("dee");
    members += "," + dee;
    start("dee");
    measure("join", () -> client.join(dee));

    assertThat(expiry).isLessThan(150_000);
  }

  private ChildJvm start(String name) {
    nodes.put(name, NodeProcess.start(name, members, directory));
    return nodes.get(name);
  }

  private void form(String... names) {
    members = NodeProcess.members(names);
    client = KvClient.builder(Cluster.ofClient(members)).timeout(LocalCluster.PATIENCE).build();
    Stream.of(names).map(this::start).toList().forEach(node -> node.awaitAcknowledged(1));
    // The published times should show the background work, not the disk's fsyncs.
    BucketOptions options = BucketOptions.ofDefaults().withStorage(BucketStorage.OS_BUFFERED);
    bucket = client.bucket("values", Integer.class, byte[].class, options);
  }

  private byte[] value() {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return value;
  }

  private void load(int totalMegabytes) {
    while (keys < totalMegabytes * KEYS_PER_MEGABYTE) {
      bucket.putAll(
          Stream.generate(() -> keys++)
              .limit(KEYS_PER_MEGABYTE)
              .collect(Collectors.toMap(key -> key, key -> value())));
    }
  }

  private long bytesPerExpiry(int values) {
    Runnable work =
        () -> {
          putSteadily(values, Duration.ofSeconds(1));
          idle(PURGE_TIME);
        };
    return measure(values + " expiring puts", work) / values;
  }

  /** Writes in an open loop, so that a stall counts for every put that was due meanwhile. */
  private void putSteadily(int count, Duration timeToLive) {
    List<CompletableFuture<Long>> puts = new ArrayList<>();
    long start = System.nanoTime();
    for (int i = 0; i < count; i++) {
      long due = start + TimeUnit.SECONDS.toNanos(i) / PUTS_PER_SECOND;
      LockSupport.parkNanos(due - System.nanoTime());
      puts.add(
          bucket.putAsync(keys++, value(), timeToLive).thenApply(done -> System.nanoTime() - due));
    }
    List<Long> nanos = puts.stream().map(CompletableFuture::join).sorted().toList();
    System.out.printf("p99 %.1f ms, ", nanos.get(count * 99 / 100) / 1e6);
  }

  /** Lets the nodes work on their own for a window of the measurement. */
  private static void idle(Duration window) {
    await().pollDelay(window).forever().until(() -> true);
  }

  /** Prints what each node has read during some work, and returns the greatest count of bytes. */
  private long measure(String name, Runnable work) {
    Map<String, Long> bytes = new TreeMap<>();
    nodes.forEach((node, process) -> bytes.put(node, -NodeProcess.bytesRead(process)));
    long start = System.nanoTime();
    work.run();
    nodes.forEach((node, process) -> bytes.merge(node, NodeProcess.bytesRead(process), Long::sum));
    System.out.printf(
        "%s: %.1f s, bytes read %s%n", name, (System.nanoTime() - start) / 1e9, bytes);
    return Collections.max(bytes.values());
  }
}
