package io.ashlar.benchmarks.runner;

import static java.util.stream.Collectors.joining;

import io.ashlar.benchmarks.runner.ReadmeTable.Row;
import java.util.List;

/** Fills in the figures of a README, whose author chooses the cases and the peers. */
final class SpeedTable {
  private static final String SECTION = "Speed";

  private SpeedTable() {}

  static String fillIn(String page, List<Comparison> results) {
    ReadmeTable table = ReadmeTable.parse(page, SECTION);
    return table.pageWith(table.rows().stream().map(row -> format(row, results)).toList());
  }

  /** A suite's cases are published one after another, so a later one may have no result yet. */
  private static String format(Row row, List<Comparison> results) {
    String name = row.references().getFirst().replaceFirst(":.*", "");
    return results.stream().anyMatch(result -> result.name().equals(name))
        ? format(row, resultOf(row, String.join(",", row.references()), results))
        : row.format(row.peer(), "not published yet", "", "");
  }

  /** Fills in only ratios, for the front page. A row may name several results with its peer. */
  static String fillInRatios(String page, List<Comparison> results) {
    ReadmeTable table = ReadmeTable.parse(page, SECTION);
    return table.pageWith(
        table.rows().stream().map(row -> row.format(row.peer(), ratiosOf(row, results))).toList());
  }

  private static String ratiosOf(Row row, List<Comparison> results) {
    return row.references().stream()
        .map(reference -> ratioOf(resultOf(row, reference, results)))
        .map(ratio -> ratio.replaceFirst(", (.*)", " ($1)"))
        .collect(joining("; "));
  }

  private static Comparison resultOf(Row row, String reference, List<Comparison> results) {
    return results.stream()
        .filter(result -> result.reference().equals(reference))
        .filter(result -> result.peerName().equals(row.peer()))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "There is no result %s with the peer \"%s\". Correct the row \"%s\"."
                    .formatted(row.references(), row.peer(), row.wording())));
  }

  private static String format(Row row, Comparison result) {
    String unit = result.unit().replace("us/op", "µs").replaceFirst("/op$", "");
    return row.format(
        row.peer(),
        ratioOf(result),
        ResultTable.format(result.ours()) + " " + unit,
        ResultTable.format(result.theirs()) + " " + unit);
  }

  private static String ratioOf(Comparison result) {
    return ResultTable.formatRatio(result.ratio())
        + "×"
        + (result.isInconclusive() ? ", inconclusive" : "")
        + (result.isNoisy() ? ", noisy" : "");
  }
}
