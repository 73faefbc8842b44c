package io.ashlar.capacity.scalability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ashlar.capacity.InputFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScalabilityTest {
  /** SPEC SDM91, as in the R package usl. */
  private static final List<LoadPoint> SPEC =
      List.of(
          new LoadPoint(1, 64.9),
          new LoadPoint(18, 995.9),
          new LoadPoint(36, 1652.4),
          new LoadPoint(72, 1853.2),
          new LoadPoint(108, 1828.9),
          new LoadPoint(144, 1775.0),
          new LoadPoint(216, 1702.2));

  @TempDir private Path folder;

  @Test
  void fitsAsR() {
    ScalabilityAnalysis analysis = ScalabilityAnalysis.of(SPEC);
    ScalabilityFit fit = analysis.best();

    assertThat(fit.law()).isEqualTo(ScalabilityLaw.USL);
    assertThat(fit.alpha()).isCloseTo(2.773e-2, within(5e-6));
    assertThat(fit.beta()).isCloseTo(1.044e-4, within(5e-8));
    assertThat(fit.gamma()).isCloseTo(90.00, within(0.01));
    double peak = fit.peakLoad().orElseThrow();
    assertThat(peak).isCloseTo(96.5, within(0.05));
    assertThat(fit.throughput(peak)).isCloseTo(1884, within(0.5));
    assertThat(fit.limit().orElseThrow()).isCloseTo(3245.6, within(0.5));
    assertThat(fit.knee().orElseThrow()).isCloseTo(1 / 2.773e-2, within(0.05));
    assertThat(analysis.warnings()).isEmpty();
  }

  @Test
  void findsTheCoefficientsOfExactCurves() {
    for (double[] c : new double[][] {{0.05, 0.002, 400}, {0, 0.001, 7}, {0.3, 0, 1e6}}) {
      List<LoadPoint> points = curve(c[0], c[1], c[2], 0, new Random(1));
      ScalabilityFit fit = ScalabilityAnalysis.of(points, ScalabilityLaw.USL).best();

      assertThat(fit.alpha()).isCloseTo(c[0], within(1e-6));
      assertThat(fit.beta()).isCloseTo(c[1], within(1e-8));
      assertThat(fit.gamma()).isCloseTo(c[2], withinPercentage(1e-4));
    }
  }

  @Test
  void choosesTheSimplestLawThatExplainsTheMeasurements() {
    int right = 0;
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      right += best(curve(0, 0, 50, 0.01, random)) == ScalabilityLaw.LINEAR ? 1 : 0;
      right += best(curve(0.1, 0, 50, 0.01, random)) == ScalabilityLaw.AMDAHL ? 1 : 0;
      right += best(curve(0.1, 0.01, 50, 0.01, random)) == ScalabilityLaw.USL ? 1 : 0;
    }

    // A criterion prefers the more general law by chance now and then.
    assertThat(right).isBetween(75, 90);
  }

  /** Red when the bounds are removed: throughput then grows faster than load. */
  @Test
  void keepsCoefficientsAtZeroWhereNoiseWouldMakeThemNegative() {
    // Superlinear: each unit of load adds more than the one before.
    List<LoadPoint> points = new ArrayList<>();
    for (int load = 1; load <= 32; load *= 2) {
      points.add(new LoadPoint(load, 100 * Math.pow(load, 1.1)));
    }

    ScalabilityFit fit = ScalabilityAnalysis.of(points, ScalabilityLaw.USL).best();

    assertThat(fit.alpha()).isZero();
    assertThat(fit.beta()).isZero();
    assertThat(fit.peakLoad()).isEmpty();
    assertThat(fit.limit()).isEmpty();
    assertThat(fit.knee()).isEmpty();
  }

  /** Red when the knee is 1 / alpha whatever beta is. */
  @Test
  void hasNoKneeBeyondThePeak() {
    assertThat(new ScalabilityFit(ScalabilityLaw.USL, 0.001, 0.001, 9, 0, 9).knee()).isEmpty();
    assertThat(new ScalabilityFit(ScalabilityLaw.USL, 0.1, 0.001, 9, 0, 9).knee()).hasValue(10);
  }

  /** Red when the peak is reported without a word about the highest load measured. */
  @Test
  void warnsAgainstExtrapolation() {
    List<LoadPoint> rising = SPEC.subList(0, 3);

    assertThat(ScalabilityAnalysis.of(rising, ScalabilityLaw.USL).warnings())
        .anyMatch(warning -> warning.contains("beyond the highest load measured (36)"))
        .anyMatch(warning -> warning.contains("Only 3 different loads"));
    assertThat(ScalabilityAnalysis.of(rising, ScalabilityLaw.LINEAR).warnings())
        .anyMatch(warning -> warning.contains("No peak was measured"));
  }

  @Test
  @Tag("ci")
  void coversTheTruthWithItsIntervals() {
    int covered = 0;
    for (int seed = 0; seed < 100; seed++) {
      List<LoadPoint> points = curve(0.05, 0.002, 400, 0.03, new Random(seed));
      Interval alpha =
          ScalabilityAnalysis.of(points, ScalabilityLaw.USL).interval(ScalabilityFit::alpha);
      covered += alpha.low() <= 0.05 && 0.05 <= alpha.high() ? 1 : 0;
    }

    assertThat(covered).isBetween(86, 100);
  }

  @Test
  void refusesTooFewLoads() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ScalabilityAnalysis.of(SPEC.subList(0, 2)))
        .withMessageContaining("loads=2");
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            ScalabilityAnalysis.of(
                List.of(new LoadPoint(1, 0), new LoadPoint(2, 0), new LoadPoint(3, 0))));
    assertThatIllegalArgumentException().isThrownBy(() -> new LoadPoint(0, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> new LoadPoint(1, -1));
  }

  @Test
  void readsTablesOfCommonTools() throws IOException {
    assertThat(read("vus,http_reqs/s\n1,10.5\n2,20\n"))
        .containsExactly(new LoadPoint(1, 10.5), new LoadPoint(2, 20));
    assertThat(read("Label;# Threads;Throughput\nTOTAL;50;\"1234,5/sec\"\n"))
        .containsExactly(new LoadPoint(50, 1234.5));
    assertThat(read("# wrk -t2\n\nconnections\tlatency\trequests/sec\n256\t3.1ms\t98,765.4\n"))
        .containsExactly(new LoadPoint(256, 98_765.4));
    assertThat(read("load;throughput\n1;1.064,9\n2;2.000.000\n3;1'234.5\n4;12 345,6\n"))
        .containsExactly(
            new LoadPoint(1, 1_064.9),
            new LoadPoint(2, 2_000_000),
            new LoadPoint(3, 1_234.5),
            new LoadPoint(4, 12_345.6));
    assertThat(read("load\tthroughput\n1\t995,9\n2\t1,995\n"))
        .containsExactly(new LoadPoint(1, 995.9), new LoadPoint(2, 1_995));
    assertThat(LoadTestFile.read(file("a,b\n1,2\n"), Optional.of("b"), Optional.of("a")))
        .containsExactly(new LoadPoint(2, 1));
  }

  @Test
  void namesTheLineOfAWrongValue() throws IOException {
    Path wrong = file("load,throughput\n1,2\n3,many\n");

    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> LoadTestFile.read(wrong))
        .withMessage(wrong + ":3: 'many' is no number")
        .satisfies(e -> assertThat(e.line()).isEqualTo(3));
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> read("load;throughput\n1;1.2,3.4,5\n"))
        .withMessageContaining(":2: '1.2,3.4,5' is no number");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> read("load,throughput\n0,2\n"))
        .withMessageContaining(":2: load=0.0");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> read("load,errors\n1,2\n"))
        .withMessageContaining("for the throughput; name it with --throughput")
        .withMessageContaining("columns: load, errors");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(
            () -> LoadTestFile.read(file("load,x\n"), Optional.of("size"), Optional.empty()))
        .withMessageContaining("there is no column 'size'");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> read("# nothing\n"))
        .withMessageContaining("no heading");
  }

  private static ScalabilityLaw best(List<LoadPoint> points) {
    return ScalabilityAnalysis.of(points).best().law();
  }

  private List<LoadPoint> read(String text) throws IOException {
    return LoadTestFile.read(file(text));
  }

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("test.csv"), text);
  }

  private static List<LoadPoint> curve(
      double alpha, double beta, double gamma, double noise, Random random) {
    List<LoadPoint> points = new ArrayList<>();
    for (int load = 1; load <= 64; load = load < 8 ? load + 1 : load * 5 / 4) {
      double exact = gamma * load / (1 + alpha * (load - 1) + beta * load * (load - 1));
      points.add(new LoadPoint(load, exact * (1 + noise * random.nextGaussian())));
    }
    return points;
  }

  /** With few points AICc prefers a simple law, although the measurements have a peak. */
  @Test
  void warnsIfThroughputFellButTheChosenLawNeverFalls() {
    List<LoadPoint> falling =
        List.of(
            new LoadPoint(10, 1_000),
            new LoadPoint(20, 1_800),
            new LoadPoint(40, 2_000),
            new LoadPoint(80, 1_500));

    assertThat(ScalabilityAnalysis.of(falling, ScalabilityLaw.LINEAR).warnings())
        .anyMatch(warning -> warning.contains("fell after load 40"))
        .noneMatch(warning -> warning.contains("No peak was measured"));
  }
}
