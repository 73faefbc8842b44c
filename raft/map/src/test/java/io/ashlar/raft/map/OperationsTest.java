package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftRecovery;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the clients of a map see when an operator restores, replaces or cleans up its group. */
@Tag("long")
class OperationsTest {
  private static final byte[] VALUE = {1};

  @TempDir Path directory;

  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<String, RaftNode> nodes = new TreeMap<>();

  @AfterEach
  void stopAll() {
    List.copyOf(nodes.keySet()).forEach(this::stop);
  }

  private String member(String name) {
    return addresses.computeIfAbsent(name, key -> name + "=localhost:" + FreePorts.next());
  }

  private String[] members(String names) {
    return Stream.of(names.split(" ")).map(this::member).toArray(String[]::new);
  }

  private Cluster cluster(String name, String names) {
    return Cluster.of(name, members(names)).withBootstrap().withDirectory(directory.resolve(name));
  }

  private RaftNode start(String name, String names) {
    nodes.put(
        name,
        RaftNode.builder(cluster(name, names))
            .stateMachine(new MapStateMachine())
            .serveClients()
            .build());
    return nodes.get(name);
  }

  private void startAll() {
    Stream.of("a", "b", "c").forEach(name -> start(name, "a b c"));
  }

  private void stop(String name) {
    nodes.remove(name).close();
  }

  private RaftClient connect(String names) {
    return RaftClient.builder(Cluster.ofClient(members(names)).withFollowReplacement())
        .timeout(Duration.ofMinutes(1))
        .build();
  }

  @Test
  void outsideWatcherIsToldOfARevisionThatIsTooLargeForIt() {
    ReplicatedMap inside = ReplicatedMap.of(start("a", "a").client());
    try (RaftClient client = connect("a");
        ReplicatedMap outside = ReplicatedMap.of(client);
        Watch watch = outside.watch("", outside.list("").revision())) {
      byte[] large = new byte[600_000];

      inside.transact(
          Transaction.when().then(Operation.put("first", large), Operation.put("second", large)));

      assertThatThrownBy(() -> watch.next(Duration.ofMinutes(1)))
          .isInstanceOf(WatchLaggedException.class)
          .hasMessageContaining("too large for one response");
    }
  }

  @Test
  void restoredGroupHasTheBackupAndANewEpoch() throws IOException {
    startAll();
    Path file = directory.resolve("backup");
    try (RaftClient client = connect("a b c");
        ReplicatedMap map = ReplicatedMap.of(client)) {
      map.put("kept", new byte[900_000]);
      map.put("leased", VALUE, map.lease(Duration.ofHours(1)));
      client.backup(file);
      map.put("lost", VALUE);
      long revision = map.entry("lost").revision();
      long token = map.lock("door").acquire().join().token();
      Watch watch = map.watch("", revision);
      long clusterId = nodes.get("a").status().clusterId();
      stopAll();
      for (String name : List.of("a", "b", "c")) {
        SnapshotStore.delete(directory.resolve(name));
      }

      RaftRecovery.restore(file, cluster("b", "a b c"));
      startAll();

      assertThat(map.list("").entries()).extracting(KeyValue::key).containsExactly("kept");
      assertThatThrownBy(() -> watch.next(Duration.ofMinutes(1)))
          .isInstanceOf(WatchLaggedException.class);
      ReplicatedMap inside = ReplicatedMap.of(nodes.get("c").client());
      assertThat(inside.lock("door").acquire().join().token()).isGreaterThan(token);
      assertThat(inside.list("").revision()).isGreaterThan(revision);
      assertThat(nodes.get("c").status().clusterId()).isNotEqualTo(clusterId);
    }
  }

  @Test
  void clientDoesNotSwitchGroupsSilently() throws IOException {
    start("a", "a");
    try (RaftClient client =
        RaftClient.builder(Cluster.ofClient(member("a"))).timeout(Duration.ofMinutes(1)).build()) {
      ReplicatedMap map = ReplicatedMap.of(client);
      map.put("owner", VALUE);
      Watch watch = map.watch("", map.list("").revision());

      stop("a");
      SnapshotStore.delete(directory.resolve("a"));
      start("a", "a");

      assertThatThrownBy(() -> watch.next(Duration.ofMinutes(1)))
          .hasMessageContaining("withFollowReplacement");
      assertThatThrownBy(() -> map.compareAndSet("owner", null, VALUE))
          .isInstanceOf(NoLeaderException.class)
          .hasMessageContaining("withFollowReplacement");
    }
  }

  @Test
  void operatorFreesTheQuotaThatAnAbandonedLeaseHolds() {
    ReplicatedMap map = ReplicatedMap.of(start("a", "a").client());
    map.setQuota(1_000);
    map.lock("door", Duration.ofDays(366)).acquire().join();
    assertThatThrownBy(() -> map.put("key", new byte[500]))
        .hasMessageContaining("revoke abandoned leases");

    LeaseStatus abandoned = map.leases().get(0);
    assertThat(abandoned.lockRequests()).isOne();
    assertThat(map.revokeLease(abandoned.id())).isTrue();

    assertThat(map.put("key", new byte[500])).isFalse();
    assertThat(map.revokeLease(abandoned.id())).isFalse();
    map.setQuota(10_000);
    assertThat(map.lock("door", Duration.ofDays(366)).acquire().join()).isNotNull();
  }

  /**
   * Fails if the transaction keeps only the id, because it would then attach its key to the lease
   * of another client.
   */
  @Test
  void transactionThatOutlivesItsGroupDoesNotUseAnotherLeaseWithTheSameId() throws IOException {
    start("a", "a");
    try (RaftClient client = connect("a")) {
      ReplicatedMap map = ReplicatedMap.of(client);
      Lease old = map.lease(Duration.ofHours(1));
      Transaction prepared = Transaction.when().then(Operation.put("key", VALUE, old));
      stop("a");
      SnapshotStore.delete(directory.resolve("a"));
      ReplicatedMap.of(start("a", "a").client()).lease(Duration.ofHours(1));
      await().atMost(Duration.ofMinutes(1)).until(() -> !old.isAlive());

      assertThatThrownBy(() -> map.transact(prepared)).isInstanceOf(LeaseExpiredException.class);
    }
  }

  @Test
  void leaseOfAReplacedGroupDoesNotStandForAnotherLeaseWithItsId() throws IOException {
    start("a", "a");
    try (RaftClient client = connect("a")) {
      ReplicatedMap map = ReplicatedMap.of(client);
      Lease old = map.lease(Duration.ofHours(1));
      stop("a");
      SnapshotStore.delete(directory.resolve("a"));
      ReplicatedMap.of(start("a", "a").client()).lease(Duration.ofHours(1));
      await().atMost(Duration.ofMinutes(1)).until(() -> !old.isAlive());

      assertThatThrownBy(() -> map.put("key", VALUE, old))
          .isInstanceOf(LeaseExpiredException.class);
    }
  }
}
