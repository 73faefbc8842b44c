package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.loadbalancer.policy.LoadProbe;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Health is evaluated for all endpoints, while priorities confine the calls to some of them. */
class FailoverTest {
  /**
   * Up to eight calls eject a dead endpoint. In 100 seconds, it then gets a probe after each of at
   * most 27 ejections, which begin at 0.8 seconds and grow by a tenth.
   */
  private static final int MAX_FAILURES_PER_ENDPOINT = 8 + 27;

  private final AtomicLong nanos = new AtomicLong();

  /**
   * Returns a builder with the endpoints a0, a1 and so on, and b0, b1 and so on at some priority.
   */
  private LoadBalancerBuilder builder(int first, int second, int secondPriority) {
    List<Endpoint> endpoints = new ArrayList<>();
    IntStream.range(0, first)
        .forEach(i -> endpoints.add(Endpoint.of("a" + i, "127.0.0.1", 1000 + i)));
    IntStream.range(0, second)
        .forEach(i ->
            endpoints.add(
                Endpoint.of("b" + i, "127.0.0.1", 2000 + i).withPriority(secondPriority)));
    return LoadBalancer.builder()
        .source(EndpointSource.fixed(endpoints))
        .policy(Policies.roundRobin())
        .ticker(nanos::get);
  }

  /** Makes 2,000 calls in 100 seconds, and returns how many went to the dead endpoints. */
  private int failures(LoadBalancer balancer, String deadIds) {
    int failures = 0;
    for (int i = 0; i < 2_000; i++) {
      nanos.addAndGet(50_000_000);
      Lease lease = balancer.lease();
      boolean fails = lease.endpoint().id().matches(deadIds);
      lease.close(fails ? Outcome.FAILURE : Outcome.SUCCESS);
      failures += fails ? 1 : 0;
    }
    return failures;
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.", "a.|b0", "a0|b."})
  void callsFindTheHealthyEndpointsOfEitherPriority(String deadIds) {
    try (LoadBalancer balancer = builder(3, 3, 1).build()) {
      assertThat(failures(balancer, deadIds)).isLessThanOrEqualTo(4 * MAX_FAILURES_PER_ENDPOINT);
    }
  }

  @Test
  void drainedEndpointThatWasEjectedDoesNotBlockOtherEjections() {
    try (LoadBalancer balancer = builder(5, 0, 0).build()) {
      failures(balancer, "a0");
      balancer.drain("a0");
      failures(balancer, "none");
      failures(balancer, "none");

      assertThat(failures(balancer, "a1")).isLessThanOrEqualTo(MAX_FAILURES_PER_ENDPOINT);
    }
  }

  @Test
  void retryCanReachAnIdleBackup() {
    try (LoadBalancer balancer = builder(1, 1, 1).build();
        Lease lease = balancer.lease(endpoint -> !endpoint.id().equals("a0"))) {
      assertThat(lease.endpoint().id()).isEqualTo("b0");
    }
  }

  @Test
  void predicatesOfTheBreakerDecideWhatFails() {
    try (LoadBalancer balancer =
        builder(1, 0, 0)
            .breaker(breaker ->
                breaker.failureIf(IOException.class::isInstance).failureIfResult("503"::equals))
            .build()) {
      Member member = balancer.snapshot().member(0);
      assertThatThrownBy(() -> balancer.call(endpoint -> Integer.parseInt("invalid")))
          .isInstanceOf(NumberFormatException.class);
      assertThat(
              balancer.callAsync(
                  endpoint -> CompletableFuture.failedFuture(new IllegalArgumentException())))
          .isCompletedExceptionally();
      assertThat(member.totals().failed()).isZero();

      balancer.call(endpoint -> "503");
      balancer.callAsync(endpoint -> CompletableFuture.completedFuture("503")).join();
      assertThat(member.totals().failed()).isEqualTo(2);
    }
  }

  @Test
  void timeLimitAroundAnAsynchronousCallCountsAgainstAHungEndpoint() {
    try (LoadBalancer balancer = builder(1, 0, 0).build()) {
      CompletableFuture<String> hung = new CompletableFuture<>();
      Member member = balancer.snapshot().member(0);
      assertThatThrownBy(
              TimeLimiter.builder(Duration.ofMillis(1))
                      .ticker(nanos::get)
                      .build()
                      .callAsync(() -> balancer.callAsync(endpoint -> hung))
                  ::join)
          .hasCauseInstanceOf(TimeLimitExceededException.class);
      assertThat(member.totals().failed()).isOne();
      assertThat(member.inFlight()).isOne();

      hung.complete("late");
      assertThat(member.totals().failed()).isOne();
      assertThat(member.inFlight()).isZero();
    }
  }

  @Test
  void loadProbeThatThrowsFailsNoCall() {
    LoadProbe broken =
        (endpoint, callback) -> {
          throw new IllegalStateException("expected");
        };
    try (LoadBalancer balancer = builder(3, 0, 0).policy(Policies.prequal(broken)).build()) {
      assertThat(failures(balancer, "none")).isZero();
    }
  }
}
