package io.ashlar.benchmarks.runner;

import io.ashlar.benchmarks.runner.ReadmeTable.Row;
import java.util.List;

/** Fills in the figures of a library's README, whose author chooses the cases and the peers. */
final class SpeedTable {
  private SpeedTable() {}

  static String fillIn(String page, List<Comparison> results) {
    ReadmeTable table = ReadmeTable.parse(page);
    return table.pageWith(
        table.rows().stream().map(row -> format(row, resultOf(row, results))).toList());
  }

  private static Comparison resultOf(Row row, List<Comparison> results) {
    return results.stream()
        .filter(result -> row.references().equals(List.of(result.reference())))
        .filter(result -> result.peerName().equals(row.peer()))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "There is no result %s with the peer \"%s\". Correct the row \"%s\"."
                    .formatted(row.references(), row.peer(), row.wording())));
  }

  private static String format(Row row, Comparison result) {
    String unit = result.unit().replace("us/op", "µs").replaceFirst("/op$", "");
    String ratio =
        ResultTable.formatRatio(result.ratio())
            + "×"
            + (result.isInconclusive() ? ", inconclusive" : "")
            + (result.isNoisy() ? ", noisy" : "");
    return row.format(
        row.peer(),
        ratio,
        ResultTable.format(result.ours()) + " " + unit,
        ResultTable.format(result.theirs()) + " " + unit);
  }
}
