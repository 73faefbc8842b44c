package io.ashlar.benchmarks.harness.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.benchmarks.harness.report.Results.MeasuredCase;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The committed benchmark results, from which the tables and charts in the documentation are
 * generated.
 *
 * <p>A page asks for a table with a pair of comments, each on a line of its own: {@code <!--
 * results: rpc cache/get-hit -->} and {@code <!-- end of results -->}. {@link PublishedRow}
 * describes the selectors. The table of the repository's README is also drawn as a chart. Not
 * thread-safe.
 */
public final class PublishedResults {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String FILE = "docs/benchmarks/results.json";
  private static final String OVERVIEW = "docs/benchmarks/overview.svg";
  private static final String CURVES = "docs/benchmarks/curves";
  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^(<!-- results: ([^\\n]+) -->)\\n.*?^(<!-- end of results -->)");

  private final Path root;

  /** Oldest first. Each case occurs only in the run that measured it last on a JDK. */
  private final List<Results> runs = new ArrayList<>();

  /** Reads the results of the repository in the given folder, if it has any. */
  public PublishedResults(Path root) throws IOException {
    this.root = root;
    if (Files.exists(root.resolve(FILE))) {
      runs.addAll(List.of(JSON.readValue(root.resolve(FILE).toFile(), Results[].class)));
    }
  }

  /**
   * Adds the {@code results.json} of a run, whose cases replace their earlier results on that JDK,
   * and generates all tables again.
   *
   * @return the pages that have changed
   * @throws IllegalArgumentException if the run is noisy or has a failed case, or a page selects
   *     results that do not exist. Nothing is written then
   */
  public List<Path> publish(Path resultsOfRun) throws IOException {
    ObjectNode tree = (ObjectNode) JSON.readTree(resultsOfRun.toFile());
    tree.putArray("raw"); // The tools' own reports are large, and contain paths of the machine.
    Results run = JSON.treeToValue(tree, Results.class);
    if (run.failed() || !run.noisySuites().isEmpty()) {
      throw new IllegalArgumentException(
          resultsOfRun + " has a failed case or a noisy suite; measure again on a quiet machine");
    }
    runs.replaceAll(earlier -> withoutCasesOf(run, earlier));
    runs.add(run);
    runs.removeIf(any -> any.rows().isEmpty());

    Map<Path, String> pages = outdatedPages();
    Files.writeString(
        root.resolve(FILE), JSON.writerWithDefaultPrettyPrinter().writeValueAsString(runs) + "\n");
    for (Map.Entry<Path, String> page : pages.entrySet()) {
      Files.writeString(page.getKey(), page.getValue());
    }
    return List.copyOf(pages.keySet());
  }

  private static Results withoutCasesOf(Results newer, Results run) {
    List<MeasuredCase> kept =
        PublishedRow.allOf(run)
            .filter(old ->
                PublishedRow.allOf(newer)
                    .noneMatch(
                        any -> any.caseId().equals(old.caseId()) && any.jdk().equals(old.jdk())))
            .map(PublishedRow::measured)
            .distinct()
            .toList();
    return new Results(
        run.schemaVersion(),
        run.effort(),
        run.started(),
        run.seed(),
        run.environment(),
        run.noisySuites(),
        run.rows().stream().filter(row -> kept.stream().anyMatch(old -> old.has(row))).toList(),
        kept,
        run.raw());
  }

  /** Returns the pages and charts that differ from the results, each with its correct text. */
  Map<Path, String> outdatedPages() throws IOException {
    Map<Path, String> outdated = new TreeMap<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return !folder.equals(root) && folder.toFile().getName().matches("target|src|\\..*")
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (file.toString().endsWith(".md")) {
              String text = Files.readString(file);
              String generated = withTables(text);
              if (!generated.equals(text)) {
                outdated.put(file, generated);
              }
            }
            return FileVisitResult.CONTINUE;
          }
        });
    for (Map.Entry<Path, String> chart : charts().entrySet()) {
      if (!chart.getValue().equals(textOf(chart.getKey()))) {
        outdated.put(chart.getKey(), chart.getValue());
      }
    }
    return outdated;
  }

  private Map<Path, String> charts() throws IOException {
    Map<Path, String> charts = new TreeMap<>();
    Matcher block = BLOCK.matcher(textOf(root.resolve("README.md")));
    if (block.find()) {
      charts.put(
          root.resolve(OVERVIEW), OverviewChart.render(PublishedRow.select(runs, block.group(2))));
    }
    String curves = textOf(root.resolve(CURVES + ".csv"));
    if (!curves.isEmpty()) {
      charts.put(root.resolve(CURVES + ".svg"), CostCurves.render(curves));
    }
    return charts;
  }

  private static String textOf(Path file) throws IOException {
    return Files.exists(file) ? Files.readString(file) : "";
  }

  private String withTables(String page) {
    return BLOCK
        .matcher(page)
        .replaceAll(block -> {
          String table = ResultTable.render(PublishedRow.select(runs, block.group(2)));
          return "$1\n\n" + Matcher.quoteReplacement(table) + "\n$3";
        });
  }
}
