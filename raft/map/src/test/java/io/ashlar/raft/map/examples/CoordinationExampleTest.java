package io.ashlar.raft.map.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.Condition;
import io.ashlar.raft.map.FencedLock;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.Lease;
import io.ashlar.raft.map.LeaseExpiredException;
import io.ashlar.raft.map.Listing;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.Operation;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.Transaction;
import io.ashlar.raft.map.TransactionResult;
import io.ashlar.raft.map.Watch;
import io.ashlar.raft.map.WatchEvent;
import io.ashlar.raft.map.WatchLaggedException;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.process.FreePorts;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transactions, watches, leases and locks, used from outside a group of one. */
class CoordinationExampleTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final byte[] ONE = {1};

  private final String members = "alone=localhost:" + FreePorts.next();
  private RaftNode node;
  private ReplicatedMap map;

  private RaftNode foundGroup() {
    return RaftNode.builder(Cluster.of("alone", members))
        .inMemory()
        .stateMachine(new MapStateMachine())
        .serveClients()
        .build();
  }

  @BeforeEach
  void start() {
    node = foundGroup();
    // snippet: connect
    map = ReplicatedMap.connect(Cluster.ofClient(members));
    // end
  }

  @AfterEach
  void stop() {
    map.close();
    node.close();
  }

  @Test
  void transactionAppliesOneBranchAtomically() {
    map.put("stock", new byte[] {5});
    // snippet: transaction
    KeyValue stock = map.entry("stock");
    Transaction order =
        Transaction.when(Condition.revisionIs("stock", stock.revision()))
            .then(Operation.put("stock", new byte[] {4}), Operation.put("orders/7", ONE))
            .otherwise(Operation.get("stock"));
    TransactionResult result = map.transact(order);
    // end

    assertThat(result.succeeded()).isTrue();
    assertThat(map.entry("orders/7").revision()).isEqualTo(result.revision());
    assertThat(map.transactAsync(order).join().entries())
        .containsExactly(map.entry("stock"))
        .doesNotContain(stock);
    assertThat(Set.of(stock)).hasToString("[stock (1 B, revision " + stock.revision() + ")]");
  }

  @Test
  void closingAMapAndThenItsClientReleasesItsLocksAndLeases() {
    RaftClient client = RaftClient.connect(Cluster.ofClient(members));
    ReplicatedMap leaving = ReplicatedMap.of(client);
    leaving.lock("report", Duration.ofHours(1)).acquire().join();
    leaving.put("servers/1", ONE, leaving.lease(Duration.ofHours(1)));

    leaving.close();
    client.close();

    assertThat(map.leases()).isEmpty();
    assertThat(map.get("servers/1")).isNull();
    assertThat(map.lock("report").tryAcquire()).isPresent();
  }

  @Test
  void releaseReturnsWhenTheLockIsFree() {
    FencedLock.Hold hold = map.lock("report").acquire().join();

    hold.release();
    hold.release();

    assertThat(ReplicatedMap.of(node.client()).lock("report").tryAcquire()).isPresent();
  }

  /** A new group gives out the same ids of sessions and leases, and the same revisions, again. */
  @Test
  void clientThatOutlivesItsGroupLosesItsLeasesAndWatches() {
    map.close();
    map = ReplicatedMap.connect(Cluster.ofClient(members).withFollowReplacement());
    Lease old = map.lease(Duration.ofHours(1));
    map.put("key", ONE);
    Watch watch = map.watch("", map.list("").revision());
    node.close();
    node = foundGroup();
    ReplicatedMap inside = ReplicatedMap.of(node.client());
    inside.put("other", ONE, inside.lease(Duration.ofHours(1)));

    assertThatThrownBy(() -> watch.next(WAIT)).isInstanceOf(WatchLaggedException.class);
    assertThat(old.isAlive()).isFalse();
    old.close();
    map.put("key", ONE);
    assertThat(map.list("").entries()).extracting(KeyValue::key).containsExactly("key", "other");
  }

  @Test
  void watchSeesAKeyComeAndGoWithItsLease() {
    byte[] address = "host1:8080".getBytes(UTF_8);
    // snippet: watch
    Listing servers = map.list("servers/");
    try (Watch watch = map.watch("servers/", servers.revision());
        Lease lease = map.lease(Duration.ofSeconds(10))) {
      map.put("servers/1", address, lease); // deleted when this process dies
      List<WatchEvent> changes = watch.next(WAIT);
      // end
      assertThat(changes).extracting(event -> event.entry().lease()).containsExactly(lease.id());
      assertThat(watch.next(Duration.ZERO)).isEmpty();
      CompletableFuture<List<WatchEvent>> next = watch.nextAsync();
      map.put("elsewhere", ONE);
      List.of(lease).forEach(Lease::close);

      assertThat(next.join()).singleElement().matches(WatchEvent::isDeletion);
      assertThatThrownBy(() -> map.put("late", ONE, lease))
          .isInstanceOf(LeaseExpiredException.class);
    }
  }

  @Test
  void everyInstanceKnowsWhichOthersAreAlive() {
    ReplicatedMap other = ReplicatedMap.of(node.client());
    other.put("instances/web-2", ONE, other.lease(Duration.ofSeconds(10)));
    byte[] address = "host1:8080".getBytes(UTF_8);
    // snippet: register
    Lease lease = map.lease(Duration.ofSeconds(10));
    map.put("instances/web-1", address, lease);

    Listing listing = map.list("instances/");
    Set<String> alive = ConcurrentHashMap.newKeySet();
    listing.entries().forEach(entry -> alive.add(entry.key()));
    Watch watch = map.watch("instances/", listing.revision());
    // end
    assertThat(alive).containsOnly("instances/web-1", "instances/web-2");

    other.close();

    // snippet: follow
    for (WatchEvent event : watch.next(WAIT)) {
      if (event.isDeletion()) {
        alive.remove(event.entry().key());
      } else {
        alive.add(event.entry().key());
      }
    }
    // end
    assertThat(alive).containsOnly("instances/web-1");
  }

  @Test
  void laggingWatchFailsAndTheClientListsAgain() {
    Watch slow = map.watch("key", 0);
    for (int i = 0; i < 50; i++) {
      map.put("key" + i % 5, new byte[500_000]);
    }

    assertThatThrownBy(
            () -> {
              while (!slow.next(WAIT).isEmpty()) {
                // reads what was queued
              }
            })
        .isInstanceOf(WatchLaggedException.class);
    assertThat(slow.nextAsync()).failsWithin(WAIT);
    assertThat(map.listAsync("key").join().entries()).hasSize(5);
  }

  @Test
  void sizesAreLimited() {
    ReplicatedMap inside = ReplicatedMap.of(node.client());
    inside.put("large", new byte[990_000]);

    assertThatThrownBy(() -> map.put("key", new byte[1 << 20]))
        .hasMessageContaining("must be from 1 to 1000000");
    assertThat(map.get("large")).hasSize(990_000);
    assertThatThrownBy(() -> inside.append("large", new byte[990_000]))
        .hasMessageContaining("must be from 0 to 990000");
    assertThatThrownBy(() -> map.lease(Duration.ZERO)).hasMessageContaining("timeToLive=PT0S");
    assertThatThrownBy(() -> map.watch("", -1)).hasMessageContaining("afterRevision=-1");
    inside.close();
    assertThatThrownBy(() -> inside.get("key")).hasMessageContaining("is closed");
    assertThatThrownBy(() -> inside.lease(WAIT)).hasMessageContaining("is closed");
  }

  @Test
  void requestThatTimesOutLeavesTheQueue() {
    FencedLock lock = map.lock("door", WAIT);
    FencedLock.Hold first = lock.tryAcquire().orElseThrow();
    Transaction fenced = Transaction.when(Condition.isHeld("door", first.token()));

    assertThat(lock.tryAcquire()).isEmpty();
    assertThat(lock.tryAcquire(Duration.ofMillis(50))).isEmpty();
    assertThat(Deadline.after(Duration.ofMillis(50)).call(() -> List.of(lock.acquire())).get(0))
        .failsWithin(WAIT);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> lock.tryAcquire(WAIT)).isInstanceOf(CallAbandonedException.class);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(map.transact(fenced).succeeded()).isTrue();
    first.close();

    assertThat(lock.tryAcquire(WAIT)).isPresent();
    assertThat(map.transact(fenced).succeeded()).isFalse();
  }
}
