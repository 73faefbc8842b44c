package io.ashlar.examples.shop.monitoring;

import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.strings;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheMetrics;
import io.ashlar.coordination.CoordinationMetrics;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.examples.shop.observe.Http;
import io.ashlar.examples.shop.observe.LogIndex;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.KvMetrics;
import io.ashlar.kv.KvNode;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerMetrics;
import io.ashlar.loadbalancer.proxy.ProxyConfig;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftMetrics;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.metrics.ResilienceMetrics;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcMetrics;
import io.ashlar.rpc.RpcServer;
import io.ashlar.sharding.ShardedDatabase;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.ashlar.sharding.replica.ReplicatedDatabase;
import io.ashlar.storage.btree.BTreeMetrics;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.lsm.LsmMetrics;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.FreePorts;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The modules that a shop in one process does not use, each with its meters and a little work. */
final class ModuleWorkload implements AutoCloseable {
  private static final Duration PATIENT = Duration.ofMinutes(1);

  public interface Echo {
    String echo(String text);
  }

  private final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final List<Runnable> work = new ArrayList<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  ModuleWorkload(Path data) throws IOException, SQLException {
    addCaches();
    addCalls();
    addCluster(data);
    addStores(data);
    addDatabases();
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            work.forEach(Runnable::run);
            byte[] body = meters.scrape().getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
  }

  private <T extends AutoCloseable> T own(T resource) {
    resources.push(resource);
    return resource;
  }

  private void addCaches() {
    Cache<Long, String> local =
        Cache.builder().name("local").maximumSize(10).build(Object::toString);
    new CacheMetrics(local).bindTo(meters);
    work.add(() -> local.get(System.nanoTime() % 20));
  }

  private void addCalls() {
    RpcServer echo = own(RpcServer.builder().service(Echo.class, text -> text).build());
    RpcClient client =
        own(RpcClient.builder().timeout(PATIENT).address("localhost", echo.port()).build());
    LoadBalancer balancer =
        own(
            LoadBalancer.builder()
                .source(EndpointSource.fixed(Endpoint.of("a", "localhost", 1)))
                .build());
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("echo");
    Retry retry = Retry.ofDefaults("echo");
    RateLimiter rate = RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 1)).build();
    TimeLimiter limiter = TimeLimiter.of(PATIENT);
    new RpcMetrics(echo).bindTo(meters);
    new RpcMetrics(client).bindTo(meters);
    new LoadBalancerMetrics(balancer).bindTo(meters);
    new ResilienceMetrics()
        .breaker(breaker)
        .retry(retry)
        .timeLimiter(limiter)
        .rateLimiter(rate)
        .bindTo(meters);
    Echo remote = client.service(Echo.class);
    work.add(() ->
        retry
            .around(breaker)
            .around(limiter)
            .run(() -> balancer.call(endpoint -> remote.echo("a"))));
  }

  private void addCluster(Path data) {
    Cluster group =
        Cluster.of("a", "a=localhost:" + FreePorts.next())
            .withBootstrap()
            .withDirectory(data.resolve("raft"));
    RaftNode raft = own(RaftNode.builder(group).stateMachine(new MapStateMachine()).build());
    Coordinator coordinator = own(RaftCoordinator.of(ReplicatedMap.of(raft.client())));
    KvNode kv =
        own(
            KvNode.builder(Cluster.of("a", "a=localhost:" + FreePorts.next()))
                .timeout(PATIENT)
                .build());
    new RaftMetrics(raft).bindTo(meters);
    new CoordinationMetrics(coordinator).bindTo(meters);
    new KvMetrics(kv).bindTo(meters);
    work.add(() ->
        kv.bucket("a", String.class, String.class, BucketOptions.ofDefaults().withReplicas(1))
            .put("a", "b"));
  }

  private void addStores(Path data) {
    LsmStore lsm = own(LsmStore.open(data.resolve("lsm")));
    BTreeStore btree = own(BTreeStore.open(data.resolve("btree")));
    new LsmMetrics(lsm).bindTo(meters);
    new BTreeMetrics(btree).bindTo(meters);
    work.add(() -> lsm.put(new byte[1], new byte[1]));
    work.add(() -> btree.tree("a", strings(), longs()).put("a", 1L));
  }

  private void addDatabases() throws SQLException {
    DataSource database = new DriverManagerDataSource(PostgresServer.shared().createDatabase());
    ShardingMetrics.of(
            own(ShardedDatabase.builder().shard("s0", database).table("a", "id").build()))
        .bindTo(meters);
    ShardingMetrics.of(own(ReplicatedDatabase.builder().node("a", database).build()))
        .bindTo(meters);
  }

  /** Returns the URL of the metrics. Each scrape does some work first. */
  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/metrics");
  }

  /** Returns all series, and those of the two processes that only the launcher starts. */
  String scrapeWithProxyAndShipper() throws IOException {
    new LogIndex(URI.create("http://127.0.0.1:" + FreePorts.next()), meters);
    String yaml =
        "listen: 127.0.0.1:0\nadmin: none\nmetrics: 127.0.0.1:0\nwarmUp: 0s\nthreads: 1\nclusters: {orders: {endpoints: [127.0.0.1:1]}}\nroutes: [{cluster: orders}]";
    try (ReverseProxy proxy = ReverseProxy.start(ProxyConfig.parse("test", yaml))) {
      return Http.text(url())
          + Http.text(
              URI.create(
                  "http://127.0.0.1:"
                      + proxy.metricsAddress().orElseThrow().getPort()
                      + "/metrics"));
    }
  }

  @Override
  public void close() {
    server.stop(0);
    for (AutoCloseable resource : resources) {
      try {
        resource.close();
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }
  }
}
