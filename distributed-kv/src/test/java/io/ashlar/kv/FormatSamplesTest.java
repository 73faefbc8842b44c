package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.ashlar.conventions.FormatSample;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Request;
import io.ashlar.network.Cluster;
import io.ashlar.network.codec.Default;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final String BUCKETS = "buckets-cb6c7eed1.zip";
  private static final String LIFTED = "lifted-0214a2c48.zip";
  private static final Request LIFT = new Request.LiftTimeToLive(7);
  private static final Instant WRITTEN = Instant.parse("2026-01-01T00:00:00Z");
  private static final Duration TIME_TO_LIVE = Duration.ofMillis(3_600_123);
  private static final Instant EXPIRY = WRITTEN.plus(TIME_TO_LIVE);
  private static final BucketOptions SYNC =
      BucketOptions.ofDefaults().withStorage(BucketStorage.SYNC);

  /** Where a node finds the buckets of the sample. */
  enum Source {
    STOPPED_NODE,
    CRASHED_NODE,
    BACKUP
  }

  record UserKey(String tenant, long id) {}

  record FirstUser(String name, int age) {}

  record SecondUser(int age, String name, @Default("unknown") String city) {}

  @TempDir Path directory;

  private volatile Instant now = WRITTEN;

  @Test
  void readsTheDirectoryAndTheBackup() throws Exception {
    FormatSample.extract("node-0.1.zip", directory, this::record);

    try (KvNode node = start(cluster("node"));
        KvNode restored = start(cluster("restored").withBootstrap())) {
      restored.restore(directory.resolve("backup"));
      for (KvNode each : List.of(node, restored)) {
        Bucket<String, String> capitals = each.bucket("capitals", String.class, String.class);
        assertThat(capitals.get("France")).isEqualTo("Paris");
        assertThat(each.siblingBucket("carts", String.class, String.class).get("eve").values())
            .containsExactlyInAnyOrder("tea", "nuts");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void valuesOfEveryKindOfBucketExpireAtTheirTime(Source source) throws Exception {
    now = EXPIRY.minusMillis(1);
    try (KvNode node = open(source)) {
      for (Bucket<String, Long> bucket : singleValueBuckets(node)) {
        assertThat(bucket.entries())
            .containsExactlyInAnyOrder(entry("lasting", 1L), entry("expiring", 2L));
        assertThat(bucket.size()).isEqualTo(2);
      }

      now = EXPIRY;

      for (Bucket<String, Long> bucket : singleValueBuckets(node)) {
        eventually(() -> assertThat(bucket.get("expiring")).isNull());
        assertThat(bucket.get("lasting")).isOne();
        assertThat(bucket.size()).isOne();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void newWritesReplaceTheStoredOnes(Source source) throws Exception {
    now = WRITTEN.plusSeconds(1);
    try (KvNode node = open(source)) {
      assertThat(conditional(node).compareAndSet("lasting", 1L, 5L)).isTrue();
      for (Bucket<String, Long> bucket : singleValueBuckets(node)) {
        bucket.putAll(Map.of("lasting", 6L, "deleted", 7L));
        assertThat(bucket.getAll(List.of("lasting", "deleted")))
            .isEqualTo(Map.of("lasting", 6L, "deleted", 7L));
      }
      assertThat(carts(node).get("eve").values()).containsExactlyInAnyOrder("tea", "nuts", "jam");
      assertThat(carts(node).get("deleted").values()).isEmpty();
      carts(node).merge("eve", siblings -> "merged");
      assertThat(carts(node).get("eve").values()).containsExactly("merged");
    }
  }

  @ParameterizedTest
  @EnumSource
  void recordsAreReadByTheVersionOfTheirType(Source source) throws Exception {
    try (KvNode node = open(source)) {
      Bucket<UserKey, SecondUser> users = node.bucket("users", UserKey.class, SecondUser.class);

      assertThat(users.get(new UserKey("acme", 1))).isEqualTo(new SecondUser(36, "Ada", "unknown"));
      assertThat(users.get(new UserKey("acme", 2))).isEqualTo(new SecondUser(41, "Bob", "Oslo"));
      assertThat(node.bucket("bytes", byte[].class, byte[].class).get(new byte[] {0, -1}))
          .containsExactly(1, 2);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"STOPPED_NODE", "BACKUP"})
  void bucketsKeepTheirOptions(Source source) throws Exception {
    try (KvNode node = open(source)) {
      for (BucketStorage storage : BucketStorage.values()) {
        BucketDefinition bucket = node.runtime.latestTopology().bucket(storage.name());
        assertThat(bucket.storage()).isEqualTo(storage);
        assertThat(bucket.replicas()).isOne();
      }
    }
  }

  @Test
  void lastWriteKeepsItsTimestamp() throws Exception {
    try (KvNode node = open(Source.STOPPED_NODE)) {
      assertThat(lastWriteWins(node).explain("lasting").replicas().get(0).version())
          .startsWith(WRITTEN.toString())
          .endsWith("by a");
    }
  }

  /** A browser can hold a token for longer than an upgrade takes. */
  @Test
  void contextTokenReplacesOnlyTheSiblingsThatItHasSeen() throws Exception {
    try (KvNode node = open(Source.STOPPED_NODE)) {
      Context context = Context.parse(Files.readString(directory.resolve("token")));

      carts(node).put("eve", "tea and nuts", context);

      assertThat(carts(node).get("eve").values()).containsExactlyInAnyOrder("tea and nuts", "jam");
    }
  }

  @Test
  void scanContinuesAfterTheKeysThatItsCursorHasPassed() throws Exception {
    Path file = directory.resolve("cursors.txt");
    try (KvNode node = start(Cluster.of("a", "a=localhost:" + FreePorts.next()))) {
      Bucket<Integer, byte[]> bucket = node.bucket("large", Integer.class, byte[].class);
      IntStream.range(0, 30).forEach(key -> bucket.put(key, new byte[100_000]));
      FormatSample.extract("cursors-cb6c7eed1.zip", directory, () -> recordCursors(bucket, file));

      List<String> lines = Files.readAllLines(file);

      assertThat(lines)
          .anyMatch(line -> line.matches("\\d+ .*"))
          .anyMatch(line -> line.matches("\\d+\\..*"));
      for (String line : lines) {
        String cursor = line.substring(0, line.indexOf(' '));
        assertThat(cursor + " " + keysAfter(bucket, cursor)).isEqualTo(line);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"STOPPED_NODE", "BACKUP"})
  void markedBucketRejectsAValueWithoutAnExpiry(Source source) throws Exception {
    FormatSample.extract("time-to-live-aa005f1c8.zip", directory, this::recordMarkedBucket);

    try (KvNode node = startFrom(source)) {
      Bucket<String, Long> sessions = node.bucket("sessions", String.class, Long.class);

      assertThat(sessions.get("ann")).isOne();
      assertThatThrownBy(() -> sessions.put("bob", 2L))
          .isInstanceOf(KvException.class)
          .hasMessageContaining("has a time to live");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"STOPPED_NODE", "BACKUP"})
  void liftedBucketAcceptsAValueWithoutAnExpiryAndProtectsANewField(Source source)
      throws Exception {
    FormatSample.extract(LIFTED, directory, this::recordLiftedBucket);

    try (KvNode node = startFrom(source)) {
      Bucket<String, FirstUser> users = node.bucket("users", String.class, FirstUser.class);

      users.put("default", new FirstUser("Ada", 37));
      assertThat(users.expiresAt("default")).isEmpty();
      assertThatThrownBy(() -> users.put("other", new FirstUser("Bob", 42)))
          .isInstanceOf(KvException.class)
          .hasMessageContaining("erase city");
    }
  }

  @Test
  void requestToLiftATimeToLiveKeepsItsBytes() throws Exception {
    FormatSample.extract(LIFTED, directory, this::recordLiftedBucket);

    assertThat(directory.resolve("request")).hasBinaryContent(Fields.encode(LIFT::write));
  }

  private void recordLiftedBucket() throws Exception {
    try (KvNode node = start(cluster("stopped").withBootstrap())) {
      Bucket<String, SecondUser> users =
          node.bucket("users", String.class, SecondUser.class, SYNC.withTimeToLive(TIME_TO_LIVE));
      users.put("default", new SecondUser(36, "Ada", "unknown"));
      users.put("other", new SecondUser(41, "Bob", "Oslo"));
      node.liftTimeToLive("users");
      node.backup(directory.resolve("backup"));
    }
    Files.write(directory.resolve("request"), Fields.encode(LIFT::write));
  }

  private KvNode open(Source source) throws Exception {
    FormatSample.extract(BUCKETS, directory, this::recordBuckets);
    return startFrom(source);
  }

  private KvNode startFrom(Source source) {
    if (source != Source.BACKUP) {
      return start(cluster(source == Source.STOPPED_NODE ? "stopped" : "crashed"));
    }
    KvNode node = start(cluster("restored").withBootstrap());
    node.restore(directory.resolve("backup"));
    return node;
  }

  private static List<Bucket<String, Long>> singleValueBuckets(KvNode node) {
    return List.of(
        node.bucket("linearizable", String.class, Long.class, SYNC),
        lastWriteWins(node),
        conditional(node));
  }

  private static Bucket<String, Long> lastWriteWins(KvNode node) {
    return node.bucket(
        "last write wins",
        String.class,
        Long.class,
        SYNC.withConsistency(Consistency.LAST_WRITE_WINS));
  }

  private static ConditionalBucket<String, Long> conditional(KvNode node) {
    return node.conditionalBucket("conditional", String.class, Long.class, SYNC);
  }

  private static SiblingBucket<String, String> carts(KvNode node) {
    return node.siblingBucket("carts", String.class, String.class, SYNC);
  }

  private static List<Integer> keysAfter(Bucket<Integer, byte[]> bucket, String cursor) {
    Page<Integer, byte[]> page = bucket.scan(cursor);
    List<Integer> keys = new ArrayList<>();
    page.entries().forEach(entry -> keys.add(entry.getKey()));
    page.next().ifPresent(next -> keys.addAll(keysAfter(bucket, next)));
    return keys;
  }

  private void record() throws Exception {
    try (KvNode node = start(cluster("node").withBootstrap())) {
      node.bucket("capitals", String.class, String.class).put("France", "Paris");
      SiblingBucket<String, String> carts = node.siblingBucket("carts", String.class, String.class);
      Versions<String> empty = carts.get("eve");
      carts.put("eve", "tea", empty.context());
      carts.put("eve", "nuts", empty.context());
      node.backup(directory.resolve("backup"));
    }
  }

  private void recordBuckets() throws Exception {
    now = WRITTEN;
    CrashFileSystem disk = CrashFileSystem.create();
    try (KvNode node = start(cluster("").withDirectory(disk.getPath("/node")).withBootstrap())) {
      for (Bucket<String, Long> bucket : singleValueBuckets(node)) {
        bucket.put("lasting", 1L);
        bucket.put("expiring", 2L, TIME_TO_LIVE);
        bucket.put("deleted", 3L);
        bucket.delete("deleted");
      }
      SiblingBucket<String, String> carts = carts(node);
      carts.put("eve", "tea", carts.emptyContext("eve"));
      carts.put("eve", "nuts", carts.emptyContext("eve"));
      Files.writeString(directory.resolve("token"), carts.get("eve").context().token());
      carts.put("eve", "jam", carts.emptyContext("eve"));
      carts.put("deleted", "tea", carts.emptyContext("deleted"));
      carts.delete("deleted", carts.get("deleted").context());
      node.bucket("users", UserKey.class, FirstUser.class, SYNC)
          .put(new UserKey("acme", 1), new FirstUser("Ada", 36));
      node.bucket("users", UserKey.class, SecondUser.class)
          .put(new UserKey("acme", 2), new SecondUser(41, "Bob", "Oslo"));
      node.bucket("bytes", byte[].class, byte[].class, SYNC)
          .put(new byte[] {0, -1}, new byte[] {1, 2});
      Path image = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1)).getPath("/node");
      FormatSample.copy(image, Files.createDirectory(directory.resolve("crashed")));

      for (BucketStorage storage : BucketStorage.values()) {
        node.bucket(
            storage.name(), String.class, Long.class, SYNC.withStorage(storage).withReplicas(1));
      }
      node.backup(directory.resolve("backup"));
    }
    FormatSample.copy(disk.getPath("/node"), Files.createDirectory(directory.resolve("stopped")));
  }

  private static void recordCursors(Bucket<Integer, byte[]> bucket, Path file) throws Exception {
    List<String> lines = new ArrayList<>();
    for (Optional<String> next = bucket.scan("").next();
        next.isPresent();
        next = bucket.scan(next.get()).next()) {
      lines.add(next.get() + " " + keysAfter(bucket, next.get()));
    }
    Files.write(file, lines);
  }

  private void recordMarkedBucket() {
    try (KvNode node = start(cluster("stopped").withBootstrap())) {
      node.bucket("sessions", String.class, Long.class, SYNC.withTimeToLive(TIME_TO_LIVE))
          .put("ann", 1L);
      node.backup(directory.resolve("backup"));
    }
  }

  private Cluster cluster(String folder) {
    return Cluster.of("a", "a=localhost:" + FreePorts.next())
        .withDirectory(directory.resolve(folder));
  }

  private KvNode start(Cluster cluster) {
    return LocalCluster.awaitServing(
        KvNode.builder(cluster)
            .partitions(8)
            .clock(() -> now)
            .timeout(Duration.ofMinutes(1))
            .build());
  }
}
