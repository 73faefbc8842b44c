package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * In these tests, the cluster continues from the outdated topology of node c. It may then give the
 * id of the bucket "orders" to another bucket, which must not receive the orders.
 */
@Tag("long")
class ForkedMetadataTest {
  private final Map<String, KvNode> nodes = new HashMap<>();
  @TempDir Path directory;
  private LocalCluster cluster;

  @BeforeEach
  void startThreeNodesAndStopOne() {
    cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "a", "b", "c");
    start("a", "b", "c");
    awaitServing();
    stop("c");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void nodeKeepsItsDataWhenARestoredDirectoryHasFormedAMajority() throws IOException {
    forkWithoutB();

    start("b");

    eventually(() -> assertThat(nodes.values()).allMatch(node -> node.state() == NodeState.FAILED));

    // The operator keeps the side of b, as operations.md describes.
    stop("a", "b", "c");
    delete("a", "c", "b/kv-group-0");
    start("a", "b", "c");
    recoverOn("b");
    assertThat(bucket(nodes.get("c"), "orders").get("order-1")).isEqualTo("paid");
  }

  @Test
  void clientThatOutlivesARollbackDoesNotReachAnotherBucket() throws IOException {
    Bucket<String, String> orders = bucket(cluster.connect(), "orders");
    orders.put("order-1", "paid");
    stop("a", "b");
    delete("a", "b");

    start("a", "b", "c");
    recoverOn("c");
    bucket(nodes.get("c"), "secrets").put("key", "secret");

    assertThatThrownBy(() -> orders.get("key")).hasMessageContaining("create a new client");
  }

  @Test
  void recoveryWaitsForAConfiguredMemberThatTheSurvivorDoesNotKnow() throws IOException {
    String joiner = cluster.configure("d");
    start("d");
    nodes.get("a").join(joiner);
    bucket(nodes.get("a"), "orders").put("order-1", "paid");
    stop("a", "b", "d");
    delete("a", "b");
    start("a", "b", "c");
    await()
        .untilAsserted(() ->
            assertThatThrownBy(nodes.get("c")::recoverMetadata).hasMessageContaining("needs [d]"));

    start("d");
    recoverOn("c");

    assertThat(nodes.get("d").state()).isEqualTo(NodeState.SERVING);
  }

  @Test
  void replacedNodeFromTheOtherSideFailsAlone() throws IOException {
    forkWithoutB();
    String joiner = cluster.configure("d");
    start("d");
    nodes.get("a").replace("b", joiner);
    stop("a", "c");

    start("a", "b", "c");

    eventually(() -> assertThat(nodes.get("b").state()).isEqualTo(NodeState.FAILED));
    stop("b");
    awaitServing();
    assertThat(bucket(nodes.get("a"), "secrets").get("key")).isEqualTo("secret");
  }

  @Test
  void writeAfterARollbackBeatsTheWritesThatWereForgotten() throws IOException {
    Bucket<String, String> orders = bucket(nodes.get("a"), "orders");
    orders.put("order-1", "new");
    copy(directory.resolve("a"), directory.resolve("backup"));
    for (int i = 0; i < 5; i++) {
      orders.put("order-1", "paid");
    }
    restoreAWithoutB();
    bucket(nodes.get("a"), "orders").put("order-1", "shipped");

    start("b");
    awaitServing();
    stop("c");

    assertThat(bucket(nodes.get("b"), "orders").get("order-1")).isEqualTo("shipped");
  }

  /** Otherwise it would leave a healthy cluster without a part of its keys. */
  @Test
  void recoveryThatLosesWholePartitionsNeedsTheOperatorsConsent() throws IOException {
    start("c");
    awaitServing();
    bucket(nodes.get("b"), "everywhere").put("key", "safe");
    nodes
        .get("b")
        .bucket("pairs", String.class, String.class, BucketOptions.ofDefaults().withReplicas(2))
        .put("key", "at risk");
    stop("a", "c", "b");
    delete("a", "c", "b/kv-group-0");
    start("a", "b", "c");

    await()
        .untilAsserted(() ->
            assertThatThrownBy(nodes.get("b")::recoverMetadata)
                .hasMessageContaining("the buckets [pairs] would lose whole partitions"));
    assertThat(nodes.get("b").status().isHealthy()).isFalse();

    recoverOn("b", "pairs");
  }

  private void forkWithoutB() throws IOException {
    stop("a");
    copy(directory.resolve("a"), directory.resolve("backup"));
    start("a");
    bucket(nodes.get("a"), "orders").put("order-1", "paid");
    restoreAWithoutB();
    bucket(nodes.get("a"), "secrets").put("key", "secret");
  }

  private void restoreAWithoutB() throws IOException {
    stop("a", "b");
    delete("a");
    Files.move(directory.resolve("backup"), directory.resolve("a"));
    start("a", "c");
  }

  private static Bucket<String, String> bucket(KvStore store, String name) {
    return store.bucket(name, String.class, String.class);
  }

  private void start(String... names) {
    Stream.of(names).forEach(name -> nodes.put(name, cluster.start(name)));
  }

  private void stop(String... names) {
    Stream.of(names).forEach(name -> nodes.remove(name).close());
  }

  private void awaitServing() {
    eventually(() -> assertThat(nodes.values()).allMatch(node -> node.status().isHealthy()));
  }

  /** A recovery is rejected until all members are connected. */
  private void recoverOn(String name, String... incompleteBuckets) {
    await()
        .ignoreException(KvException.class)
        .untilAsserted(() -> nodes.get(name).recoverMetadata(incompleteBuckets));
    awaitServing();
  }

  private void delete(String... paths) throws IOException {
    for (String path : paths) {
      LocalCluster.delete(directory.resolve(path));
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file :
          files.filter(path -> Files.isRegularFile(path) || Files.isDirectory(path)).toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
