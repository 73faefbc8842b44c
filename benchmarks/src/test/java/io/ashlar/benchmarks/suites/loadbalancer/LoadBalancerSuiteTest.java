package io.ashlar.benchmarks.suites.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.jmh.JmhCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LoadBalancerSuiteTest {
  private static final Suite SUITE = LoadBalancerSuite.suite(new Versions(Path.of("nowhere")));

  static Stream<JmhCase> cases() {
    return SUITE.cases().stream().map(JmhCase.class::cast);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void measuresOnlySubjectsThatDoTheWork(JmhCase timed) {
    Conformance conformance = Adapters.create(timed.conformance(), Conformance.class);

    assertThat(timed.contenders())
        .allSatisfy(contender ->
            assertThatCode(() -> conformance.check(contender.adapter()))
                .doesNotThrowAnyException());
  }

  /** Red when a benchmark method is renamed and its case is not. */
  @ParameterizedTest
  @MethodSource("cases")
  void namesAnExistingBenchmark(JmhCase timed) {
    assertThat(Arrays.stream(LoadBalancerBenchmark.class.getMethods()).map(m -> m.getName()))
        .contains(timed.benchmark().substring(timed.benchmark().lastIndexOf('.') + 1));
  }

  /** Chooses always the same. */
  public static final class Stubborn implements Balancing, Placing {
    @Override
    public Supplier<Object> among(int endpoints) {
      return () -> "the first";
    }

    @Override
    public LongToIntFunction on(int nodes) {
      return key -> 0;
    }
  }

  @ParameterizedTest
  @MethodSource("checks")
  void rejectsASubjectThatDoesNotDoTheWork(Conformance conformance) {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> conformance.check(Stubborn.class.getName()));
  }

  static Stream<Conformance> checks() {
    return Stream.of(
        new BalancingConformance.Exact(),
        new BalancingConformance.Fair(),
        new PlacingConformance.Even());
  }
}
