package io.ashlar.benchmarks.runner;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the README says about the speed of one library.
 *
 * @param folder the library's folder
 * @param headline the suite's first case against its first peer, which is the best-known one
 */
record LibrarySummary(String folder, Comparison headline) {
  /** The suites that are not named after the folder of their library. */
  private static final Map<String, String> FOLDERS =
      Map.ofEntries(
          Map.entry("tiered", "cache/redis"),
          Map.entry("limiter", "resilience/redis"),
          Map.entry("proxy", "loadbalancer/proxy"),
          Map.entry("btree", "storage-btree"),
          Map.entry("lsm", "storage-lsm"),
          Map.entry("streams", "extensions/kafka-streams"),
          Map.entry("codec", "support/network/codec"),
          Map.entry("kv", "distributed-kv"),
          Map.entry("messaging", "extensions/messaging"),
          Map.entry("sharding", "extensions/sharding"),
          Map.entry("coordination", "extensions/coordination"),
          Map.entry("logging", "extensions/logging"));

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
    return new LibrarySummary(FOLDERS.getOrDefault(first.suite(), first.suite()), first);
  }

  /** Returns whether this is one of the nine libraries, which have the top-level folders. */
  boolean isCoreLibrary() {
    return !folder.contains("/");
  }
}
