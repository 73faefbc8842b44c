package io.ashlar.examples.clusters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The load of the demonstration notices what it claims to count. */
class KvLoadTest {
  @Test
  void countsLostAndRevivedValuesAndFailedCalls() {
    Cluster cluster = Cluster.of("a", "a=localhost:" + FreePorts.next());
    Duration patience = Duration.ofMinutes(1);
    try (KvNode node =
            KvNode.builder(cluster).partitions(2).timeout(patience).startupWait(patience).build();
        KvLoad load = new KvLoad(node)) {
      Bucket<Integer, String> bucket = node.bucket("load", Integer.class, String.class);
      await().atMost(patience).until(() -> bucket.size() < 4_990);
      KvLoad.Counts before = load.verify();

      bucket.putAll(
          IntStream.range(0, 5_000)
              .boxed()
              .collect(Collectors.toMap(key -> key, key -> "foreign")));
      KvLoad.Counts after = load.verify();

      assertThat(before.lost() + before.revived()).isZero();
      assertThat(after.lost()).isPositive();
      assertThat(after.revived()).isPositive();
      bucket.drop();
      await().atMost(patience).until(() -> load.counts().failed() > 0);
    }
  }
}
