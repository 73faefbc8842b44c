package io.ashlar.benchmarks.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResultsTest {
  private static final BenchmarkCase HIT =
      new BenchmarkCase("cache/hit", List.of(), "", List.of(), List.of(), "cache hit");
  private static final String CSV_HEADER =
      "\"Benchmark\",\"Score\",\"Unit\",\"Param: keys\",\"Param: library\"";

  private static List<Score> scores(String unit, double... values) {
    return DoubleStream.of(values).mapToObj(value -> new Score("", value, unit)).toList();
  }

  private static Comparison compare(List<Score> ours, List<Score> theirs) {
    return Comparison.of(HIT, ours, ours, "Peer", theirs, "3 rounds");
  }

  @Test
  void printedRatioIsThatOfThePrintedMedians() {
    Comparison row = compare(scores("ns/op", 90, 100.4, 300), scores("ns/op", 900, 249.6, 200));

    assertThat(ResultTable.of(List.of(row)))
        .containsPattern(
            "100 ns/op +\\| Peer +\\| 250 ns/op +\\| 2.5, inconclusive \\| 0.67 to 10 ");
  }

  @Test
  void lowerTimeAndHigherRateAreBothWins() {
    assertThat(compare(scores("ns/op", 10), scores("ns/op", 30)).ratio()).isEqualTo(3);
    assertThat(compare(scores("ops/s", 30), scores("ops/s", 10)).ratio()).isEqualTo(3);
  }

  @Test
  void winInEveryRoundIsConclusive() {
    assertThat(compare(scores("ns/op", 10, 20), scores("ns/op", 11, 21)).isInconclusive())
        .isFalse();
  }

  @Test
  void caseIsNoisyIfAshlarsTwoRunsDifferByMoreThanFifteenPercent() {
    List<Score> ours = scores("ns/op", 100);

    assertThat(Comparison.of(HIT, ours, scores("ns/op", 114), "", ours, "").isNoisy()).isFalse();
    assertThat(Comparison.of(HIT, ours, scores("ns/op", 116), "", ours, "").isNoisy()).isTrue();
    assertThat(Comparison.of(HIT, ours, scores("ns/op", 86), "", ours, "").isNoisy()).isTrue();
  }

  @Test
  void scoresAreNamedAfterTheParametersThatVary() {
    List<String> csv =
        List.of(
            CSV_HEADER,
            "\"a.B.hit\",12.5,\"ns/op\",10,ashlar",
            "\"a.B.hit:misses\",7,\"#\",10,ashlar",
            "\"a.B.hit\",80,\"ns/op\",1000,ashlar");

    assertThat(Score.parse(csv, List.of("score")))
        .containsExactly(new Score("keys=10", 12.5, "ns/op"), new Score("keys=1000", 80, "ns/op"));
  }

  @Test
  void curveHasOnePointForEachSize() {
    List<Comparison> rows =
        Stream.of("nodes=3 p50 (closed loop)", "nodes=9 p50 (closed loop)")
            .map(variant -> List.of(new Score(variant, 120, "us/op")))
            .map(scores -> compare(scores, scores))
            .toList();

    assertThat(Charts.curves(rows)).contains(">nodes<", ">3<", ">9<", ">120<");
  }

  @Test
  void summaryHasTheFirstPeerOfTheFirstCase() {
    List<Comparison> rows =
        List.of(
            row("kv/mixed", "Slow", 400),
            row("kv/mixed", "Fast", 200),
            row("kv/get", "Slow", 50),
            row("kv/get", "TCP echo (physical limit)", 10),
            row("kv/get", "HashMap (baseline)", 1),
            row("capacity/servers", "", 100));

    assertThat(LibrarySummary.of(rows))
        .containsExactly(new LibrarySummary("distributed-kv", rows.get(0)));
  }

  @Test
  void labelsAreInPlainWords() {
    assertThat(Stream.of("keys=1000", "nodes=3 p50 (closed loop)"))
        .map(variant -> List.of(new Score(variant, 1, "ns/op")))
        .map(scores -> compare(scores, scores).fullLabel())
        .containsExactly("cache hit, 1,000 keys", "cache hit, 3 nodes, median (closed loop)");
  }

  /** Returns a result in which Ashlar takes 100 ns. */
  private static Comparison row(String name, String peer, double peerNanos) {
    BenchmarkCase measured = new BenchmarkCase(name, List.of(), "", List.of(), List.of(), name);
    List<Score> ours = scores("ns/op", 100);
    return Comparison.of(measured, ours, ours, peer, scores("ns/op", peerNanos), "");
  }

  @Test
  void oneForkCanReportItsScoreAndSecondaryResults() {
    List<String> csv = List.of("Benchmark,Score,Unit", "proxy,9,ops/s", "proxy:memory,30,MiB");

    assertThat(Score.parse(csv, List.of("score", "memory")))
        .containsExactly(new Score("", 9, "ops/s"), new Score("memory", 30, "MiB"));
  }

  @Test
  void percentilesAreLabeledAsClosedLoop() {
    List<String> csv =
        List.of(
            CSV_HEADER,
            "\"a.B.call\",5,\"us/op\",10,ashlar",
            "\"a.B.call:p0.50\",4,\"us/op\",10,ashlar",
            "\"a.B.call:p0.999\",90,\"us/op\",10,ashlar");

    assertThat(Score.parse(csv, List.of("p0.999")))
        .containsExactly(new Score("p99.9 (closed loop)", 90, "us/op"));
  }
}
