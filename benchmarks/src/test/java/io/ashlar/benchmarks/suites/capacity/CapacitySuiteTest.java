package io.ashlar.benchmarks.suites.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Plan;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.jmh.Versions;
import io.ashlar.capacity.scalability.LoadPoint;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class CapacitySuiteTest {
  private final Suite suite = CapacitySuite.suite(new Versions(Path.of("nowhere")));

  @Test
  void measuresEachCaseWithAGoal() {
    assertThat(suite.cases())
        .extracting(Case::name)
        .containsExactly("usl-fit", "queueing", "outputs", "start");
    assertThat(Plan.quick(List.of(suite)).cases()).isEmpty();
  }

  /** Red when a formula differs from Octave's by a billionth. */
  @Test
  void countsErrorsInBillionths() {
    assertThat(new QueueingError().count("").get(QueueingError.ERROR)).isBetween(0.0, 1.0);
  }

  @Test
  void checksItsWorks() {
    assertThatCode(() -> new CapacityConformance().check("")).doesNotThrowAnyException();
    assertThat(new CapacityBenchmark().fit(new CapacityBenchmark.Measured())).isBetween(25.0, 40.0);
    assertThat(new CommandStart().count("").get(CommandStart.TIME)).isPositive();
    assertThat(new CommandOutputs().count("").get(CommandStart.TIME)).isPositive();
  }

  /** Red when a command that fails, or another curve, is timed as if it were the right one. */
  @Test
  void rejectsToTimeTheWrongWork() {
    List<LoadPoint> line =
        CapacityWork.loadTest().stream()
            .map(point -> new LoadPoint(point.load(), 900 * point.load()))
            .toList();

    assertThatThrownBy(() -> CapacityWork.fit(line)).hasMessageContaining("must be USL");
    assertThatThrownBy(() -> CommandRuns.median(List.of("--nosuch")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageStartingWith("[--nosuch] ended with ");
  }
}
