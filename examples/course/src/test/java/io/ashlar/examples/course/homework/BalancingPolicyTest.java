package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.loadbalancer.policy.PolicyFactory;
import io.ashlar.resilience.Outcome;
import java.util.ArrayList;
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
    List<Endpoint> endpoints =
        IntStream.range(0, SERVERS).mapToObj(i -> Endpoint.of("server-" + i, "test", i)).toList();
    try (LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(endpoints))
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
