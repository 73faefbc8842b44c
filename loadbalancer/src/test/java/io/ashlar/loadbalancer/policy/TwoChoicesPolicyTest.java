package io.ashlar.loadbalancer.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.Member;
import io.ashlar.resilience.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TwoChoicesPolicyTest {
  /**
   * One of two is busy. Fails if the second draw may be the first member again: then a pair is a, a
   * in a quarter of all cases.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void neverComparesAMemberWithItself(int weight) {
    Calls calls = calls("two-choices", 1, weight);
    Lease busy = calls.balancer.lease(0, endpoint -> endpoint.id().equals("a"));

    for (int i = 0; i < 1_000; i++) {
      assertThat(calls.balancer.pick().endpoint().id()).isEqualTo("b");
    }
    assertThat(busy.close(Outcome.SUCCESS)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"two-choices", "peak-ewma", "least-connections", "least-response-time"})
  void prefersNoEndpointWhenAllAreAlike(String policy) {
    Calls calls = calls(policy, 1, 1, 1, 1).oneByOne(8_000, Map.of());

    assertThat(calls.share("a")).isCloseTo(0.25, within(0.03));
    assertThat(calls.share("d")).isCloseTo(0.25, within(0.03));
  }

  @ParameterizedTest
  @CsvSource({"99, 1", "3, 1", "10, 9"})
  void idleMemberGetsTwiceItsShareAndNoMore(int heavy, int light) {
    LoadBalancer balancer = calls("peak-ewma", heavy, light).balancer;
    balancer.leaseEndpoint("a").orElseThrow();
    double twice = 20_000 * 2.0 * light / (heavy + light);

    for (Supplier<Member> pick :
        List.<Supplier<Member>>of(balancer::pick, () -> balancer.pick(any -> true))) {
      long picks =
          Stream.generate(pick).limit(20_000).filter(member -> member.inFlight() == 0).count();
      assertThat((double) picks).isCloseTo(twice, within(5 * Math.sqrt(twice)));
    }
  }

  @Test
  void samplesByWeight() {
    Calls calls = calls("two-choices", 6, 3, 1).oneByOne(20_000, Map.of());

    assertThat(calls.share("a")).isCloseTo(0.6, within(0.01));
    assertThat(calls.share("c")).isCloseTo(0.1, within(0.01));
  }

  @Test
  void sendsLittleToAnEndpointThatIsSlow() {
    Calls calls = calls("peak-ewma", 1, 1, 1, 1);

    calls.oneByOne(4_000, Map.of("a", 50));

    assertThat(calls.share("a")).isBetween(0.0001, 0.05);
  }

  /** A server that was slow for a while, and is well again: no endpoint may starve. */
  @ParameterizedTest
  @ValueSource(strings = {"peak-ewma", "least-response-time"})
  void returnsToAnEndpointThatWasSlow(String policy) {
    Calls calls = calls(policy, 1, 1, 1, 1);
    calls.oneByOne(4_000, Map.of("a", 500, "b", 10, "c", 10, "d", 10));

    calls.oneByOne(1_000, Map.of("a", 10, "b", 10, "c", 10, "d", 10)); // ten seconds
    calls.forget().oneByOne(4_000, Map.of("a", 10, "b", 10, "c", 10, "d", 10));

    assertThat(calls.share("a")).isBetween(0.2, 0.3);
  }

  /**
   * An endpoint that fails immediately never has a call in flight. Fails if costs ignore the error
   * penalty: then it gets as many calls as the others, or all of them.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {"two-choices", "peak-ewma", "least-connections", "least-response-time", "prequal"})
  void doesNotMistakeFastFailuresForLowLoad(String policy) {
    Calls calls = calls(policy, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
    int failed = 0;

    Deque<Lease> open = new ArrayDeque<>();
    for (int i = 0; i < 10_000; i++) {
      Lease lease = calls.balancer.lease();
      if (lease.endpoint().id().equals("a")) {
        lease.close(Outcome.FAILURE);
        failed++;
      } else {
        open.add(lease);
      }
      calls.time.advance(Duration.ofMillis(1));
      if (open.size() > 10) {
        open.remove().close(Outcome.SUCCESS); // ten at a time, 10 ms each
      }
    }

    assertThat(failed).isLessThan(100);
  }

  private static Calls calls(String policy, int... weights) {
    return new Calls(
        policy, builder -> builder.source(EndpointSource.fixed(Picks.endpoints(weights))));
  }
}
