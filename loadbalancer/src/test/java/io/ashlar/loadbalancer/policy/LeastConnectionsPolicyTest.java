package io.ashlar.loadbalancer.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.resilience.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeastConnectionsPolicyTest {
  /** Fails without the members' clocks: then a gets everything at 1, and two thirds at 3. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 7, 20})
  void honorsWeightsAtLowConcurrency(int atATime) {
    Calls calls = calls(5, 2).together(atATime, 7_000);

    assertThat(calls.share("a")).isCloseTo(5 / 7.0, within(0.005));
  }

  @Test
  void sendsFewerCallsToASlowerEndpoint() {
    Calls calls = calls(1, 1, 1);
    List<Lease> slow = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      slow.add(calls.balancer.lease()); // ten each, and those of a never end
    }
    slow.stream()
        .filter(lease -> !lease.endpoint().id().equals("a"))
        .forEach(lease -> lease.close(Outcome.SUCCESS));

    calls.together(6, 600);

    assertThat(calls.share("a")).isZero();
    assertThat(calls.share("b")).isCloseTo(0.5, within(0.01));
  }

  @Test
  void comparesOnlyASubsetOfALargeCluster() {
    int[] weights = IntStream.generate(() -> 1).limit(26).toArray();
    Calls calls = calls(weights);

    calls.together(13, 26_000);

    assertThat(calls.share("a")).isCloseTo(1 / 26.0, within(0.002));
    assertThat(calls.balancer.explain(0).reason()).contains("fewest calls");
  }

  private static Calls calls(int... weights) {
    return new Calls(
        "least-connections",
        builder -> builder.source(EndpointSource.fixed(Picks.endpoints(weights))));
  }
}
