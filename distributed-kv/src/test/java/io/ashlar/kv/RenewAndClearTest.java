package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import io.ashlar.network.codec.Default;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls that change entries without encoding a value. */
class RenewAndClearTest {
  private static final Duration HOUR = Duration.ofHours(1);

  record OldSession(String user) {}

  record NewSession(String user, @Default("guest") String role) {}

  private final String members = "ada=localhost:" + FreePorts.next();
  private final KvNode node =
      KvNode.builder(Cluster.of("ada", members))
          .partitions(8)
          .timeout(Duration.ofMinutes(1))
          .build();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void renewalSetsOnlyTheExpiry() {
    ConditionalBucket<String, String> sessions =
        node.conditionalBucket("sessions", String.class, String.class);
    sessions.put("key", "eve", HOUR);

    assertThat(sessions.getAndRenew("key", Duration.ofDays(2))).isEqualTo("eve");
    assertThat(sessions.expiresAt("key").orElseThrow())
        .isAfter(Instant.now().plus(Duration.ofDays(1)));
    assertThat(sessions.getAndRenew("key", ChronoUnit.FOREVER.getDuration())).isEqualTo("eve");
    assertThat(sessions.expiresAt("key")).isEmpty();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> sessions.getAndRenew("key", Duration.ZERO));

    assertThat(sessions.getAndRenew("key", Duration.ofMillis(1))).isEqualTo("eve");
    eventually(() -> assertThat(sessions.get("key")).isNull());
    assertThat(sessions.getAndRenew("key", HOUR)).isNull();
  }

  @Test
  void renewalByAnotherReleaseKeepsTheStoredBytes() {
    ConditionalBucket<String, OldSession> older =
        node.conditionalBucket("sessions", String.class, OldSession.class);
    older.put("old", new OldSession("mal"), HOUR);
    ConditionalBucket<String, NewSession> newer =
        node.conditionalBucket("sessions", String.class, NewSession.class);
    newer.put("new", new NewSession("eve", "admin"), HOUR);

    assertThat(older.getAndRenew("new", HOUR)).isEqualTo(new OldSession("eve"));
    assertThat(newer.getAndRenew("old", HOUR)).extracting(NewSession::user).isEqualTo("mal");

    assertThat(newer.get("new")).isEqualTo(new NewSession("eve", "admin"));
    assertThat(older.get("old")).isEqualTo(new OldSession("mal"));
  }

  @Test
  void renewalUndoesNoWriteThatRacesWithIt() {
    ConditionalBucket<Integer, String> sessions =
        node.conditionalBucket("sessions", Integer.class, String.class);
    for (int key = 0; key < 200; key++) {
      sessions.put(key, "eve", HOUR);
      boolean isLogout = key % 2 == 0;

      CompletableFuture<?> other =
          isLogout ? sessions.deleteAsync(key) : sessions.putAsync(key, "mal", HOUR);
      sessions.getAndRenew(key, HOUR);
      other.join();

      assertThat(sessions.get(key)).isEqualTo(isLogout ? null : "mal");
    }
  }

  @Test
  void bucketOfEachKindIsClearedByNameAndRestoredAlone(@TempDir Path directory) {
    BucketOptions lastWriteWins =
        BucketOptions.ofDefaults()
            .withConsistency(Consistency.LAST_WRITE_WINS)
            .withTimeToLive(HOUR);
    List<Bucket<Long, OldSession>> buckets =
        List.of(
            node.bucket("plain", Long.class, OldSession.class),
            node.bucket("timed", Long.class, OldSession.class, lastWriteWins),
            node.conditionalBucket("conditional", Long.class, OldSession.class));
    SiblingBucket<Long, String> siblings = node.siblingBucket("siblings", Long.class, String.class);
    buckets.forEach(bucket -> bucket.put(1L, new OldSession("eve")));
    siblings.put(1L, "tea", siblings.emptyContext(1L));
    Path file = directory.resolve("backup");
    node.backup(file);

    assertThat(List.of("plain", "timed", "conditional", "siblings")).allMatch(node::clearBucket);
    assertThat(node.clearBucket("unknown")).isFalse();
    assertThat(buckets).allMatch(bucket -> bucket.size() == 0);
    assertThat(siblings.get(1L).values()).isEmpty();

    assertThatThrownBy(() -> node.restore(file, "plain", "plane"))
        .hasMessage(
            "the backup has no bucket plane, only [conditional, plain, siblings, timed]. Nothing was restored");
    assertThat(node.restore(file, "timed", "siblings", "timed")).isEqualTo(2);
    assertThat(buckets).map(Bucket::size).containsExactly(0L, 1L, 0L);
    assertThat(siblings.get(1L).values()).containsExactly("tea");
  }

  @Test
  void deleteAllWorksInAConditionalBucketAndIgnoresAbsentKeys() {
    Bucket<String, String> owners = node.conditionalBucket("owners", String.class, String.class);
    owners.putAll(Map.of("a", "1", "b", "2"));

    owners.deleteAll(List.of("a", "a", "absent"));

    assertThat(owners.entries()).containsExactly(Map.entry("b", "2"));
  }
}
