package io.ashlar.examples.shop.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The PromQL of a panel or a rule in {@code docs/monitoring}.
 *
 * @param legend the template that names its series
 */
record Query(String source, String expression, String legend) {
  static final Path FOLDER = Path.of("../../docs/monitoring");

  /** The names of series have an underscore or a colon, and no function call follows them. */
  private static final Pattern SELECTOR =
      Pattern.compile("(?<![\\w:\\[])((?:up\\b|[a-z]+[_:][\\w:]++)(?!\\s*\\())(\\{[^}]*})?");

  private static final Pattern GROUPING =
      Pattern.compile("\\b(?:by|on|without|ignoring) \\(([^)]*)\\)");
  private static final Pattern LEGEND_LABEL =
      Pattern.compile("\\{\\{ ?(?:\\$labels\\.)?(\\w+) ?}}");

  /** A name, and the matchers in braces or an empty string. */
  record Selector(String name, String matchers) {}

  static List<Path> files(String folder) throws IOException {
    try (Stream<Path> files = Files.list(FOLDER.resolve(folder))) {
      return files.sorted().toList();
    }
  }

  static List<Query> ofPanels() throws IOException {
    List<Query> queries = new ArrayList<>();
    for (Path file : files("dashboards")) {
      for (JsonNode panel : JsonMapper.shared().readTree(file).get("panels")) {
        for (JsonNode target : panel.get("targets")) {
          String expression =
              target.get("expr").asString().replace("$__rate_interval", "1m").replace("$job", ".+");
          queries.add(
              new Query(
                  file.getFileName() + ": " + panel.get("title").asString(),
                  expression,
                  target.get("legendFormat").asString()));
        }
      }
    }
    return queries;
  }

  static List<JsonNode> rules() throws IOException {
    List<JsonNode> rules = new ArrayList<>();
    for (Path file : files("rules")) {
      Map<String, Object> yaml = new Yaml().load(Files.readString(file));
      JsonMapper.shared()
          .valueToTree(yaml)
          .get("groups")
          .forEach(group -> group.get("rules").forEach(rules::add));
    }
    return rules;
  }

  static List<Query> ofRules() throws IOException {
    return rules().stream()
        .map(rule ->
            new Query(
                rule.path("alert").asString(rule.path("record").asString("")),
                rule.get("expr").asString(),
                rule.at("/annotations/summary").asString("")))
        .toList();
  }

  List<Selector> selectors() {
    return SELECTOR
        .matcher(GROUPING.matcher(expression).replaceAll(""))
        .results()
        .map(match -> new Selector(match.group(1), match.group(2) == null ? "" : match.group(2)))
        .distinct()
        .toList();
  }

  /** Returns the labels by which it groups or names its series. */
  List<String> labels() {
    return Stream.<MatchResult>concat(
            GROUPING.matcher(expression).results(), LEGEND_LABEL.matcher(legend).results())
        .flatMap(match -> Stream.of(match.group(1).split(", ")))
        .filter(label -> !label.isEmpty())
        .distinct()
        .toList();
  }
}
