package io.ashlar.benchmarks.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All balancers must do the same work, or their times cannot be compared. */
class MeasuredBalancerTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "spring"})
  void roundRobinTakesEachEndpointInTurn(String library) {
    MeasuredBalancer balancer = MeasuredBalancer.roundRobin(library, 10);

    List<Object> cycle = Stream.generate(balancer::choose).limit(10).toList();

    assertThat(cycle).doesNotHaveDuplicates();
    assertThat(Stream.generate(balancer::choose).limit(10)).containsExactlyElementsOf(cycle);
  }

  /** The slowest endpoints may lose every comparison, so not all of them need to appear. */
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "finagle"})
  void peakEwmaSpreadsTheCalls(String library) {
    MeasuredBalancer balancer = MeasuredBalancer.peakEwma(library, 100);

    assertThat(Stream.generate(balancer::choose).limit(10_000).distinct().count())
        .isBetween(50L, 100L);
  }

  @ParameterizedTest
  @CsvSource({"ashlar-spring, false", "ashlar-spring, true", "spring, false", "spring, true"})
  void weightedChoicesReachAllEndpoints(String library, boolean isCached) {
    MeasuredBalancer balancer = MeasuredBalancer.weighted(library, 5, isCached);

    assertThat(Stream.generate(balancer::choose).limit(2_000).distinct()).hasSize(5);
  }
}
