package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.policy.Picker;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.loadbalancer.policy.PolicyFactory;
import io.ashlar.resilience.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BalancingPolicyTest {
  private static final PolicyFactory YOURS = context -> new LeastBusy();

  private static final int SERVERS = 20;
  private static final int CALLS = 200_000;

  private record Call(Lease lease, double start, double end) {}

  @Test
  void keepsCallsAwayFromSlowServers() {
    double yours = p99Millis(YOURS);
    double roundRobin = p99Millis(Policies.roundRobin());

    System.out.printf(Locale.ROOT, "P99: yours %.0f ms, round robin %.0f ms%n", yours, roundRobin);
    assertThat(yours)
        .withFailMessage(
            "Your P99 is %.0f ms; it must be below %.0f ms, a tenth of round robin's.",
            yours, roundRobin / 10)
        .isLessThan(roundRobin / 10);
  }

  @Test
  void choosesTheLeastBusyServer() {
    for (int idlest = 0; idlest < 3; idlest++) {
      int[] calls = {5, 5, 5};
      calls[idlest] = 4;
      try (LoadBalancer balancer = withCallsInFlight(calls)) {
        assertThat(LeastBusy.choose(balancer.snapshot(), index -> false))
            .as("The index of the choice among servers with %s calls", Arrays.toString(calls))
            .isEqualTo(idlest);
      }
    }
  }

  @Test
  void choosesOnlyHealthyServers() {
    try (LoadBalancer balancer = withCallsInFlight(0, 3, 0, 2, 1)) {
      balancer.drain("server-0");
      balancer.drain("server-2");

      assertThat(LeastBusy.choose(balancer.snapshot(), index -> false))
          .as("Servers 0 and 2 are idle, but not healthy. Use and return snapshot.available(i)")
          .isEqualTo(4);
      assertThat(LeastBusy.choose(balancer.snapshot(), index -> index == 4))
          .as("Server 4 is rejected too. The predicate takes snapshot.available(i), and not i")
          .isEqualTo(3);
    }
  }

  @Test
  void neverChoosesARejectedServer() {
    try (LoadBalancer balancer = withCallsInFlight(0, 2, 1)) {
      assertThat(LeastBusy.choose(balancer.snapshot(), index -> index == 0))
          .as("Server 0 is idle but rejected, and server 2 is the least busy of the others")
          .isEqualTo(2);
      assertThat(LeastBusy.choose(balancer.snapshot(), index -> true))
          .as("If all servers are rejected, the result is Picker.NONE")
          .isEqualTo(Picker.NONE);
    }
  }

  /** Returns a balancer whose servers have these numbers of calls in flight. */
  private static LoadBalancer withCallsInFlight(int... calls) {
    List<Endpoint> endpoints = endpoints(calls.length);
    LoadBalancer balancer = LoadBalancer.builder().source(EndpointSource.fixed(endpoints)).build();
    for (int server = 0; server < calls.length; server++) {
      for (int call = 0; call < calls[server]; call++) {
        balancer.leaseEndpoint(endpoints.get(server).id()).orElseThrow();
      }
    }
    return balancer;
  }

  private static List<Endpoint> endpoints(int count) {
    return IntStream.range(0, count).mapToObj(i -> Endpoint.of("server-" + i, "test", i)).toList();
  }

  /**
   * Simulates 20 servers with one call at a time. A call takes 10 ms on average, and ten times as
   * long on two of the servers. Calls arrive at 90% of the total capacity.
   */
  private static double p99Millis(PolicyFactory policy) {
    double[] now = {0};
    SplittableRandom random = new SplittableRandom(1);
    double[] idleFrom = new double[SERVERS];
    double meanGap = 10 / (0.9 * (SERVERS - 2 + 0.2));
    PriorityQueue<Call> running = new PriorityQueue<>(Comparator.comparingDouble(Call::end));
    List<Double> latencies = new ArrayList<>();
    try (LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(endpoints(SERVERS)))
            .policy(policy)
            .ticker(() -> (long) (now[0] * 1e6))
            .build()) {
      for (double arrival = 0; latencies.size() < CALLS; arrival += exponential(random, meanGap)) {
        while (!running.isEmpty() && running.peek().end() <= arrival) {
          Call call = running.remove();
          now[0] = call.end();
          call.lease().close(Outcome.SUCCESS);
        }
        now[0] = arrival;
        Lease lease = balancer.lease();
        int server = lease.endpoint().port();
        double begin = Math.max(arrival, idleFrom[server]);
        idleFrom[server] = begin + exponential(random, server < 2 ? 100 : 10);
        running.add(new Call(lease, arrival, idleFrom[server]));
        latencies.add(idleFrom[server] - arrival);
      }
    }
    latencies.sort(Comparator.naturalOrder());
    return latencies.get(CALLS * 99 / 100);
  }

  private static double exponential(SplittableRandom random, double mean) {
    return -mean * Math.log(1 - random.nextDouble());
  }
}
