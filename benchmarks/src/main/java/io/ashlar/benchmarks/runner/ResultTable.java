package io.ashlar.benchmarks.runner;

import static java.util.stream.Collectors.joining;

import java.math.BigDecimal;
import java.math.MathContext;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/** Formats results as a Markdown table whose columns are aligned, so that it suits a terminal. */
final class ResultTable {
  private static final List<String> HEADER =
      List.of("case", "Ashlar", "compared with", "its result", "ratio", "single rounds", "noise");

  private ResultTable() {}

  static String of(List<Comparison> results) {
    List<String> origins = results.stream().map(Comparison::origin).distinct().toList();
    List<List<String>> rows = new ArrayList<>(List.of(HEADER));
    Set<String> labels = new HashSet<>();
    for (Comparison result : results) {
      String note = origins.size() > 1 ? " [" + (origins.indexOf(result.origin()) + 1) + "]" : "";
      rows.add(cells(result, note, labels.add(result.name() + " " + result.variant())));
    }
    int[] widths =
        IntStream.range(0, HEADER.size())
            .map(column -> rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0))
            .toArray();
    rows.add(1, IntStream.of(widths).mapToObj("-"::repeat).toList());

    StringBuilder table = new StringBuilder();
    for (List<String> row : rows) {
      table.append(
          IntStream.range(0, widths.length)
              .mapToObj(i -> row.get(i) + " ".repeat(widths[i] - row.get(i).length()))
              .collect(joining(" | ", "| ", " |\n")));
    }
    return table
        + "\nMeasured with "
        + IntStream.range(0, origins.size())
            .mapToObj(i -> (origins.size() > 1 ? "[" + (i + 1) + "] " : "") + origins.get(i))
            .collect(joining("; "))
        + ".\n";
  }

  /** A case has one row for each peer, and only the first of them has Ashlar's own figures. */
  private static List<String> cells(Comparison result, String note, boolean isFirstPeer) {
    String label = result.fullLabel() + note;
    String ours = format(result.ours()) + " " + result.unit();
    String noise = Math.round(100 * result.noise()) + " %" + (result.isNoisy() ? ", noisy" : "");
    if (!result.hasPeer()) {
      return List.of(label, ours, "", "", "", "", noise);
    }
    return List.of(
        isFirstPeer ? label : "",
        isFirstPeer ? ours : "",
        result.peer() + (result.peerVersion().isEmpty() ? "" : ", " + result.peerVersion()),
        format(result.theirs()) + " " + result.unit(),
        formatRatio(result.ratio()) + (result.isInconclusive() ? ", inconclusive" : ""),
        formatRatio(result.lowestRatio()) + " to " + formatRatio(result.highestRatio()),
        isFirstPeer ? noise : "");
  }

  /** Formats a number with at most three significant digits. */
  static String format(double value) {
    return new DecimalFormat("#,##0.######", DecimalFormatSymbols.getInstance(Locale.US))
        .format(Comparison.round(value));
  }

  /** Formats a ratio with two significant digits, because a third would be noise. */
  static String formatRatio(double ratio) {
    BigDecimal rounded = BigDecimal.valueOf(ratio).round(new MathContext(2));
    return rounded.setScale(rounded.scale() + 2 - rounded.precision()).toPlainString();
  }
}
