package io.ashlar.benchmarks.runner;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.summarizingDouble;

import io.ashlar.benchmarks.runner.ReadmeTable.Row;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes the results page's table of the cases in which a competitor has won every round.
 *
 * <p>The author words the rows, and may combine several results in one. A loss that no row names
 * gets a new row, and a row that names no loss any more is removed.
 */
final class LossTable {
  static final String SECTION = "Cases that we lose";

  private LossTable() {}

  static String fillIn(String page, List<Comparison> results) {
    ReadmeTable table = ReadmeTable.parse(page, SECTION);
    List<Comparison> losses = results.stream().filter(Comparison::isConclusiveLoss).toList();
    List<Row> rows = new ArrayList<>(table.rows());
    for (Comparison loss : losses) {
      if (rows.stream().noneMatch(row -> names(row, loss))) {
        rows.add(new Row(loss.fullLabel(), "", List.of(loss.reference())));
      }
    }
    List<String> lines = new ArrayList<>();
    for (Row row : rows) {
      List<Comparison> ofRow = losses.stream().filter(loss -> names(row, loss)).toList();
      if (!ofRow.isEmpty()) {
        lines.add(format(row, ofRow));
      }
    }
    return table.pageWith(lines);
  }

  /** A reference that ends in {@code :*} names all variants of its case. */
  private static boolean names(Row row, Comparison loss) {
    return row.references().contains(loss.reference())
        || row.references().contains(loss.name() + ":*");
  }

  private static String format(Row row, List<Comparison> losses) {
    Map<String, DoubleSummaryStatistics> factorsByPeer =
        losses.stream()
            .collect(
                groupingBy(
                    Comparison::peer,
                    LinkedHashMap::new,
                    summarizingDouble(loss -> 1 / loss.ratio())));
    return row.format(
        String.join(", ", factorsByPeer.keySet()),
        factorsByPeer.values().stream().map(LossTable::range).collect(joining(", ")));
  }

  private static String range(DoubleSummaryStatistics factors) {
    String lowest = ResultTable.formatRatio(factors.getMin());
    String highest = ResultTable.formatRatio(factors.getMax());
    return lowest.equals(highest) ? lowest : lowest + " to " + highest;
  }
}
