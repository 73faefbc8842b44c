package io.ashlar.loadbalancer.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.LoadBalancerMetrics;
import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.health.HealthProbe;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.steady.SteadyState;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;

/**
 * Servers keep being replaced under calls, one never responds, and a third of the callers give up.
 */
@Tag("long")
@Tag("generated")
class SteadyStateTest {
  private static final int SERVERS_PER_ROUND = Tier.select(50, 50, 2_000);
  private static final int LIVE_SERVERS = 8;
  private static final Endpoint FROZEN = Endpoint.of("frozen", "frozen.invalid", 80);

  private final Simulation simulation = Simulation.of(1);
  private final Deque<Endpoint> servers = new ArrayDeque<>(List.of(FROZEN));
  private final EndpointFeed feed = new EndpointFeed(List.of(FROZEN));

  @Seeds(1)
  void nothingGrows(SeededRandom random) throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    HealthProbe probe = (server, timeout) -> respond(server);
    try (LoadBalancer plain = builder("plain").build();
        LoadBalancer checked =
            builder("checked")
                .checks(ActiveChecks.by(probe))
                .policy(Policies.boundedRing())
                .build()) {
      List<LoadBalancer> balancers = List.of(plain, checked);
      balancers.forEach(balancer -> new LoadBalancerMetrics(balancer).bindTo(registry));

      SteadyState.ofProcess(256 << 10)
          .gauge("meters", () -> registry.getMeters().size(), 0)
          .verify(round -> {
            for (int i = 0; i < SERVERS_PER_ROUND; i++) {
              replaceOldestServer("server-" + round + "-" + i, random);
              simulation.runFor(Duration.ofSeconds(2));
              balancers.forEach(balancer -> call(balancer, random));
              try (LoadBalancer shortLived = builder("client-" + i).build()) {
                call(shortLived, random);
              }
            }
          });

      balancers.forEach(balancer ->
          assertThat(balancer.snapshot().members()).allMatch(member -> member.inFlight() == 0));
    }
  }

  private LoadBalancerBuilder builder(String name) {
    return LoadBalancer.builder()
        .name(name)
        .source(feed)
        .ticker(simulation.ticker())
        .scheduler(simulation.executor());
  }

  private void replaceOldestServer(String id, SeededRandom random) {
    servers.remove(FROZEN);
    if (servers.size() == LIVE_SERVERS) {
      servers.remove();
    }
    servers.add(Endpoint.of(id, id + ".invalid", 80).withWeight(random.nextInt(1, 4)));
    servers.add(FROZEN);
    feed.publish(List.copyOf(servers));
  }

  private static void call(LoadBalancer balancer, SeededRandom random) {
    for (int i = 0; i < 30; i++) {
      boolean givesUp = random.nextInt(3) == 0;
      CompletableFuture<Boolean> response = new CompletableFuture<>();
      AtomicReference<Endpoint> chosen = new AtomicReference<>();
      CompletableFuture<Boolean> result =
          balancer.callAsync(server -> {
            chosen.set(server);
            return response;
          });
      if (givesUp) {
        result.cancel(true);
      }
      if (chosen.get().equals(FROZEN)) {
        response.completeExceptionally(new TimeoutException());
      } else {
        response.complete(true);
      }
    }
  }

  private static CompletableFuture<Boolean> respond(Endpoint server) {
    return server.equals(FROZEN)
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture(true);
  }
}
