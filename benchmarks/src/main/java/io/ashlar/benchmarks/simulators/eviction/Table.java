package io.ashlar.benchmarks.simulators.eviction;

import io.ashlar.benchmarks.simulators.eviction.Played.Curve;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Results as text: one row a trace and size, one column a rule. */
enum Table {
  /** Columns padded with spaces, for the eye. */
  ALIGNED {
    @Override
    String render(List<Played> results) {
      List<List<String>> rows = rows(results);
      List<Integer> widths = new ArrayList<>();
      for (int column = 0; column < rows.get(0).size(); column++) {
        int at = column;
        widths.add(rows.stream().mapToInt(row -> row.get(at).length()).max().orElse(0));
      }
      StringBuilder text = new StringBuilder();
      for (List<String> row : rows) {
        for (int column = 0; column < row.size(); column++) {
          String format =
              column == 0 ? "%-" + widths.get(0) + "s" : "  %" + widths.get(column) + "s";
          text.append(String.format(Locale.ROOT, format, row.get(column)));
        }
        text.append('\n');
      }
      return text.toString();
    }
  },
  /** RFC 4180, for programs. */
  CSV {
    @Override
    String render(List<Played> results) {
      return rows(results).stream()
          .map(row -> row.stream().map(Table::quoted).collect(Collectors.joining(",", "", "\n")))
          .collect(Collectors.joining());
    }
  };

  abstract String render(List<Played> results);

  private static List<List<String>> rows(List<Played> results) {
    List<List<String>> rows = new ArrayList<>();
    List<String> header = new ArrayList<>(List.of("trace", "requests", "size"));
    results.get(0).curves().forEach(curve -> header.add(curve.rule().label()));
    rows.add(header);
    for (Played played : results) {
      for (int at = 0; at < played.sizes().size(); at++) {
        List<String> row =
            new ArrayList<>(
                List.of(
                    played.trace(),
                    Long.toString(played.requests()),
                    Integer.toString(played.sizes().get(at))));
        for (Curve curve : played.curves()) {
          row.add(String.format(Locale.ROOT, "%.2f", curve.percents().get(at)));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  private static String quoted(String cell) {
    return cell.matches("[^\",\n]*") ? cell : '"' + cell.replace("\"", "\"\"") + '"';
  }
}
