package io.ashlar.examples.tour;

import static io.ashlar.storage.log.StorageCodec.doubles;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.strings;

import io.ashlar.cache.Cache;
import io.ashlar.capacity.Fleet;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.Traffic;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvNode;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.network.Cluster;
import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.TypedStateMachine;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Uses each of the nine libraries once. The front page shows the marked parts. */
final class Tour {
  private Tour() {}

  static void main() throws IOException {
    Path folder = Files.createTempDirectory("ashlar-tour");
    try {
      run(folder, IO::println);
    } finally {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  static void run(Path folder, Consumer<String> out) throws IOException {
    out.accept("cache:          " + cache());
    out.accept("resilience:     " + resilience());
    out.accept("loadbalancer:   " + loadBalancer());
    out.accept("storage-btree:  " + btree(folder.resolve("btree")));
    out.accept("storage-lsm:    " + lsm(folder.resolve("lsm")));
    out.accept("rpc:            " + rpc());
    out.accept("raft:           " + raft());
    out.accept("distributed-kv: " + distributedKv());
    out.accept("capacity:       " + capacity());
  }

  private static String cache() {
    Database database = new Database();
    // snippet: cache
    Cache<Long, User> users =
        Cache.builder()
            .maximumSize(100_000)
            .expireAfterWrite(Duration.ofMinutes(10))
            .build(database::findUser);
    User user = users.get(42L); // threads that miss the same key share one query
    // end
    return "%s reads of user %s needed %s query"
        .formatted(
            Stream.of(user, users.get(42L), users.get(42L)).toList().size(),
            Objects.requireNonNull(user).id(),
            database.queries);
  }

  private static String resilience() throws IOException {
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
    return "%s teas are left, although the first of %s attempts failed"
        .formatted(left, warehouse.calls);
  }

  private static String loadBalancer() throws IOException {
    Warehouse warehouse = new Warehouse();
    Retry retry = Retry.ofDefaults("stock");
    // snippet: balancer
    EndpointSource servers =
        EndpointSource.fixed(Endpoint.of("a", "10.0.0.1", 80), Endpoint.of("b", "10.0.0.2", 80));
    LoadBalancer balancer = LoadBalancer.builder().source(servers).build();
    int left = retry.call(() -> balancer.call(server -> warehouse.count(server, "tea")));
    // end
    balancer.close();
    return "%s teas are left, after calls to the servers %s".formatted(left, warehouse.servers);
  }

  private static String btree(Path folder) {
    // snippet: btree
    try (BTreeStore store = BTreeStore.open(folder)) {
      Tree<String, Long> balances = store.tree("balances", strings(), longs());
      balances.put("Ann", 100L); // a transaction of its own
      store.useTransaction(tx -> {
        balances.in(tx).update("Ann", old -> old == null ? null : old - 30);
        balances.in(tx).put("Bob", 30L);
      });
    }
    // end
    try (BTreeStore store = BTreeStore.open(folder)) {
      Tree<String, Long> balances = store.tree("balances", strings(), longs());
      return "after a transfer and a restart, Ann has %s and Bob has %s"
          .formatted(balances.get("Ann"), balances.get("Bob"));
    }
  }

  private static String lsm(Path folder) {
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
      return "after a restart, the roof still has %s degrees"
          .formatted(celsius.get(new Reading("roof", now)));
    }
  }

  private static String rpc() {
    // snippet: rpc
    interface Prices {
      long centsOf(String item);
    }

    RpcServer server = RpcServer.builder().service(Prices.class, item -> 250).build();
    RpcClient client = RpcClient.builder().address("localhost", server.port()).build();
    long cents = client.service(Prices.class).centsOf("tea");
    // end
    client.close();
    server.close();
    return "tea costs %s cents, says a server behind a socket".formatted(cents);
  }

  private static String raft() {
    String members = threeMembers();
    List<Counter> counters = List.of(new Counter(), new Counter(), new Counter());
    try (RaftNode a = member("a", members, counters.get(0));
        RaftNode b = member("b", members, counters.get(1));
        RaftNode c = member("c", members, counters.get(2))) {
      a.client().call(Counter.TYPES, 2L);
      b.client().call(Counter.TYPES, 3L);
      return "%s members agree on the sum %s"
          .formatted(c.members().size(), c.read(() -> counters.get(2).sum));
    }
  }

  private static RaftNode member(String name, String members, Counter counter) {
    return RaftNode.builder(Cluster.of(name, members)).inMemory().stateMachine(counter).build();
  }

  private static String distributedKv() {
    String members = threeMembers();
    try (KvNode b = KvNode.builder(Cluster.of("b", members)).build();
        KvNode _ = KvNode.builder(Cluster.of("c", members)).build()) {
      // snippet: kv
      Cluster cluster = Cluster.of("a", members); // "a=host1:4701,b=host2:4701,c=host3:4701"
      KvNode node = KvNode.builder(cluster).build();
      ConditionalBucket<String, Long> names =
          node.conditionalBucket("names", String.class, Long.class);
      boolean isReserved = names.putIfAbsent("@ann", 42L);
      // end
      try (node) {
        return "@ann was reserved on node a: %s, and again on node b: %s"
            .formatted(
                isReserved,
                b.conditionalBucket("names", String.class, Long.class).putIfAbsent("@ann", 43L));
      }
    }
  }

  private static String threeMembers() {
    return "a=localhost:%s,b=localhost:%s,c=localhost:%s"
        .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next());
  }

  private static String capacity() {
    Rate peak = Traffic.peak(1_000_000, 20, 3); // users, requests a day, peak over average
    return "a million daily users need %s servers"
        .formatted(Fleet.servers(peak, Rate.perSecond(100)));
  }

  private record User(long id) {}

  /** Stands for a slow query. */
  private static final class Database {
    int queries;

    User findUser(long id) {
      queries++;
      return new User(id);
    }
  }

  /** Stands for a remote service whose first call fails. It uses no network. */
  private static final class Warehouse {
    private static final Map<String, Integer> STOCK = Map.of("tea", 7);

    final Set<String> servers = new TreeSet<>();
    int calls;

    int count(String item) throws IOException {
      if (++calls == 1) {
        throw new IOException("connection reset");
      }
      return STOCK.getOrDefault(item, 0);
    }

    int count(Endpoint server, String item) throws IOException {
      servers.add(server.id());
      return count(item);
    }
  }

  /** The state that Raft replicates. Each member applies the same commands in the same order. */
  private static final class Counter extends TypedStateMachine<Long, Long> {
    static final CommandTypes<Long, Long> TYPES = CommandTypes.of(Long.class, Long.class);

    record State(long sum) {}

    long sum;

    Counter() {
      super(TYPES);
    }

    @Override
    protected Long execute(long index, Long amount) {
      sum += amount;
      return sum;
    }

    @Override
    protected Snapshotter snapshotter() {
      return Snapshotter.ofValue(State.class, () -> new State(sum), saved -> sum = saved.sum());
    }
  }
}
