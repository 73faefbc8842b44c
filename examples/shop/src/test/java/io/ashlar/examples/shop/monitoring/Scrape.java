package io.ashlar.examples.shop.monitoring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The series in a page of metrics, and the queries that would not find theirs. */
final class Scrape {
  private static final Pattern MATCHER = Pattern.compile("(\\w+)(=~|!~|!=|=)\"([^\"]*)\"");
  private static final Set<String> TARGET_LABELS = Set.of("job", "instance");

  private final Map<String, List<Map<String, String>>> series = new HashMap<>();

  Scrape(String page) {
    for (String line : ("up 1\n" + page).lines().filter(each -> !each.startsWith("#")).toList()) {
      Map<String, String> labels = new HashMap<>();
      MATCHER.matcher(line).results().forEach(label -> labels.put(label.group(1), label.group(3)));
      series.computeIfAbsent(line.split("[{ ]", 2)[0], name -> new ArrayList<>()).add(labels);
    }
  }

  /** Adds the series of a recording rule, whose labels are those of its grouping. */
  void record(String name, List<String> labels) {
    Map<String, String> any = new HashMap<>();
    labels.forEach(label -> any.put(label, "any"));
    series.put(name, List.of(any));
  }

  /** Returns the names, labels and label values that a query uses but no series has. */
  List<String> missing(Query query) {
    List<String> missing = new ArrayList<>();
    Set<String> labels = new HashSet<>(TARGET_LABELS);
    for (Query.Selector selector : query.selectors()) {
      List<Map<String, String>> found = series.getOrDefault(selector.name(), List.of());
      List<MatchResult> matchers =
          MATCHER
              .matcher(selector.matchers())
              .results()
              .filter(matcher -> !TARGET_LABELS.contains(matcher.group(1)))
              .toList();
      if (found.isEmpty() || !matchers.stream().allMatch(matcher -> hasEachValue(found, matcher))) {
        missing.add(query.source() + ": " + selector.name() + selector.matchers());
      }
      found.forEach(each -> labels.addAll(each.keySet()));
    }
    if (missing.isEmpty()) {
      query.labels().stream()
          .filter(label -> !labels.contains(label))
          .forEach(label -> missing.add(query.source() + ": the label " + label));
    }
    return missing;
  }

  /** A negated value must exist, too: otherwise the query would count successes as errors. */
  private static boolean hasEachValue(List<Map<String, String>> found, MatchResult matcher) {
    return List.of(matcher.group(3).split("\\|", -1)).stream()
        .allMatch(
            value -> found.stream().anyMatch(labels -> value.equals(labels.get(matcher.group(1)))));
  }
}
