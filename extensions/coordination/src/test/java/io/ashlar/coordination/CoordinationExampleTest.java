package io.ashlar.coordination;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.network.Cluster;
import io.ashlar.raft.FencedResource;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses each coordination service on an embedded Raft group with one member. */
class CoordinationExampleTest {
  @TempDir Path directory;

  private RaftNode node;
  private Coordinator coordinator;

  @BeforeEach
  void start() {
    String self = "alpha";
    String members = "alpha=localhost:" + FreePorts.next();
    // A group of one must be founded explicitly, unlike the guide's group of three.
    Cluster alone = Cluster.of(self, members).withDirectory(directory).withBootstrap();
    try (RaftNode founder = RaftNode.builder(alone).stateMachine(new MapStateMachine()).build()) {
      founder.awaitLeader();
    }
    // snippet: start
    Cluster cluster = Cluster.of(self, members).withDirectory(directory);
    node = RaftNode.builder(cluster).stateMachine(new MapStateMachine()).serveClients().build();
    coordinator = RaftCoordinator.of(ReplicatedMap.of(node.client()));
    // end
  }

  @AfterEach
  void stop() {
    coordinator.close();
    node.close();
  }

  @Test
  void balancerFollowsTheRegistry() {
    // snippet: registry
    ServiceRegistry registry = coordinator.registry();
    Endpoint self = Endpoint.of("stock-1", "10.0.0.1", 8080).withWeight(2).withZone("eu-1");
    Registration registration = registry.register("stock", self); // in the server

    LoadBalancer stock = LoadBalancer.builder().source(registry.source("stock")).build();
    String called = stock.call(endpoint -> endpoint.id()); // in a client: stock-1

    registration.setHealthy(false); // clients stop calling it
    registration.close(); // before the server stops
    // end

    assertThat(called).isEqualTo("stock-1");
    assertThat(registry.lookup("stock")).isEmpty();
    stock.close();
  }

  @Test
  void changeIsValidatedAndRolledBack() {
    // snippet: config
    ConfigKey<Integer> rate = ConfigKey.ofInt("rate", 100).validIf(n -> n > 0, "must be positive");
    ConfigKey<Boolean> sale = ConfigKey.ofBoolean("sale", false);
    ConfigStore config = coordinator.config("shop", ConfigOptions.of(rate, sale));

    ConfigSnapshot usual = config.update(values -> values.with(rate, 200));
    config.update(values -> values.with(rate, 900).with(sale, true)); // both or neither
    config.update(values -> usual); // a rollback is an update
    int perSecond = config.get(rate); // 200, from memory
    // end

    assertThat(perSecond).isEqualTo(200);
    assertThat(config.get(sale)).isFalse();
    assertThatThrownBy(() -> config.update(values -> values.with(rate, 0)))
        .hasMessage("rate=0 is invalid: must be positive");
  }

  @Test
  void rateLimitChangesUnderLoad() {
    ConfigKey<Integer> rate = ConfigKey.ofInt("rate", 100).validIf(n -> n > 0, "must be positive");
    ConfigStore config = coordinator.config("shop", ConfigOptions.of(rate));
    AtomicLong nanos = new AtomicLong();
    RateLimiter limiter =
        RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(100), 10)).ticker(nanos::get).build();
    // snippet: rate limit
    config.subscribe(
        values -> limiter.setLimit(Limit.tokenBucket(Rate.perSecond(values.get(rate)), 10)));
    // end
    // One virtual second with 10,000 requests.
    LongSupplier admitted =
        () ->
            LongStream.range(0, 10_000)
                .filter(request -> nanos.addAndGet(100_000) > 0 && limiter.tryAcquire())
                .count();
    eventually(() -> assertThat(admitted.getAsLong()).isBetween(99L, 101L));

    ConfigStore operator = coordinator.config("shop", ConfigOptions.of());
    operator.update(values -> values.with("rate", "500"));
    eventually(() -> assertThat(admitted.getAsLong()).isBetween(499L, 501L));

    operator.update(values -> values.with("rate", "5oo"));
    eventually(() -> assertThat(coordinator.stats().configsRejected()).isOne());
    assertThat(admitted.getAsLong()).isBetween(499L, 501L);
  }

  @Test
  void lockFencesItsResource() {
    StringBuilder written = new StringBuilder();
    FencedResource<StringBuilder> report = FencedResource.of(written);
    Thread worker = new Thread(() -> {});

    // snippet: lock
    DistributedLock lock = coordinator.lock("report");
    try (DistributedLock.Hold hold = lock.acquire()) { // or tryAcquire(maxWait)
      hold.onLost(worker::interrupt);
      report.use(hold.token(), text -> text.append("done")); // rejects an older token
    }
    // end

    assertThat(written).hasToString("done");
  }

  @Test
  void idsIncreaseAndContainTheirTime() {
    // snippet: ids
    IdOptions options = IdOptions.ofDefaults();
    IdGenerator orders = coordinator.ids("orders", options);
    long id = orders.next();
    Instant created = SnowflakeId.parse(id, options.epoch()).time();
    // end

    assertThat(created).isAfter(options.epoch());
    assertThat(LongStream.generate(orders::next).limit(50_000).toArray())
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(coordinator.describe()).contains("the ids orders have worker");
  }

  @Test
  void idOfATweetHasTheDocumentedParts() {
    Instant epoch = Instant.ofEpochMilli(1288834974657L);

    assertThat(SnowflakeId.parse(1212092628029698048L, epoch))
        .isEqualTo(new SnowflakeId(Instant.ofEpochMilli(1577820376771L), 327, 0));
    assertThat(SnowflakeId.compose(1577820376771L - epoch.toEpochMilli(), 327, 0))
        .isEqualTo(1212092628029698048L);
  }
}
