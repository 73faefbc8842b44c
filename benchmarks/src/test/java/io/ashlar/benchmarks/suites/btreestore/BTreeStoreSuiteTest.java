package io.ashlar.benchmarks.suites.btreestore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each case on each subject, with few entries. */
class BTreeStoreSuiteTest {
  private static final String SHARED = "io.ashlar.benchmarks.shared";

  @BeforeAll
  static void shrink() {
    System.setProperty("ashlar.bench.entries", "2000");
    System.setProperty("ashlar.bench.phaseMillis", "1");
  }

  @AfterAll
  static void restore() {
    Stream.of("ashlar.bench.entries", "ashlar.bench.phaseMillis").forEach(System::clearProperty);
  }

  static Stream<CountCase> cases() {
    return BTreeStoreSuite.suite(new Versions(Path.of("nowhere"))).cases().stream()
        .map(CountCase.class::cast);
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("cases")
  void reportsEachMetricForEachSubject(CountCase measured) throws IOException {
    Workload workload = Adapters.create(measured.counting(), Workload.class);
    for (Contender contender : measured.contenders()) {
      if (contender.missing().isEmpty()) {
        workload.check(contender.adapter());
        assertThat(workload.count(contender.adapter()))
            .containsOnlyKeys(measured.metrics().stream().map(Metric::name).toList())
            .allSatisfy((metric, value) -> assertThat(value).isPositive());
      }
    }
  }

  @Test
  void laterForksCopyTheStoreThatTheFirstHasFilled(@TempDir Path shared) throws IOException {
    System.setProperty(SHARED, shared.toString());
    try {
      new Workloads.Reads().count(Sqlite.class.getName());
      new Workloads.Reads().count(Sqlite.class.getName());
    } finally {
      System.clearProperty(SHARED);
    }

    assertThat(shared.toFile().list()).containsExactly(Sqlite.class.getName());
  }

  @Test
  void wrongResultFailsTheMeasurement() {
    assertThatThrownBy(() -> Workload.expect(1, 2)).hasMessage("expected 1, but got 2");
  }
}
