package io.ashlar.loadbalancer;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.Outcome;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.FileNotFoundException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Error replies, and failures that several members share. */
class OutlierDetectorTest {
  private final VirtualTime time = new VirtualTime();
  private final SplittableRandom random = new SplittableRandom(1);

  static Stream<String> policies() {
    return Policies.names().stream();
  }

  @Test
  void errorRepliesAreCountedApartFromCancellationsAndRejections() {
    LoadBalancer balancer =
        builder(1, 0)
            .breaker(breaker -> breaker.ignoreIf(IllegalArgumentException.class::isInstance))
            .build();
    MeterRegistry registry = new SimpleMeterRegistry();
    new LoadBalancerMetrics(balancer).bindTo(registry);
    FailureKind.Registration rule =
        FailureKind.register(FileNotFoundException.class, e -> FailureKind.APPLICATION_ERROR);
    try (rule) {
      Stream.of(
              new FileNotFoundException(),
              new IllegalArgumentException(),
              new CancellationException(),
              new CallAbandonedException("left", null),
              new CallRejectedException("bulkhead", "full", 0))
          .forEach(failure -> balancer.callAsync(any -> failedFuture(failure)));
    }
    assertThat(balancer.<Integer, RuntimeException>call(any -> 404, status -> status >= 400))
        .isEqualTo(404);
    balancer.lease().closeWithErrorReply(Outcome.NONE, 5);
    balancer.lease().closeWithErrorReply(Outcome.FAILURE);

    assertThat(
            Stream.of("success", "error", "failure", "cancelled")
                .map(outcome ->
                    registry
                        .get("ashlar.loadbalancer.calls")
                        .tag("outcome", outcome)
                        .functionCounter()
                        .count()))
        .containsExactly(0.0, 4.0, 1.0, 3.0);
    assertThat(balancer.pick().breaker().stats().calls())
        .as("the 404 and the failure")
        .isEqualTo(2);
  }

  @Test
  void predicateThatThrowsCostsNeitherTheResultNorTheLease() {
    LoadBalancer balancer = builder(1, 0).build();

    String result =
        balancer.call(
            any -> "tea",
            any -> {
              throw new IllegalStateException("broken");
            });

    assertThat(result).isEqualTo("tea");
    assertThat(balancer.pick().inFlight()).isZero();
  }

  @Test
  void errorReplyIsNoEvidenceOfSpeed() {
    LoadBalancer balancer = builder(1, 0).build();
    balancer.lease().close(Outcome.SUCCESS, 1_000_000);
    time.advance(Duration.ofSeconds(10));

    balancer.lease().closeWithErrorReply(Outcome.SUCCESS, 1);

    assertThat(balancer.pick().latencyNanos()).isBetween(999_000.0, 1_001_000.0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"two-choices", "peak-ewma", "least-connections", "least-response-time", "prequal"})
  void dynamicPolicyAvoidsErrorRepliesUntilTheyEnd(String policy) {
    LoadBalancer balancer = builder(2, 0).policy(Policies.named(policy)).build();

    Stream<Integer> whileBroken =
        Stream.generate(() -> balancer.call(Endpoint::port, port -> port == 0));
    assertThat(whileBroken.limit(1_000).filter(port -> port == 0)).hasSizeLessThan(100);
    assertThat(send(balancer, 1_000, port -> 0)[0]).isGreaterThan(400);
  }

  @ParameterizedTest
  @MethodSource("policies")
  void fourDeadServersOfFiveAreEjectedEvenIfTheFifthFailsSomeCalls(String policy) {
    LoadBalancer balancer = builder(5, 0).policy(Policies.named(policy)).build();
    send(balancer, 1_000, port -> 0.45);
    assertThat(balancer.snapshot().availableCount()).isEqualTo(5);

    assertThat(send(balancer, 5_000, port -> port < 4 ? 1 : 0.45)[4]).isGreaterThan(4_600);
    assertThat(balancer.snapshot().availableCount()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.5, 0.7, 0.9, 1})
  void backupTakesOverFromPrimariesThatFailAlike(double rate) {
    LoadBalancer balancer = builder(3, 1).build();

    assertThat(send(balancer, 5_000, port -> port < 3 ? rate : 0.02)[3]).isGreaterThan(4_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"peak-ewma", "least-connections"})
  void errorRepliesOfTheOthersDoNotLiftTheBoundOfACanary(String policy) {
    EndpointSource servers =
        EndpointSource.fixed(
            Endpoint.of("stable", "host", 0).withWeight(99), Endpoint.of("canary", "host", 1));
    LoadBalancer balancer = builder(0, 0).source(servers).policy(Policies.named(policy)).build();

    Stream<Integer> ports = Stream.generate(() -> balancer.call(Endpoint::port, port -> port == 0));

    assertThat(ports.limit(10_000).filter(port -> port == 1)).hasSizeBetween(100, 250);
  }

