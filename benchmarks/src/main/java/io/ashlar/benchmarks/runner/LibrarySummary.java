package io.ashlar.benchmarks.runner;

import static io.ashlar.benchmarks.runner.ResultTable.format;
import static java.util.Comparator.comparingDouble;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the README says about the speed of one library.
 *
 * @param folder the library's folder
 * @param typical the suite's first result, against the peer that is strongest in it
 * @param weakest the result with the lowest ratio
 * @param peers the titles of all libraries that it is compared with
 */
record LibrarySummary(String folder, Comparison typical, Comparison weakest, List<String> peers) {
  /** The suites that are not named after the folder of their library. */
  private static final Map<String, String> FOLDERS =
      Map.of(
          "proxy", "loadbalancer/proxy",
          "btree", "storage-btree",
          "lsm", "storage-lsm",
          "streams", "extensions/kafka-streams",
          "codec", "support/network/codec",
          "kv", "distributed-kv");

  /** Summarizes each suite that has a competitor, in the order of the results. */
  static List<LibrarySummary> of(List<Comparison> results) {
    return results.stream()
        .filter(Comparison::hasCompetitor)
        .collect(groupingBy(Comparison::suite, LinkedHashMap::new, toList()))
        .values()
        .stream()
        .map(LibrarySummary::ofSuite)
        .toList();
  }

  private static LibrarySummary ofSuite(List<Comparison> rows) {
    Comparison first = rows.get(0);
    return new LibrarySummary(
        FOLDERS.getOrDefault(first.suite(), first.suite()),
        lowest(rows.stream().filter(row -> row.fullLabel().equals(first.fullLabel())).toList()),
        lowest(rows),
        rows.stream().map(Comparison::peer).distinct().toList());
  }

  private static Comparison lowest(List<Comparison> rows) {
    return Collections.min(rows, comparingDouble(Comparison::ratio));
  }

  /** Returns a Markdown table for a page in the repository's root. */
  static String table(List<LibrarySummary> libraries) {
    return libraries.stream()
        .map(LibrarySummary::row)
        .collect(joining("", "| library | typical | weakest | peers |\n|---|--:|--:|---|\n", ""));
  }

  private String row() {
    return "| [%s](%s/README.md#speed) | %s | %s | %s |\n"
        .formatted(
            folder.substring(folder.lastIndexOf('/') + 1),
            folder,
            ratio(typical),
            ratio(weakest),
            String.join(", ", peers));
  }

  private static String ratio(Comparison row) {
    return format(row.ratio())
        + "×"
        + (row.isTie() ? ", a tie" : "")
        + (row.isNoisy() ? ", noisy" : "");
  }
}
