package io.ashlar.benchmarks.harness.report;

import io.ashlar.benchmarks.harness.report.Results.MeasuredCase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A Markdown table of published results, followed by the conditions of the runs that it quotes.
 *
 * <p>A selector has the form {@code suite/case/metric/peer}, or is a prefix of that. {@code
 * weakest:} before a selector keeps only the comparison in which Ashlar does worst against another
 * library.
 */
final class ResultTable {
  private static final String WEAKEST = "weakest:";

  /** The JVM flags in the title of a peer, which would make its column unreadable. */
  private static final Pattern FLAGS = Pattern.compile(" \\((-[^)]+)\\)");

  private ResultTable() {}

  private record Line(Results run, MeasuredCase measured, Row row) {
    boolean matches(String selector) {
      return String.join("/", row.suite(), row.caseName(), row.metric(), row.peerName() + "/")
          .startsWith(selector + "/");
    }

    boolean comparesWithAnotherLibrary() {
      return row.ratio() != null
          && measured.subjects().stream()
              .anyMatch(subject ->
                  subject.name().equals(row.peerName()) && subject.role().equalsIgnoreCase("peer"));
    }

    String peerTitle() {
      return measured.subjects().stream()
          .filter(subject -> subject.name().equals(row.peerName()))
          .map(subject -> subject.title() + " " + subject.version())
          .collect(Collectors.joining());
    }

    String peerFlags() {
      Matcher flags = FLAGS.matcher(peerTitle());
      return flags.find()
          ? "<p>%s: <code>%s</code></p>".formatted(row.peerName(), flags.group(1))
          : "";
    }

    String render() {
      String unit =
          measured.metrics().stream()
              .filter(metric -> metric.name().equals(row.metric()))
              .map(metric -> " " + metric.unit())
              .collect(Collectors.joining());
      return "| `%s/%s`, %s | %s | %s | %s | %s | %s | %d |\n"
          .formatted(
              row.suite(),
              row.caseName(),
              row.metric(),
              Figures.number(row.ours()) + unit,
              FLAGS.matcher(peerTitle()).replaceAll(""),
              row.peer() == null ? "" : Figures.number(row.peer()) + unit,
              Figures.ratio(row.ratio()),
              Figures.interval(row.low(), row.high()),
              measured.rounds());
    }
  }

  static String render(List<Results> runs, List<String> selectors) {
    List<Line> lines =
        selectors.stream().flatMap(selector -> select(runs, selector).stream()).distinct().toList();
    StringBuilder out = new StringBuilder();
    out.append("| case | Ashlar | compared with | its result | ratio | interval | rounds |\n");
    out.append("|---|--:|---|--:|--:|---|--:|\n");
    lines.forEach(line -> out.append(line.render()));
    out.append("\nA ratio above 1 means that Ashlar is better.");
    out.append(" Intervals have a confidence of 95 % from seven rounds on.");
    lines.stream().map(line -> conditions(line.run())).distinct().forEach(out::append);
    String flags = lines.stream().map(Line::peerFlags).distinct().collect(Collectors.joining());
    if (!flags.isEmpty()) {
      out.append("\n\n<details><summary>JVM flags of the other libraries</summary>");
      out.append(flags).append("</details>");
    }
    return out.append('\n').toString();
  }

  private static List<Line> select(List<Results> runs, String selector) {
    List<Line> lines = new ArrayList<>();
    for (Results run : runs) {
      for (MeasuredCase measured : run.cases()) {
        run.rows().stream()
            .filter(measured::has)
            .forEach(row -> lines.add(new Line(run, measured, row)));
      }
    }
    boolean isWeakest = selector.startsWith(WEAKEST);
    lines.removeIf(line ->
        !line.matches(selector.replace(WEAKEST, ""))
            || (isWeakest && !line.comparesWithAnotherLibrary()));
    if (lines.isEmpty()) {
      throw new IllegalArgumentException(
          "no published result matches " + selector + "; measure that case, or correct the page");
    }
    if (isWeakest) {
      lines.sort(Comparator.comparingDouble(line -> Objects.requireNonNull(line.row().ratio())));
      return lines.subList(0, 1);
    }
    return lines;
  }

  private static String conditions(Results run) {
    Environment environment = run.environment();
    return " Measured on %s with JDK %s and %d cores (%s)%s."
        .formatted(
            run.started().replaceFirst("T.*", ""),
            environment.jdk(),
            environment.cores(),
            environment.processor(),
            OtherWork.signs(run).isPresent()
                ? ", on a machine that showed signs of other work"
                : "");
  }
}
