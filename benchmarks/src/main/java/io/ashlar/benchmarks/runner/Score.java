package io.ashlar.benchmarks.runner;

import static java.util.stream.Collectors.joining;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One result of one fork.
 *
 * @param variant what distinguishes it from the fork's other results, such as {@code keys=1000}
 * @param value a time or a size, or a rate if the unit ends in {@code /s}
 */
record Score(String variant, double value, String unit) {
  /** The name that selects a benchmark's primary result. */
  static final String PRIMARY = "score";

  /** Parses JMH's CSV format, and returns the results with these names. */
  static List<Score> parse(List<String> csv, List<String> names) {
    List<List<String>> lines =
        csv.stream().map(line -> List.of(line.replace("\"", "").split(",", -1))).toList();
    List<String> header = lines.get(0);
    List<List<String>> rows = lines.subList(1, lines.size());
    int[] varying =
        IntStream.range(0, header.size())
            .filter(column -> header.get(column).startsWith("Param: "))
            .filter(column -> rows.stream().map(row -> row.get(column)).distinct().count() > 1)
            .toArray();

    List<Score> scores = new ArrayList<>();
    for (List<String> row : rows) {
      String secondary = row.get(0).replaceFirst("^[^:]*:?", "");
      if (names.contains(secondary.isEmpty() ? PRIMARY : secondary)) {
        String parameters =
            IntStream.of(varying)
                .mapToObj(column -> header.get(column).substring(7) + "=" + row.get(column))
                .collect(joining(" "));
        scores.add(
            new Score(
                (parameters + " " + nameOf(secondary)).strip(),
                Double.parseDouble(row.get(header.indexOf("Score"))),
                row.get(header.indexOf("Unit"))));
      }
    }
    return scores;
  }

  /** JMH starts a call only after the previous one has ended, which hides the time in a queue. */
  private static String nameOf(String result) {
    if (!result.matches("p\\d.*")) {
      return result;
    }
    String percent = new BigDecimal(result.substring(1)).movePointRight(2).toPlainString();
    return (percent.equals("100") ? "maximum" : "p" + percent) + " (closed loop)";
  }
}
