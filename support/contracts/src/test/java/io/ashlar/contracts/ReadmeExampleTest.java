package io.ashlar.contracts;

import static io.ashlar.storage.log.StorageCodec.doubles;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Cache;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvNode;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.network.Cluster;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of the front page. They are in this module because it depends on all others. */
@Tag("jdk")
class ReadmeExampleTest {
  @TempDir Path folder;

  private record User(long id) {}

  private static final class Database {
    final AtomicInteger queries = new AtomicInteger();

    User findUser(long id) {
      queries.incrementAndGet();
      return new User(id);
    }
  }

  /** A service whose first call fails. */
  private static final class Warehouse {
    final List<String> called = new ArrayList<>();

    int count(String item) throws IOException {
      called.add(item);
      if (called.size() == 1) {
        throw new IOException("connection reset");
      }
      return 7;
    }

    int count(Endpoint server, String item) throws IOException {
      return count(item + " at " + server.id());
    }
  }

  @Test
  void cacheLoadsAUserOnce() {
    Database database = new Database();
    // snippet: cache
    Cache<Long, User> users =
        Cache.builder()
            .maximumSize(100_000)
            .expireAfterWrite(Duration.ofMinutes(10))
            .refreshAfterWrite(Duration.ofMinutes(1))
            .build(database::findUser);
    User user = users.get(42L);
    // end
    assertThat(users.get(42L)).isSameAs(user);
    assertThat(database.queries).hasValue(1);
  }

  @Test
  void pipelineRetriesAFailedCall() throws IOException {
    Warehouse warehouse = new Warehouse();
    // snippet: resilience
    Pipeline stock =
        Pipeline.builder()
            .retry(Retry.ofDefaults("stock"))
            .breaker(CircuitBreaker.ofDefaults("stock"))
            .bulkhead(Bulkhead.of(100)) // bounds the calls that hang
            .timeLimiter(TimeLimiter.of(Duration.ofSeconds(5)))
            .build();
    int left = stock.call(() -> warehouse.count("tea"));
    // end
    assertThat(left).isEqualTo(7);
    assertThat(warehouse.called).hasSize(2);
  }

  @Test
  void retryGoesToAnotherServer() throws IOException {
    Warehouse warehouse = new Warehouse();
    Retry retry = Retry.ofDefaults("stock");
    // snippet: balancer
    EndpointSource servers =
        EndpointSource.fixed(Endpoint.of("a", "10.0.0.1", 80), Endpoint.of("b", "10.0.0.2", 80));
    LoadBalancer balancer = LoadBalancer.builder().source(servers).build();
    int left = retry.call(() -> balancer.call(server -> warehouse.count(server, "tea")));
    // end
    balancer.close();
    assertThat(left).isEqualTo(7);
    assertThat(warehouse.called).containsExactlyInAnyOrder("tea at a", "tea at b");
  }

  @Test
  void btreeCommitsBothSidesOfATransfer() {
    // snippet: btree
    try (BTreeStore store = BTreeStore.open(folder)) {
      Tree<String, Long> balances = store.tree("balances", strings(), longs());
      balances.put("Ann", 100L); // a transaction of its own
      store.useTransaction(tx -> {
        balances.in(tx).update("Ann", old -> old - 30);
        balances.in(tx).put("Bob", 30L);
      });
    }
    // end
    try (BTreeStore store = BTreeStore.open(folder)) {
      Long balance = store.tree("balances", strings(), longs()).get("Bob");
      assertThat(balance).isEqualTo(30);
    }
  }

  @Test
  void lsmStoreKeepsItsEntries() {
    Instant now = Instant.now();
    // snippet: lsm
    record Reading(String sensor, Instant time) {}

    try (LsmStore store = LsmStore.open(folder)) {
      TypedStore<Reading, Double> celsius =
          store.typed("celsius", recordKeys(Reading.class), doubles());
      celsius.put(new Reading("roof", now), 21.5, Duration.ofDays(30)); // expires after 30 days
    }
    // end
    try (LsmStore store = LsmStore.open(folder)) {
      var celsius = store.typed("celsius", recordKeys(Reading.class), doubles());
      assertThat(celsius.get(new Reading("roof", now))).isEqualTo(21.5);
    }
  }

  @Test
  void rpcClientCallsTheServersImplementation() {
    // snippet: rpc
    interface Prices {
      long centsOf(String item);
    }

    RpcServer server = RpcServer.builder().service(Prices.class, item -> 250).build();
    RpcClient client = RpcClient.builder().address("localhost", server.port()).build();
    long cents = client.service(Prices.class).centsOf("tea");
    // end
    try (server;
        client) {
      assertThat(cents).isEqualTo(250);
    }
  }

  @Test
  void onlyOneUserGetsAName() {
    String members = "a=localhost:" + FreePorts.next();
    // snippet: kv
    Cluster cluster = Cluster.of("a", members); // "a=host1:4701,b=host2:4701,c=host3:4701"
    KvNode node = KvNode.builder(cluster).build();
    ConditionalBucket<String, Long> names =
        node.conditionalBucket("names", String.class, Long.class);
    boolean isReserved = names.putIfAbsent("@ann", 42L);
    // end
    try (node) {
      assertThat(isReserved).isTrue();
      assertThat(names.putIfAbsent("@ann", 43L)).isFalse();
    }
  }

  @Test
  void theReadmeShowsWhatRunsHere() {
    MarkdownSnippets.assertTested("../../README.md", "src/test/java");
  }
}
