package io.ashlar.examples.simulators.eviction;

import static java.util.stream.Collectors.joining;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Hit ratios as text: a row for each trace and size, and a column for each policy. */
final class Table {
  private final List<List<String>> rows = new ArrayList<>();

  /** Creates the table of at least one trace. */
  Table(List<HitRatios> results) {
    List<String> header = new ArrayList<>(List.of("trace", "requests", "size"));
    results.get(0).curves().forEach(curve -> header.add(curve.policy().label));
    rows.add(header);
    for (HitRatios result : results) {
      for (int at = 0; at < result.sizes().size(); at++) {
        List<String> row = new ArrayList<>();
        row.addAll(List.of(result.trace(), "" + result.requests(), "" + result.sizes().get(at)));
        for (HitRatios.Curve curve : result.curves()) {
          row.add(String.format(Locale.ROOT, "%.2f", curve.percents().get(at)));
        }
        rows.add(row);
      }
    }
  }

  /** Returns columns padded with spaces. */
  String aligned() {
    return rows.stream().map(row -> line(row, "", "  ", "\n")).collect(joining());
  }

  /** Returns a GitHub-flavoured table. */
  String markdown() {
    List<List<String>> all = new ArrayList<>(rows);
    all.replaceAll(row -> row.stream().map(cell -> cell.replace("|", "\\|")).toList());
    all.add(
        1,
        IntStream.range(0, rows.get(0).size())
            .mapToObj(column -> "-".repeat(width(column) - 1) + (column == 0 ? "-" : ":"))
            .toList());
    return all.stream().map(row -> line(row, "| ", " | ", " |\n")).collect(joining());
  }

  /** Returns CSV as in RFC 4180. */
  String csv() {
    StringWriter text = new StringWriter();
    try (CsvWriter csv = CsvWriter.builder().lineDelimiter(LineDelimiter.LF).build(text)) {
      rows.forEach(row -> csv.writeRecord(row.stream().map(Table::withoutFormula).toList()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private String line(List<String> row, String start, String between, String end) {
    return IntStream.range(0, row.size())
        .mapToObj(at -> String.format((at == 0 ? "%-" : "%") + width(at) + "s", row.get(at)))
        .collect(joining(between, start, end));
  }

  private int width(int column) {
    return rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
  }

  /** A spreadsheet would evaluate a name such as {@code =1+1}. An apostrophe marks it as text. */
  private static String withoutFormula(String cell) {
    return cell.matches("(?s)[=+\\-@\t\r].*") ? "'" + cell : cell;
  }
}
