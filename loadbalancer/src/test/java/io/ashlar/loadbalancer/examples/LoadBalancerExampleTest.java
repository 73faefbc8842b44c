package io.ashlar.loadbalancer.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointCall;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.HealthState;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.NoEndpointException;
import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.health.HttpProbe;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The most common uses of the load balancer. The marked regions are shown in the guide. */
class LoadBalancerExampleTest {
  private final Endpoint a = Endpoint.of("a", "10.0.0.1", 8080);
  private final Endpoint b = Endpoint.of("b", "10.0.0.2", 8080);
  private final Endpoint c = Endpoint.of("c", "10.0.0.3", 8080);

  private final Stock stock = endpoint -> endpoint.id().length();

  /** A client of some service. */
  private interface Stock {
    int query(Endpoint endpoint);
  }

  @Test
  void defaultPolicyAvoidsASlowServer() {
    AtomicLong nanos = new AtomicLong(); // replaces System.nanoTime, so that the test need not wait
    LoadBalancer balancer =
        LoadBalancer.builder().source(EndpointSource.fixed(a, b)).ticker(nanos::get).build();
    List<Endpoint> called = new ArrayList<>();

    for (int i = 0; i < 200; i++) {
      balancer.call(endpoint -> {
        nanos.addAndGet(Duration.ofMillis(endpoint.equals(a) ? 100 : 5).toNanos());
        return called.add(endpoint);
      });
    }

    assertThat(called).filteredOn(a::equals).hasSizeLessThan(20); // Round robin would send 100.
  }

  @Test
  void sharesCallsByWeightAndFollowsAServerThatDiesAndReturns() {
    AtomicLong nanos = new AtomicLong();
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(a.withWeight(5), b, c))
            .policy(Policies.smoothWeightedRoundRobin())
            .ticker(nanos::get)
            .build();

    // The cycle starts at a random position, but seven calls always make a whole cycle.
    assertThat(send(balancer, 7, Set.of())).isEqualTo(Map.of("a", 5, "b", 1, "c", 1));

    // Server a dies. After a few failed calls it is ejected.
    send(balancer, 14, Set.of("a"));
    assertThat(send(balancer, 6, Set.of("a"))).isEqualTo(Map.of("b", 3, "c", 3));

    // It returns. After a second it gets calls again, and its circuit closes.
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    send(balancer, 7, Set.of());
    assertThat(send(balancer, 7, Set.of())).isEqualTo(Map.of("a", 5, "b", 1, "c", 1));
  }

  /** Makes calls, and returns how many each endpoint got. */
  private static Map<String, Integer> send(LoadBalancer balancer, int calls, Set<String> dead) {
    Map<String, Integer> counts = new HashMap<>();
    for (int i = 0; i < calls; i++) {
      Lease lease = balancer.lease();
      String id = lease.endpoint().id();
      counts.merge(id, 1, Integer::sum);
      lease.close(dead.contains(id) ? Outcome.FAILURE : Outcome.SUCCESS);
    }
    return counts;
  }

  @Test
  void countsACallFromItsLeaseToItsOutcome() {
    LoadBalancer balancer = LoadBalancer.builder().source(EndpointSource.fixed(a)).build();

    // snippet: lease
    try (Lease lease = balancer.lease()) {
      stock.query(lease.endpoint());
      lease.close(Outcome.SUCCESS); // without it, the call counts as failed
    }
    // end

    assertThat(balancer.pick().inFlight()).isZero();
    assertThat(balancer.pick().totals().succeeded()).isEqualTo(1);
    assertThat(balancer.pick().totals().failed()).isZero();
  }

  @Test
  void roundRobinRotatesThroughTheEndpoints() {
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(a, b, c))
            .policy(Policies.roundRobin())
            .random(() -> () -> 0) // begin with the first
            .build();

    List<String> called = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      called.add(balancer.call(Endpoint::id));
    }

    assertThat(called).containsExactly("a", "b", "c", "a");
  }

  @Test
  void retryGoesToAnotherEndpoint() throws ConnectException {
    LoadBalancer balancer =
        LoadBalancer.builder().source(EndpointSource.fixed(a, b)).policy(Policies.ring()).build();
    Endpoint owner = balancer.pick(balancer.hash("user 42")).endpoint();
    EndpointCall<Endpoint, ConnectException> ownerIsDown =
        endpoint -> {
          if (endpoint.equals(owner)) {
            throw new ConnectException("connection refused");
          }
          return endpoint;
        };

    Endpoint served = Retry.ofDefaults("stock").call(() -> balancer.call("user 42", ownerIsDown));

    assertThat(served).isNotEqualTo(owner);
  }

  @Test
  void followsTheListOfEndpoints() {
    EndpointFeed registry = new EndpointFeed(List.of(a));
    LoadBalancer balancer = LoadBalancer.builder().name("stock").source(registry).build();

    registry.publish(List.of(b));
    assertThat(balancer.pick().endpoint()).isEqualTo(b);

    registry.publish(List.of());
    assertThatThrownBy(balancer::pick)
        .isInstanceOf(NoEndpointException.class)
        .hasMessageContaining("stock");
  }

  @Test
  void canBeReconfiguredDuringACall() {
    LoadBalancer balancer = LoadBalancer.builder().source(EndpointSource.fixed(a, b, c)).build();

    // snippet: change
    balancer.setPolicy(Policies.ring());
    Lease lease = balancer.lease("user 42"); // the same key, the same endpoint

    balancer.drain(lease.endpoint().id()); // no new calls; this one goes on
    // end

    assertThat(lease.member().health()).isEqualTo(HealthState.DRAINING);
    assertThat(lease.member().inFlight()).isEqualTo(1);
    assertThat(balancer.lease("user 42").endpoint()).isNotEqualTo(lease.endpoint());

    // After the drain, the key returns to its owner, however busy that is.
    balancer.undrain(lease.endpoint().id());
    for (int i = 0; i < 20; i++) {
      assertThat(balancer.lease("user 42").endpoint()).isEqualTo(lease.endpoint());
    }
  }

  @Test
  void failedHealthCheckTakesAServerOutOfTheRotation() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/health", exchange -> exchange.sendResponseHeaders(204, -1));
    server.start();
    Endpoint up = Endpoint.of("up", "127.0.0.1", server.getAddress().getPort());
    Endpoint down = Endpoint.of("down", "127.0.0.1", FreePorts.next());

    try (LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(up, down))
            .policy(Policies.roundRobin())
            .checks(ActiveChecks.by(new HttpProbe("/health")))
            .build()) {
      eventually(() -> assertThat(send(balancer, 50, Set.of())).containsOnlyKeys("up"));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void slowStartGivesANewServerItsShareGradually() {
    AtomicLong nanos = new AtomicLong();
    EndpointFeed registry = new EndpointFeed(List.of(a));
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(registry)
            .policy(Policies.smoothWeightedRoundRobin())
            .slowStart(Duration.ofSeconds(40))
            .ticker(nanos::get)
            .build();
    registry.publish(List.of(a, b));

    nanos.addAndGet(Duration.ofSeconds(10).toNanos()); // Server b has a quarter of its weight.
    assertThat(send(balancer, 100, Set.of())).isEqualTo(Map.of("a", 80, "b", 20));

    nanos.addAndGet(Duration.ofSeconds(30).toNanos());
    assertThat(send(balancer, 100, Set.of())).isEqualTo(Map.of("a", 50, "b", 50));
  }
}
