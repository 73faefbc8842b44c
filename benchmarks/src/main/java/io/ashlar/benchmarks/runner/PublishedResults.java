package io.ashlar.benchmarks.runner;

import static java.lang.Double.parseDouble;
import static java.util.Comparator.comparingInt;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The data file in {@code docs/benchmarks}, and what is made from it: the results page, its charts,
 * and the speed tables of the front page and of each library's README.
 */
final class PublishedResults {
  private static final String HEADER =
      "# case | label | variant | peer | unit | Ashlar | peer's result | lowest ratio"
          + " | highest ratio | noise | origin | peer's version\n";
  private static final String TABLE_END = "<!-- end of results -->";

  private final Path root;
  private final Path folder;
  private final Path data;
  private final List<String> caseNames;

  PublishedResults(Path root) throws IOException {
    this.root = root;
    this.folder = root.resolve("docs/benchmarks");
    this.data = folder.resolve("results.txt");
    this.caseNames =
        BenchmarkCase.readAll(root.resolve("benchmarks/cases.txt")).stream()
            .map(BenchmarkCase::name)
            .toList();
  }

  /** Writes the pages of the given repository again, for {@code ./bench --tables}. */
  public static void main(String[] arguments) throws IOException {
    new PublishedResults(Path.of(arguments[0])).writePages();
  }

  /** Replaces the rows of one case, and writes the tables and the charts again. */
  void replace(String name, List<Comparison> rows) throws IOException {
    List<Comparison> all = new ArrayList<>(read());
    all.removeIf(row -> row.name().equals(name) || !caseNames.contains(row.name()));
    all.addAll(rows);
    all.sort(comparingInt(row -> caseNames.indexOf(row.name())));
    Files.writeString(
        data, all.stream().map(PublishedResults::format).collect(joining("", HEADER, "")));
    writePages();
  }

  void writePages() throws IOException {
    for (Map.Entry<Path, String> file : generatedFiles().entrySet()) {
      Files.writeString(file.getKey(), file.getValue());
    }
  }

  /** Returns the generated files that disagree with the data file. */
  List<Path> outdatedFiles() throws IOException {
    List<Path> outdated = new ArrayList<>();
    for (Map.Entry<Path, String> file : generatedFiles().entrySet()) {
      if (!Files.readString(file.getKey()).equals(file.getValue())) {
        outdated.add(file.getKey());
      }
    }
    return outdated;
  }

  /** Returns the content that each generated file should have. */
  Map<Path, String> generatedFiles() throws IOException {
    List<Comparison> rows = read();
    Path page = folder.resolve("README.md");
    String text = rewritten(page, old -> LossTable.fillIn(old, rows));
    for (String suite : rows.stream().map(Comparison::suite).distinct().toList()) {
      List<Comparison> ofSuite = rows.stream().filter(row -> row.suite().equals(suite)).toList();
      text = withTable(text, suite, ResultTable.of(ofSuite));
    }
    List<LibrarySummary> libraries = LibrarySummary.of(rows);
    Map<Path, String> files = new LinkedHashMap<>();
    files.put(page, text);
    files.put(folder.resolve("overview.svg"), Charts.overview(libraries));
    files.put(folder.resolve("curves.svg"), Charts.curves(rows));
    Path frontPage = root.resolve("README.md");
    files.put(frontPage, rewritten(frontPage, old -> SpeedTable.fillInRatios(old, rows)));
    for (LibrarySummary library : libraries) {
      Path readme = root.resolve(library.folder()).resolve("README.md");
      files.put(readme, rewritten(readme, old -> SpeedTable.fillIn(old, rows)));
    }
    return files;
  }

  private static String rewritten(Path readme, UnaryOperator<String> change) throws IOException {
    try {
      return change.apply(Files.readString(readme));
    } catch (IllegalArgumentException e) {
      throw new IOException(readme + ": " + e.getMessage(), e);
    }
  }

  private static String withTable(String page, String suite, String table) throws IOException {
    String marker = "<!-- results of " + suite + " -->\n";
    int start = page.indexOf(marker);
    if (start < 0) {
      throw new IOException("The results page needs a section with the line " + marker);
    }
    return page.substring(0, start)
        + marker
        + "\n"
        + table
        + "\n"
        + page.substring(page.indexOf(TABLE_END, start));
  }

  List<Comparison> read() throws IOException {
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
        cells[10],
        cells.length > 11 ? cells[11] : "");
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
                row.origin(),
                row.peerVersion())
            .map(String::valueOf)
            .collect(joining(" | "))
            .stripTrailing()
        + "\n";
  }
}
