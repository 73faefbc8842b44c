package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.StoredType;
import io.ashlar.network.codec.Default;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator can take back the rule that each value of a bucket must state its expiry. */
class LiftedTimeToLiveTest {
  private static final String NAME = "sessions";
  private static final BucketOptions EXPIRING =
      BucketOptions.ofDefaults().withTimeToLive(Duration.ofDays(1));

  record First(String user) {}

  record Second(@Default int visits, String user) {}

  record Third(String user, @Default int visits, @Default String city) {}

  @AutoClose private final LocalCluster cluster = LocalCluster.inMemory("a");
  private final KvNode node = cluster.startAll().getFirst();

  @Test
  void errorNamesTheWayOutAndTheEarlierReleaseWritesAgain() {
    Bucket<String, First> earlier = node.bucket(NAME, String.class, First.class);
    Bucket<String, First> later = node.bucket(NAME, String.class, First.class, EXPIRING);
    later.put("ann", new First("Ann"));
    assertThatThrownBy(() -> earlier.put("bob", new First("Bob")))
        .hasMessageContainingAll("liftTimeToLive", "lift-time-to-live");

    assertThat(cluster.connect().liftTimeToLive(NAME)).isTrue();

    later.put("cyd", new First("Cyd"));
    earlier.put("bob", new First("Bob"));
    assertThat(earlier.expiresAt("ann")).isPresent();
    assertThat(earlier.expiresAt("bob")).isEmpty();
    assertThat(earlier.expiresAt("cyd")).isPresent();
  }

  @Test
  void versionsKeepTheirPositionsThroughTwoLiftingsAndABackup(@TempDir Path directory) {
    node.bucket(NAME, String.class, First.class, EXPIRING).put("ann", new First("Ann"));
    node.bucket(NAME, String.class, Second.class, EXPIRING).put("bob", new Second(2, "Bob"));
    node.liftTimeToLive(NAME);
    node.bucket(NAME, String.class, Third.class, EXPIRING).put("cyd", new Third("Cyd", 3, "Oslo"));
    Bucket<String, First> earlier = node.bucket(NAME, String.class, First.class);
    assertThatThrownBy(() -> earlier.put("dan", new First("Dan")))
        .hasMessageContaining("time to live");

    node.liftTimeToLive(NAME);
    node.liftTimeToLive(NAME);

    // Any release removes duplicates from this list when it adds a version.
    List<StoredType> versions = node.runtime.topology().bucket(NAME).values();
    assertThat(versions).hasSize(5).doesNotHaveDuplicates();
    assertValuesAreIntactAndWritable();
    node.backup(directory.resolve("backup"));
    node.dropBucket(NAME);
    node.restore(directory.resolve("backup"));
    assertValuesAreIntactAndWritable();
  }

  private void assertValuesAreIntactAndWritable() {
    Bucket<String, Third> bucket = node.bucket(NAME, String.class, Third.class);
    assertThat(bucket.getAll(List.of("ann", "bob", "cyd")).values())
        .containsExactly(
            new Third("Ann", 0, null), new Third("Bob", 2, null), new Third("Cyd", 3, "Oslo"));
    bucket.put("dan", new Third("Dan", 0, null));
  }

  @Test
  void liftingCreatesNoBucket() {
    assertThat(node.liftTimeToLive(NAME)).isFalse();
    assertThat(node.runtime.latestTopology().buckets()).isEmpty();
  }

  /** A node of an earlier release reads only the kind of a refresh, and changes nothing. */
  @Test
  void requestIsARefreshWithAnArgument() {
    Request lift = new Request.LiftTimeToLive(7);
    byte[] bytes = Fields.encode(lift::write);

    assertThat(bytes).startsWith(Fields.encode(new Request.Refresh()::write));
    assertThat(Request.read(Fields.input(bytes))).isEqualTo(lift);
  }
}
