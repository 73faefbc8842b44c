package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.loadbalancer.policy.Picker;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LoadBalancerTest {
  private final Endpoint a = Endpoint.of("a", "10.0.0.1", 8080);
  private final Endpoint b = Endpoint.of("b", "10.0.0.2", 8080);

  @Test
  void keepsCountsWhenTheListChanges() {
    EndpointFeed feed = new EndpointFeed(List.of(a));
    LoadBalancer balancer = LoadBalancer.builder().source(feed).build();
    Lease lease = balancer.lease();

    feed.publish(List.of(b));
    feed.publish(List.of(b, a.withWeight(3)));

    Member again = balancer.snapshot().member(1);
    assertThat(again).isSameAs(lease.member());
    assertThat(again.inFlight()).isEqualTo(1);
    assertThat(again.endpoint().weight()).isEqualTo(3);
  }

  @Test
  void pickWithAPredicateFollowsThePolicyAndCountsNoCall() {
    Endpoint c = Endpoint.of("c", "10.0.0.3", 8080);
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(a, b, c))
            .policy(Policies.leastConnections())
            .build();
    balancer.leaseEndpoint("b").orElseThrow();

    Member picked = balancer.pick(endpoint -> !endpoint.id().equals("a"));

    assertThat(picked.endpoint()).isEqualTo(c);
    assertThat(picked.inFlight()).isZero();
  }

  /**
   * Fails if the pick ignores circuits. A hanging server would then look idle, because calls beyond
   * its probe get no lease, and it would attract all of them.
   */
  @Test
  void pickWithAPredicateAvoidsAnEndpointWhoseProbeIsRunning() {
    VirtualTime time = new VirtualTime();
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(a, b))
            .policy(Policies.leastConnections())
            .ticker(time)
            .build();
    for (int i = 0; i < 5; i++) {
      balancer.leaseEndpoint("a").orElseThrow().close(Outcome.FAILURE);
    }
    time.advance(Duration.ofMinutes(2));
    for (int i = 0; i < 10; i++) {
      balancer.leaseEndpoint("a");
      balancer.leaseEndpoint("b");
    }
    assertThat(balancer.snapshot().members()).extracting(Member::inFlight).containsExactly(1, 10);

    assertThat(balancer.pick(any -> true).endpoint()).isEqualTo(b);
    assertThat(balancer.pick(a::equals).endpoint()).isEqualTo(a);
  }

  /** Fails if the source's list is kept instead of copied: it then always equals itself. */
  @Test
  void detectsChangesWhenASourceReusesItsList() {
    List<Endpoint> own = new ArrayList<>(List.of(a));
    List<Consumer<? super List<Endpoint>>> listeners = new ArrayList<>();
    EndpointSource source =
        listener -> {
          listeners.add(listener);
          listener.accept(own);
          return () -> {};
        };
    LoadBalancer balancer = LoadBalancer.builder().source(source).build();

    own.add(b);
    listeners.get(0).accept(own);

    assertThat(balancer.snapshot().size()).isEqualTo(2);
  }

  @Test
  void treatsAChangedAddressAsANewServer() {
    EndpointFeed feed = new EndpointFeed(List.of(a));
    LoadBalancer balancer = LoadBalancer.builder().source(feed).build();
    Lease lease = balancer.lease();

    feed.publish(List.of(Endpoint.of("a", "10.0.0.9", 8080)));

    assertThat(balancer.pick().inFlight()).isZero();
    assertThat(lease.endpoint()).as("the one that was called").isEqualTo(a);
  }

  /** A name server that did not respond at first. Fails if addresses are compared by equals. */
  @Test
  void keepsADrainWhenTheHostNameIsResolved() throws UnknownHostException {
    Endpoint unresolved = Endpoint.of("a", "stock.example", 8080);
    EndpointFeed feed = new EndpointFeed(List.of(unresolved, b));
    LoadBalancer balancer = LoadBalancer.builder().source(feed).build();
    Member before = balancer.snapshot().member(0);
    balancer.drain("a");

    InetAddress address = InetAddress.getByAddress("stock.example", new byte[] {10, 0, 0, 7});
    Endpoint resolved = new Endpoint("a", new InetSocketAddress(address, 8080), 1, "", 0, Map.of());
    feed.publish(List.of(resolved, b));

    assertThat(balancer.snapshot().member(0)).isSameAs(before);
    assertThat(balancer.pick().endpoint()).isEqualTo(b);
  }

  /** The operator drained an id, not an address. */
  @Test
  void keepsADrainWhenTheServerIsReplaced() {
    EndpointFeed feed = new EndpointFeed(List.of(a, b));
    LoadBalancer balancer = LoadBalancer.builder().source(feed).build();
    balancer.drain("a");

    feed.publish(List.of(Endpoint.of("a", "10.0.0.9", 8080), b));
    assertThat(balancer.pick().endpoint()).isEqualTo(b);

    balancer.undrain("a");
    assertThat(balancer.snapshot().availableCount()).isEqualTo(2);
  }

  @Test
  void updatesAllListenersEvenIfOneFails() {
    EndpointFeed feed = new EndpointFeed(List.of());
    LoadBalancer balancer = LoadBalancer.builder().source(feed).build();
    List<Integer> sizes = new ArrayList<>();
    balancer.follow(
        listener(members -> {
          if (!members.isEmpty()) {
            throw new IllegalStateException("registry closed");
          }
        }));
    balancer.follow(listener(members -> sizes.add(members.size())));

    feed.publish(List.of(a, b));

    assertThat(sizes).containsExactly(0, 2);
    assertThat(balancer.snapshot().size()).isEqualTo(2);
  }

  private static MemberListener listener(Consumer<List<Member>> action) {
    return new MemberListener() {
      @Override
      public void update(List<Member> members) {
        action.accept(members);
      }

      @Override
      public void close() {}
    };
  }

  @Test
  void topologyVersionChangesOnlyWithPlacementOrWeights() {
    EndpointFeed feed = new EndpointFeed(List.of(a, b));
    LoadBalancer balancer = LoadBalancer.builder().source(feed).build();
    long before = balancer.snapshot().topology();

    feed.publish(List.of(a.withZone("eu-1"), b));
    balancer.drain("a");
    assertThat(balancer.snapshot().topology()).isEqualTo(before);

    feed.publish(List.of(a, b.withWeight(2)));
    assertThat(balancer.snapshot().topology()).isNotEqualTo(before);
  }

  @Test
  void keepsCountsWhenThePolicyChanges() {
    LoadBalancer balancer =
        LoadBalancer.builder().source(EndpointSource.fixed(a)).policy(Policies.random()).build();
    Lease lease = balancer.lease();

    balancer.setPolicy(Policies.roundRobin());

    assertThat(balancer.pick()).isSameAs(lease.member());
    assertThat(balancer.pick().inFlight()).isEqualTo(1);
  }

  @Test
  void drainLastsUntilUndrain() {
    LoadBalancer balancer = LoadBalancer.builder().source(EndpointSource.fixed(a, b)).build();
    Lease lease = balancer.lease(0, endpoint -> endpoint.equals(a));

    balancer.drain("a");
    lease.close(Outcome.SUCCESS);

    assertThat(lease.member().health()).isEqualTo(HealthState.DRAINING);
    assertThat(lease.member().has(HealthReason.DRAINED)).isTrue();
    assertThat(balancer.snapshot().isAvailable(0)).isFalse();

    balancer.undrain("a");
    assertThat(balancer.snapshot().availableCount()).isEqualTo(2);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> balancer.drain("c"))
        .withMessage("there is no endpoint c");
  }

  /** Fails if a call begins without another look: then it comes to a server that may be gone. */
  @Test
  void givesNoCallToAnEndpointDrainedSinceItWasPicked() {
    AtomicReference<LoadBalancer> self = new AtomicReference<>();
    Picker slow =
        new Picker() {
          @Override
          public int pick() {
            self.get().drain("a");
            return 0;
          }

          @Override
          public int pick(long hash, IntPredicate rejected) {
            return rejected.test(0) ? 1 : 0;
          }
        };
    self.set(
        LoadBalancer.builder()
            .source(EndpointSource.fixed(a, b))
            .policy(context -> snapshot -> slow)
            .build());

    Lease lease = self.get().lease();

    assertThat(lease.endpoint()).isEqualTo(b);
    assertThat(self.get().snapshot().member(0).inFlight()).isZero();
  }

  static Iterable<String> policies() {
    return Policies.names();
  }

  @ParameterizedTest
  @MethodSource("policies")
  void picksNoRejectedMemberAndNoneFromAnEmptyList(String policy) {
    EndpointFeed feed = new EndpointFeed(List.of(a, b));
    LoadBalancer balancer =
        LoadBalancer.builder().source(feed).policy(Policies.named(policy)).build();

    for (int i = 0; i < 20; i++) {
      assertThat(balancer.lease(i, endpoint -> !endpoint.equals(a)).endpoint()).isEqualTo(b);
      assertThat(balancer.pick(i).endpoint()).isIn(a, b);
      assertThat(balancer.lease(i).endpoint()).isIn(a, b);
    }
    assertThatThrownBy(() -> balancer.lease(0, endpoint -> false))
        .isInstanceOf(NoEndpointException.class);

    feed.publish(List.of(a.withWeight(0)));
    assertThatThrownBy(balancer::pick).isInstanceOf(NoEndpointException.class);
  }

  /** Fails if the exception is not a rejection: then breakers count it, and retries repeat it. */
  @Test
  void rejectionWithoutEndpointsDoesNotCountAsAServiceFailure() {
    LoadBalancer empty =
        LoadBalancer.builder().name("stock").source(new EndpointFeed(List.of())).build();
    CircuitBreaker breaker = CircuitBreaker.builder().countWindow(1).build();

    assertThatThrownBy(() -> breaker.call(() -> empty.call(endpoint -> 1)))
        .isInstanceOfSatisfying(
            CallRejectedException.class,
            rejection -> assertThat(rejection.name()).isEqualTo("stock"));
    assertThat(empty.callAsync(endpoint -> CompletableFuture.completedFuture(1)))
        .isCompletedExceptionally();

    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }

  @Test
  void closedBalancerRejectsCalls() {
    LoadBalancer balancer =
        LoadBalancer.builder().name("stock").source(EndpointSource.fixed(a)).build();
    Lease lease = balancer.lease();

    balancer.close();
    balancer.close();

    assertThat(lease.close(Outcome.SUCCESS)).isTrue();
    assertThatIllegalStateException()
        .isThrownBy(balancer::lease)
        .withMessage("load balancer stock is closed");
    assertThatIllegalStateException().isThrownBy(() -> balancer.lease(0, any -> true));
  }

  @Test
  void rejectsInvalidOptions() {
    assertThatIllegalStateException()
        .isThrownBy(() -> LoadBalancer.builder().build())
        .withMessageContaining("source");
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            LoadBalancer.builder()
                .source(EndpointSource.fixed(a))
                .policy(Policies.named("best"))
                .build())
        .withMessageContaining("best")
        .withMessageContaining("round-robin");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LoadBalancer.builder().latencyMemory(Duration.ZERO));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LoadBalancer.builder().source(EndpointSource.fixed(a, a)).build())
        .withMessage("two endpoints have the id a");
  }
}
