package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.testkit.simulation.Simulation;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An ejection is a preference: a call that no healthy endpoint can take goes to an ejected one. */
class LastResortTest {
  private static final Predicate<Endpoint> NOT_A = endpoint -> !endpoint.id().equals("a");

  private final Simulation simulation = Simulation.of(1);
  private final List<String> called = new ArrayList<>();
  private final Retry retry =
      Retry.builder().backoff(Backoff.none()).scheduler(simulation.executor()).build();
  private final Hedge hedge =
      Hedge.builder(simulation.executor()).after(Duration.ofMillis(1)).build();

  @Test
  void retryReachesARestartedEndpointWhenTheLastHealthyOneStops() throws ConnectException {
    LoadBalancer balancer = balancer(endpoint("a"), endpoint("b"));
    eject(balancer, "b");

    String reply = retry.call(() -> balancer.call(this::refuseAtA));

    assertThat(reply).isEqualTo("b");
    assertThat(called).containsExactly("a", "b");
  }

  @Test
  void drainedEndpointIsNoLastResort() {
    LoadBalancer balancer = balancer(endpoint("a"), endpoint("b"));
    eject(balancer, "b");

    balancer.drain("b");

    assertThatThrownBy(() -> balancer.lease(NOT_A)).isInstanceOf(NoEndpointException.class);
  }

  @Test
  void halfOpenEndpointIsPreferredEvenIfAllItsProbesAreRunning() {
    LoadBalancer balancer = balancer(endpoint("a"), endpoint("b"), endpoint("c").withPriority(1));
    balancer.drain("a");
    balancer.drain("b");
    eject(balancer, "c");
    balancer.undrain("a");
    balancer.undrain("b");
    simulation.runFor(Duration.ofMillis(1_200));
    eject(balancer, "b");

    assertThat(Stream.generate(() -> balancer.lease(NOT_A).endpoint().id()).limit(10))
        .containsOnly("c");
    assertThat(balancer.pick(NOT_A).endpoint().id()).isEqualTo("c");
  }

  /** These calls once all went to the first endpoint of the list. */
  @Test
  void halfOpenEndpointsShareTheCallsThatExceedTheirProbes() {
    LoadBalancer balancer = balancer(endpoint("a"), endpoint("b"));
    eject(balancer, "a");
    eject(balancer, "b");
    simulation.runFor(Duration.ofMillis(1_200));

    List<String> chosen =
        Stream.generate(() -> balancer.lease().endpoint().id()).limit(100).toList();

    assertThat(Collections.frequency(chosen, "a")).isBetween(40, 60);
  }

  @Test
  void ejectedEndpointsShareTheCallsByWeight() {
    LoadBalancer balancer = balancer(endpoint("a"), endpoint("b"), endpoint("c").withWeight(3));
    eject(balancer, "b");
    eject(balancer, "c");

    List<String> chosen =
        Stream.generate(() -> balancer.lease(NOT_A).endpoint().id()).limit(1_000).toList();

    assertThat(Collections.frequency(chosen, "b")).isBetween(200, 300);
    assertThat(Collections.frequency(chosen, "c")).isBetween(700, 800);
  }

  @Test
  void keyAlwaysGoesToTheSameEjectedEndpoint() {
    LoadBalancer balancer = balancer(endpoint("a"), endpoint("b"), endpoint("c"));
    eject(balancer, "b");
    eject(balancer, "c");
    long hash = balancer.hash("user 42");

    assertThat(Stream.generate(() -> balancer.lease(hash, NOT_A).endpoint()).limit(50).distinct())
        .hasSize(1);
  }

  @Test
  void extraAttemptOfAHedgeAvoidsEjectedEndpoints() {
    LoadBalancer balancer = balancer(endpoint("a"), endpoint("b"));
    eject(balancer, "b");

    hedge.callAsync(() -> balancer.callAsync(this::hang));
    simulation.runFor(Duration.ofMillis(10));

    assertThat(called).containsExactly("a", "a");
  }

  @Test
  void firstAttemptOfARetriedHedgeIsAnOrdinaryCall() {
    LoadBalancer balancer = balancer(endpoint("a"), endpoint("b"));
    eject(balancer, "b");

    CompletableFuture<String> reply =
        retry
            .around(hedge)
            .callAsync(
                () -> balancer.callAsync(to -> CompletableFuture.completedFuture(refuseAtA(to))));
    simulation.runFor(Duration.ofMillis(10));

    assertThat(reply).isCompletedWithValue("b");
  }

  @Test
  void hedgeReachesEjectedEndpointsInPanicMode() {
    LoadBalancer balancer = balancer(endpoint("a"), endpoint("b"));
    eject(balancer, "a");
    eject(balancer, "b");

    hedge.callAsync(() -> balancer.callAsync(this::hang));
    simulation.runFor(Duration.ofMillis(10));

    assertThat(called).containsExactlyInAnyOrder("a", "b");
  }

  private String refuseAtA(Endpoint endpoint) throws ConnectException {
    called.add(endpoint.id());
    if (endpoint.id().equals("a")) {
      throw new ConnectException();
    }
    return endpoint.id();
  }

  private CompletableFuture<String> hang(Endpoint endpoint) {
    called.add(endpoint.id());
    return new CompletableFuture<>();
  }

  private static Endpoint endpoint(String id) {
    return Endpoint.of(id, id, 80);
  }

  private LoadBalancer balancer(Endpoint... endpoints) {
    RandomGenerator random = simulation.random("balancer");
    return LoadBalancer.builder()
        .source(EndpointSource.fixed(endpoints))
        .ticker(simulation.ticker())
        .random(() -> random)
        .build();
  }

  private static void eject(LoadBalancer balancer, String id) {
    Lease lease;
    do {
      lease = balancer.leaseEndpoint(id).orElseThrow();
      lease.close(Outcome.FAILURE);
    } while (!lease.member().has(HealthReason.EJECTED));
  }
}
