package io.ashlar.benchmarks.harness.report;

import io.ashlar.benchmarks.harness.Role;
import io.ashlar.benchmarks.harness.report.Results.MeasuredCase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A published result, with the case and the run that it belongs to.
 *
 * <p>Pages select results by {@code suite/case/metric/peer}, or by a prefix of that. {@code
 * weakest:} before a selector keeps only the comparison in which Ashlar does worst against another
 * library. A/A pairs and comparisons with older versions are never selected.
 */
record PublishedRow(Results run, MeasuredCase measured, Row row) {
  private static final String WEAKEST = "weakest:";

  static Stream<PublishedRow> allOf(Results run) {
    return run.cases().stream()
        .flatMap(measured ->
            run.rows().stream()
                .filter(measured::has)
                .map(row -> new PublishedRow(run, measured, row)));
  }

  /** Returns the results of selectors that are separated by spaces, in their order. */
  static List<PublishedRow> select(List<Results> runs, String selectors) {
    return Stream.of(selectors.split(" +", -1))
        .flatMap(selector -> selectOne(runs, selector).stream())
        .distinct()
        .toList();
  }

  private static List<PublishedRow> selectOne(List<Results> runs, String selector) {
    boolean isWeakest = selector.startsWith(WEAKEST);
    List<PublishedRow> rows =
        runs.stream()
            .flatMap(PublishedRow::allOf)
            .filter(any -> any.matches(selector.replace(WEAKEST, "")))
            .filter(any -> !any.comparesWith(Role.TWIN) && !any.comparesWith(Role.BEFORE))
            .filter(any -> !isWeakest || any.comparesWith(Role.PEER))
            .collect(Collectors.toCollection(ArrayList::new));
    if (rows.isEmpty()) {
      throw new IllegalArgumentException(
          "no published result matches " + selector + "; measure that case, or correct the page");
    }
    if (isWeakest) {
      rows.sort(Comparator.comparingDouble(PublishedRow::ratio));
      return rows.subList(0, 1);
    }
    return rows;
  }

  private boolean matches(String selector) {
    return String.join("/", caseId(), row.metric(), row.peerName() + "/")
        .startsWith(selector + "/");
  }

  boolean comparesWith(Role role) {
    return row.ratio() != null
        && measured.subjects().stream()
            .anyMatch(subject ->
                subject.name().equals(row.peerName())
                    && subject.role().equalsIgnoreCase(role.name()));
  }

  /** Returns the ratio of a row that has one. */
  double ratio() {
    return Objects.requireNonNull(row.ratio());
  }

  String caseId() {
    return row.suite() + "/" + row.caseName();
  }

  /** Returns the feature version of the JDK, such as 17. */
  String jdk() {
    return row.jdk().replaceFirst("\\D.*", "");
  }

  String unit() {
    return measured.metrics().stream()
        .filter(metric -> metric.name().equals(row.metric()))
        .map(Results.MeasuredMetric::unit)
        .collect(Collectors.joining());
  }

  /** Returns the peer's name for readers, its JVM flags and its version; empty without a peer. */
  String peerTitle() {
    return measured.subjects().stream()
        .filter(subject -> subject.name().equals(row.peerName()))
        .map(subject -> subject.title() + " (" + subject.version() + ")")
        .collect(Collectors.joining());
  }
}
