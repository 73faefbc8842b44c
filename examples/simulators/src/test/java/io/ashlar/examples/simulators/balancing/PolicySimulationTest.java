package io.ashlar.examples.simulators.balancing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.loadbalancer.policy.Policies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PolicySimulationTest {
  private static final Duration WARM_UP = Duration.ofSeconds(5);
  private static final Duration LENGTH = Duration.ofSeconds(30);

  private static Scenario scenario(List<ServerModel> servers, double load, int balancers) {
    return new Scenario(servers, load, Arrivals.POISSON, balancers, WARM_UP, LENGTH, 1);
  }

  private static List<ServerModel> servers(int count, Episode... troubleOfTheFirst) {
    List<ServerModel> servers =
        new ArrayList<>(Collections.nCopies(count, server(ServiceTimes.EXPONENTIAL)));
    servers.set(
        0,
        new ServerModel(
            Duration.ofMillis(10), ServiceTimes.EXPONENTIAL, List.of(troubleOfTheFirst)));
    return servers;
  }

  private static ServerModel server(ServiceTimes times) {
    return new ServerModel(Duration.ofMillis(10), times, List.of());
  }

  private static Episode always(double slowdown) {
    return new Episode(Duration.ZERO, Duration.ofHours(1), slowdown);
  }

  private static PolicyRun run(Scenario scenario, int seeds, String policy) {
    return PolicySimulation.run(
        scenario,
        seeds,
        (options, probe) -> options.policy(Policies.named(policy)).withoutBreaker());
  }

  /**
   * One server is the queue M/M/1, whose latency is exponential with the mean {@code 1 / (capacity
   * - rate)}: at half its load 20 ms.
   */
  @Test
  void agreesWithQueueingTheory() {
    PolicyRun run = run(scenario(servers(1), 0.5, 1), 20, "random");

    assertThat(run.latency(0.5).toNanos() / 1e6).isCloseTo(20 * Math.log(2), within(1.0));
    assertThat(run.latency(0.99).toNanos() / 1e6).isCloseTo(20 * Math.log(100), within(8.0));
    assertThat(run.utilization(0)).isCloseTo(0.5, within(0.02));
    assertThat(run.fairness()).isCloseTo(1, within(1e-9));
    assertThat(run.failedShare()).isZero();
  }

  @Test
  void givesTheSameResultForTheSameSeed() {
    Scenario scenario = scenario(servers(5), 0.8, 3);

    PolicyRun first = run(scenario, 2, "random");
    PolicyRun second = run(scenario, 2, "random");

    assertThat(first.latency(0.99)).isEqualTo(second.latency(0.99));
    assertThat(first.utilization(3)).isEqualTo(second.utilization(3));
    assertThat(run(scenario.withSeed(7), 2, "random").utilization(3))
        .isNotEqualTo(first.utilization(3));
  }

  /** Static policies send a slow server as many calls as the others. */
  @Test
  void slowServerDelaysRoundRobinButNotTheOracle() {
    Scenario scenario = scenario(servers(10, always(10)), 0.8, 1);

    PolicyRun blind = run(scenario, 1, "round-robin");
    PolicyRun oracle = PolicySimulation.oracle(scenario, 1);

    assertThat(blind.latency(0.99)).isGreaterThan(Duration.ofSeconds(10));
    assertThat(blind.utilization(0)).isGreaterThan(0.99);
    assertThat(oracle.latency(0.99)).isLessThan(Duration.ofMillis(200));
  }

  @Test
  void countsUnansweredCallsWithTheirAge() {
    PolicyRun run = run(scenario(servers(2, always(1_000)), 0.5, 1), 1, "round-robin");

    // Half of the calls wait at a server that takes ten seconds for each.
    assertThat(run.latency(0.9)).isBetween(Duration.ofSeconds(10), LENGTH);
  }

  @Test
  void serverRejectsCallsAndRecovers() {
    Episode rejecting = new Episode(Duration.ZERO, Duration.ofSeconds(20), 0);

    PolicyRun run = run(scenario(servers(4, rejecting), 0.5, 1), 1, "round-robin");

    // A quarter of the calls for half of the time.
    assertThat(run.failedShare()).isCloseTo(0.125, within(0.01));
    assertThat(run.relativeCalls(0, 0, 35)).isCloseTo(1, within(0.01));
    assertThat(run.utilization(0)).isCloseTo(run.utilization(1) / 2, within(0.05));
  }

  @ParameterizedTest
  @EnumSource
  void servesTheMeanTimeWithEachDistribution(ServiceTimes times) {
    PolicyRun run = run(scenario(List.of(server(times)), 0.5, 1), 10, "random");

    assertThat(run.utilization(0)).isCloseTo(0.5, within(0.03));
  }

  @ParameterizedTest
  @EnumSource
  void allArrivalsHaveTheSameRate(Arrivals arrivals) {
    Scenario scenario = new Scenario(servers(2), 0.5, arrivals, 1, WARM_UP, LENGTH, 1);

    assertThat(run(scenario, 10, "random").utilization(1)).isCloseTo(0.5, within(0.03));
  }

  @Test
  void rejectsWrongValues() {
    Duration time = Duration.ofMillis(1);

    assertThatThrownBy(() -> scenario(List.of(), 1, 1)).hasMessageContaining("servers=0");
    assertThatThrownBy(() -> scenario(servers(1), 0, 1)).hasMessageContaining("load=0.0");
    assertThatThrownBy(() -> scenario(servers(1), 1, 0)).hasMessageContaining("balancers=0");
    assertThatThrownBy(() -> scenario(servers(1, always(0)), 1, 1))
        .hasMessageContaining("no server serves");
    assertThatThrownBy(() -> always(-1)).hasMessageContaining("slowdown=-1.0");
    assertThatThrownBy(() -> new Episode(LENGTH, WARM_UP, 2)).hasMessageContaining("to=PT5S");
    assertThatThrownBy(() -> new ServerModel(Duration.ZERO, ServiceTimes.CONSTANT, List.of()))
        .hasMessageContaining("meanTime=PT0S");
    assertThatThrownBy(() ->
            new Scenario(
                servers(1), 1, Arrivals.STEADY, 1, Duration.ofDays(2), Duration.ofDays(1), 1))
        .hasMessageContaining("warmUp=PT48H");
    assertThatThrownBy(
            () -> new Scenario(servers(1), 1, Arrivals.STEADY, 1, time, Duration.ZERO, 1))
        .hasMessageContaining("length=PT0S");
    assertThatThrownBy(() -> run(scenario(servers(1), 1, 1), 0, "random"))
        .hasMessageContaining("seeds=0");
  }
}
