package io.ashlar.benchmarks.runner;

import static java.lang.Double.parseDouble;
import static java.util.Comparator.comparingDouble;
import static java.util.Comparator.comparingInt;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The results in {@code docs/benchmarks}: one data file, and the table and charts made from it. */
final class PublishedResults {
  private static final String HEADER =
      "# case | label | variant | peer | unit | Ashlar | peer's result | lowest ratio"
          + " | highest ratio | noise | origin\n";
  private static final String TABLE_START = "<!-- results -->\n";
  private static final String TABLE_END = "<!-- end of results -->";

  private final Path folder;
  private final Path data;
  private final List<String> caseNames;

  PublishedResults(Path root) throws IOException {
    this.folder = root.resolve("docs/benchmarks");
    this.data = folder.resolve("results.txt");
    this.caseNames =
        BenchmarkCase.readAll(root.resolve("benchmarks/cases.txt")).stream()
            .map(BenchmarkCase::name)
            .toList();
  }

  /** Replaces the rows of one case, and writes the table and the charts again. */
  void replace(String name, List<Comparison> rows) throws IOException {
    List<Comparison> all = new ArrayList<>(read());
    all.removeIf(row -> row.name().equals(name) || !caseNames.contains(row.name()));
    all.addAll(rows);
    all.sort(comparingInt(row -> caseNames.indexOf(row.name())));
    Files.writeString(
        data, all.stream().map(PublishedResults::format).collect(joining("", HEADER, "")));
    for (Map.Entry<Path, String> file : generatedFiles().entrySet()) {
      Files.writeString(file.getKey(), file.getValue());
    }
  }

  /** Returns the content that each generated file should have. */
  Map<Path, String> generatedFiles() throws IOException {
    List<Comparison> rows = read();
    Path page = folder.resolve("README.md");
    String text = Files.readString(page);
    return Map.of(
        page,
        text.substring(0, text.indexOf(TABLE_START) + TABLE_START.length())
            + ResultTable.of(rows)
            + text.substring(text.indexOf(TABLE_END)),
        folder.resolve("overview.svg"),
        Charts.ratios(typicalAndWeakest(rows)),
        folder.resolve("curves.svg"),
        Charts.curves(rows));
  }

  /** Selects the first row of each suite, and its row with the lowest ratio. */
  private static List<Comparison> typicalAndWeakest(List<Comparison> rows) {
    List<Comparison> selected = new ArrayList<>();
    for (String suite : rows.stream().map(Comparison::suite).distinct().toList()) {
      List<Comparison> own =
          rows.stream().filter(row -> row.suite().equals(suite) && row.hasCompetitor()).toList();
      own.stream().findFirst().ifPresent(selected::add);
      own.stream().min(comparingDouble(Comparison::ratio)).ifPresent(selected::add);
    }
    return selected.stream().distinct().toList();
  }

  private List<Comparison> read() throws IOException {
    return BenchmarkCase.readColumns(data).stream().map(PublishedResults::parse).toList();
  }

  private static Comparison parse(String[] cells) {
    return new Comparison(
        cells[0],
        cells[1],
        cells[2],
        cells[3],
        cells[4],
        parseDouble(cells[5]),
        parseDouble(cells[6]),
        parseDouble(cells[7]),
        parseDouble(cells[8]),
        parseDouble(cells[9]),
        cells[10]);
  }

  private static String format(Comparison row) {
    return Stream.<Object>of(
            row.name(),
            row.label(),
            row.variant(),
            row.peer(),
            row.unit(),
            row.ours(),
            row.theirs(),
            row.lowestRatio(),
            row.highestRatio(),
            row.noise(),
            row.origin())
        .map(String::valueOf)
        .collect(joining(" | ", "", "\n"));
  }
}
