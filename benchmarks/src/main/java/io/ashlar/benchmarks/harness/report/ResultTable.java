package io.ashlar.benchmarks.harness.report;

import io.ashlar.benchmarks.harness.Role;
import io.ashlar.testkit.svg.Svg;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Markdown table of published results, followed by the conditions of the runs that it quotes. */
final class ResultTable {
  /** The JVM flags in the title of a peer, which would make its column unreadable. */
  private static final Pattern FLAGS = Pattern.compile(" \\((-[^)]+)\\)");

  private ResultTable() {}

  static String render(List<PublishedRow> rows) {
    StringBuilder out = new StringBuilder();
    out.append(
        "| case | Ashlar | compared with | its result | ratio | interval | rounds | JDK |\n");
    out.append("|---|--:|---|--:|--:|---|--:|--:|\n");
    rows.forEach(row -> out.append(line(row)));
    out.append("\nA ratio above 1 means that Ashlar is better.");
    out.append(" Intervals have a confidence of 95 % from seven rounds on, and 87 % with four.");
    rows.stream().map(ResultTable::machine).distinct().forEach(out::append);
    out.append("\n\n<details><summary>What was measured, and how noisy it was</summary>\n");
    Stream.of(
            rows.stream().map(ResultTable::description),
            rows.stream().map(ResultTable::conditions),
            rows.stream().map(ResultTable::peerFlags))
        .flatMap(Stream::distinct)
        .filter(paragraph -> !paragraph.isEmpty())
        .forEach(paragraph -> out.append("<p>").append(paragraph).append("</p>\n"));
    return out.append("</details>\n").toString();
  }

  private static String line(PublishedRow published) {
    Row row = published.row();
    return "| `%s`, %s | %s | %s | %s | %s | %s | %d | %s |\n"
        .formatted(
            published.caseId(),
            row.metric(),
            Figures.number(row.ours()) + " " + published.unit(),
            FLAGS.matcher(published.peerTitle()).replaceAll(""),
            row.peer() == null ? "" : Figures.number(row.peer()) + " " + published.unit(),
            Figures.ratio(row.ratio()),
            Figures.interval(row.low(), row.high()),
            published.measured().rounds(),
            published.jdk());
  }

  private static String machine(PublishedRow published) {
    Environment environment = published.run().environment();
    return " Measured on %d cores (%s).".formatted(environment.cores(), environment.processor());
  }

  private static String description(PublishedRow published) {
    return "<code>%s</code>: %s."
        .formatted(published.caseId(), Svg.escape(published.measured().title()));
  }

  private static String conditions(PublishedRow published) {
    Results run = published.run();
    String suite = published.row().suite();
    return "A run of <code>%s</code> on %s, at commit %s and with JDK %s%s.%s"
        .formatted(
            suite,
            run.started().replaceFirst("T.*", ""),
            run.environment().commit(),
            run.environment().jdk(),
            OtherWork.signs(run).isPresent()
                ? ", on a machine that showed signs of other work"
                : "",
            PublishedRow.allOf(run)
                .filter(any -> any.row().suite().equals(suite) && any.comparesWith(Role.TWIN))
                .map(twin ->
                    " The same code measured twice had a ratio of "
                        + Figures.ratio(twin.ratio())
                        + ".")
                .collect(Collectors.joining()));
  }

  private static String peerFlags(PublishedRow published) {
    Matcher flags = FLAGS.matcher(published.peerTitle());
    return flags.find()
        ? "The JVM flags of %s: <code>%s</code>"
            .formatted(published.row().peerName(), flags.group(1))
        : "";
  }
}
