package io.ashlar.contracts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Cache;
import io.ashlar.cache.LocalCache;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.capacity.Fleet;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.Traffic;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.network.Cluster;
import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.TypedStateMachine;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of the front page. They are in this module because it depends on all others. */
@Tag("jdk")
class ReadmeExampleTest {
  @TempDir Path folder;

  @Test
  void lruCacheEvictsTheLeastRecentlyUsedKey() {
    // snippet: cache
    LocalCache<Integer, String> users =
        Cache.builder().maximumSize(2).policy(PolicyFactory.LRU).build(id -> "user " + id);
    List.of(1, 2, 1, 3).forEach(users::get); // one hit, three loads, and user 2 is evicted
    // end
    assertThat(users.stats().hits()).isEqualTo(1);
    assertThat(users.asMap()).containsOnlyKeys(1, 3);
  }

  @Test
  void closedBreakerReturnsTheResultOfItsCall() {
    LongSupplier warehouse = () -> 7;
    // snippet: breaker
    CircuitBreaker breaker = CircuitBreaker.builder().countWindow(20).failureRate(0.5).build();
    long stock = breaker.call(warehouse::getAsLong); // fails immediately while the circuit is open
    // end
    assertThat(stock).isEqualTo(7);
  }

  @Test
  void balancerFollowsTheWeights() {
    // snippet: balancer
    EndpointSource servers =
        EndpointSource.fixed(
            Endpoint.of("a", "10.0.0.1", 80).withWeight(5),
            Endpoint.of("b", "10.0.0.2", 80).withWeight(1),
            Endpoint.of("c", "10.0.0.3", 80).withWeight(1));
    LoadBalancer balancer =
        LoadBalancer.builder().source(servers).policy(Policies.smoothWeightedRoundRobin()).build();
    String server = balancer.call(Endpoint::id); // "a" in five of every seven calls
    // end
    try (balancer) {
      List<String> chosen = new ArrayList<>(List.of(server));
      while (chosen.size() < 7) {
        chosen.add(balancer.call(Endpoint::id));
      }
      assertThat(chosen).containsExactlyInAnyOrder("a", "a", "a", "a", "a", "b", "c");
    }
  }

  @Test
  void btreeCommitsBothSidesOfATransfer() {
    // snippet: btree
    try (BTreeStore store = BTreeStore.open(folder)) {
      store.update(tx -> { // atomic, serializable and durable
        Tree<String, Long> bank = tx.tree("bank", StorageCodec.strings(), StorageCodec.longs());
        bank.put("Ann", bank.getOrDefault("Ann", 100L) - 30);
        bank.put("Bob", bank.getOrDefault("Bob", 0L) + 30);
      });
    }
    // end
    try (BTreeStore store = BTreeStore.open(folder)) {
      Long balance =
          store.read(
              view -> view.tree("bank", StorageCodec.strings(), StorageCodec.longs()).get("Ann"));
      assertThat(balance).isEqualTo(70);
    }
  }

  @Test
  void lsmStoreKeepsItsEntries() {
    // snippet: lsm
    try (LsmStore store = LsmStore.open(folder)) {
      TypedStore<String, Integer> birds =
          store.typed("birds", StorageCodec.strings(), StorageCodec.ints());
      birds.put("owl", 3);
      birds.forEach((bird, count) -> System.out.println(bird + ": " + count)); // in key order
    }
    // end
    try (LsmStore store = LsmStore.open(folder)) {
      assertThat(store.typed("birds", StorageCodec.strings(), StorageCodec.ints()).get("owl"))
          .isEqualTo(3);
    }
  }

  @Test
  void raftCounterAddsItsCommands() {
    String members = "a=localhost:" + FreePorts.next();
    Cluster cluster = Cluster.of("a", members).withDirectory(folder).withBootstrap();
    // snippet: raft
    CommandTypes<Long, Long> types = CommandTypes.of(Long.class, Long.class);
    var counter =
        new TypedStateMachine<Long, Long>(types) {
          long sum;

          @Override
          protected Long execute(long index, Long amount) {
            return sum += amount;
          }
        };
    RaftNode node = RaftNode.builder(cluster).stateMachine(counter).build();
    long total = node.client().call(types, 5L); // applied exactly once on every member
    // end
    try (node) {
      assertThat(total).isEqualTo(5);
      assertThat(node.client().call(types, 2L)).isEqualTo(7);
    }
  }

  @Test
  void millionUsersNeedSevenServers() {
    // snippet: capacity
    Rate peak = Traffic.peak(1_000_000, 20, 3); // users, daily requests of each, peak factor
    long servers = Fleet.servers(peak, Rate.perSecond(100)); // 7 servers for 694 requests/s
    // end
    assertThat(servers).isEqualTo(7);
    assertThat(Math.round(peak.perSecond())).isEqualTo(694);
  }

  @Test
  void theReadmeShowsWhatRunsHere() {
    MarkdownSnippets.assertTested("../../README.md", "src/test/java");
  }
}