  @Test
  void briefOutageOfAllServersDoesNotLeaveTheLastOneAlone() {
    LoadBalancer balancer = builder(5, 0).policy(Policies.roundRobin()).build();
    send(balancer, 500, port -> 0);
    send(balancer, 39, port -> 1);
    assertThat(balancer.snapshot().availableCount()).isEqualTo(1);

    send(balancer, 1, port -> 0);

    assertThat(send(balancer, 100, port -> 0)).containsOnly(20);
  }

  @Test
  void overloadedMemberIsNotEjectedInFavorOfOneThatReturnsOnlyServerErrors() {
    LoadBalancer balancer = builder(2, 0).build();
    send(balancer, 200, port -> 0);
    int served = 0;

    for (int call = 0; call < 10_000; call++) {
      time.advance(Duration.ofMillis(3));
      Lease lease = balancer.lease();
      if (lease.endpoint().port() == 0) {
        lease.closeWithErrorReply(Outcome.NONE);
      } else if (random.nextBoolean()) {
        lease.close(Outcome.FAILURE);
      } else {
        lease.close(Outcome.SUCCESS);
        served++;
      }
    }

    assertThat(served).as("round robin serves 2,500").isGreaterThan(4_000);
  }

  /** Fails if the silent member, which has no errors, gets the other one penalized. */
  @Test
  void silentMemberAttractsNoCallsBeforeTheFirstSuccess() {
    LoadBalancer balancer = builder(2, 0).build();

    for (int call = 0; call < 500; call++) {
      time.advance(Duration.ofMillis(10));
      Lease lease = balancer.lease();
      if (lease.endpoint().port() == 1) {
        lease.closeWithErrorReply(Outcome.SUCCESS);
      }
    }

    assertThat(balancer.snapshot().member(0).inFlight()).isLessThan(50);
  }

  /** No latency is known yet, so every member with outstanding replies counts as stalled. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void sharedFailuresEjectNoMemberWhileTheFirstSlowRepliesAreOutstanding(int members) {
    LoadBalancer balancer = builder(members, 0).policy(Policies.roundRobin()).build();
    // Quick 404s between the failures show that every member is alive.
    for (int call = 0; call < 20 * members; call++) {
      balancer
          .lease()
          .closeWithErrorReply(call / members % 2 == 0 ? Outcome.SUCCESS : Outcome.FAILURE);
    }

    for (int call = 0; call < 2_000; call++) {
      time.advance(Duration.ofMillis(10));
      Lease lease = balancer.lease();
      if (random.nextBoolean()) { // The other calls stay in flight.
        lease.closeWithErrorReply(random.nextBoolean() ? Outcome.SUCCESS : Outcome.FAILURE);
      }

      assertThat(balancer.snapshot().availableCount()).as("call %d", call).isEqualTo(members);
    }
  }

  /** Sends calls that fail with a probability for each port, and returns the calls of each port. */
  private int[] send(LoadBalancer balancer, int count, IntToDoubleFunction failureRate) {
    int[] calls = new int[balancer.snapshot().size()];
    for (int i = 0; i < count; i++) {
      time.advance(Duration.ofMillis(1));
      Lease lease = balancer.lease("user " + i);
      int port = lease.endpoint().port();
      calls[port]++;
      lease.close(
          random.nextDouble() < failureRate.applyAsDouble(port)
              ? Outcome.FAILURE
              : Outcome.SUCCESS);
    }
    return calls;
  }

  private LoadBalancerBuilder builder(int primaries, int backups) {
    List<Endpoint> endpoints =
        IntStream.range(0, primaries + backups)
            .mapToObj(i -> Endpoint.of("host:" + i, "host", i).withPriority(i < primaries ? 0 : 1))
            .toList();
    return LoadBalancer.builder()
        .source(EndpointSource.fixed(endpoints))
        .ticker(time)
        .random(() -> random);
  }
}
