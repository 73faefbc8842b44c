package io.ashlar.examples.simulators.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.policy.Policies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The goals of the policies, in a short simulation: 20 servers, 2 of them slow, load 0.9, 20
 * balancers. {@code ./examples/simulators/start balancing} runs longer.
 */
@Tag("long")
class PolicyGoalsTest {
  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration LENGTH = Duration.ofSeconds(25);

  private static final int SEEDS = 1;

  private static Scenario twoOfTwenty(double slowdown, int untilSecond) {
    Episode trouble = new Episode(Duration.ZERO, Duration.ofSeconds(untilSecond), slowdown);
    List<ServerModel> servers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      servers.add(
          new ServerModel(
              Duration.ofMillis(10),
              ServiceTimes.EXPONENTIAL,
              i < 2 ? List.of(trouble) : List.of()));
    }
    return new Scenario(servers, 0.9, Arrivals.POISSON, 20, WARM_UP, LENGTH, 1);
  }

  private static PolicyRun run(String policy, Scenario scenario) {
    return policy.equals("prequal")
        ? PolicySimulation.run(
            scenario, SEEDS, (options, probe) -> options.policy(Policies.prequal(probe)))
        : PolicySimulation.run(
            scenario, SEEDS, (options, probe) -> options.policy(Policies.named(policy)));
  }

  @Test
  void probesKeepTheTailShortWithManyBalancers() {
    Scenario scenario = twoOfTwenty(10, 3_600);

    double probing = run("prequal", scenario).latency(0.99).toNanos();

    assertThat(probing).isLessThan(0.7 * run("peak-ewma", scenario).latency(0.99).toNanos());
    assertThat(probing)
        .isLessThan(2.5 * PolicySimulation.oracle(scenario, SEEDS).latency(0.99).toNanos());
  }

  /**
   * Fails if the latency of a slow server never fades: it would get no calls after its recovery.
   */
  @ParameterizedTest
  @ValueSource(strings = {"peak-ewma", "least-response-time", "prequal"})
  void recoveredServerGetsItsShareWithinFiveSeconds(String policy) {
    PolicyRun run = run(policy, twoOfTwenty(10, 20));

    assertThat(run.relativeCalls(0, 15, 20)).isLessThan(0.3);
    assertThat(run.relativeCalls(0, 25, 30)).isGreaterThan(0.8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"peak-ewma", "least-connections", "least-response-time", "prequal"})
  void serversThatRejectCallsGetHardlyAny(String policy) {
    PolicyRun run = run(policy, twoOfTwenty(0, 3_600));

    assertThat(run.failedShare()).isLessThan(0.005);
  }
}
