package io.ashlar.capacity.planner.cli;

import de.siegmar.fastcsv.reader.CommentStrategy;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.ashlar.capacity.planner.InputFileException;
import io.ashlar.capacity.planner.text.Numeral;
import io.ashlar.capacity.planner.text.TextFile;
import io.ashlar.capacity.scalability.LoadPoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the results of a load test from a CSV file, whose cells are separated by commas, semicolons
 * or tabs. A header must name the columns of the load and the throughput, so that they cannot be
 * confused. Other columns, rows above the header, empty rows and comments are skipped.
 */
final class LoadTable {
  /**
   * Titles that can mean something else are missing, such as {@code n}, {@code x} and {@code ops}.
   */
  private static final String LOAD_NAMES =
      "load|concurrency|(numberof|concurrent|virtual|active)?"
          + "(v?users|vus|threads|clients|connections|conns|workers|nodes|processors|cpus|cores)";

  private static final String THROUGHPUT_NAMES =
      "throughput|tput|[tqr]ps"
          + "|(req|reqs|requests|ops|operations|transactions|queries)(pers|(per)?sec(ond)?)";

  /**
   * How to find one of the two columns.
   *
   * @param role {@code load} or {@code throughput}, which is also the name of its option
   * @param synonyms the usual titles, as {@link #lettersOf} returns them
   * @param title the title that the user has named instead
   */
  private record Column(String role, String synonyms, Optional<String> title) {
    List<Integer> candidatesIn(CsvRecord row) {
      return IntStream.range(0, row.getFieldCount())
          .filter(i -> matches(cell(row, i)))
          .boxed()
          .toList();
    }

    private boolean matches(String cell) {
      return title.isPresent()
          ? cell.equalsIgnoreCase(title.get().strip())
          : lettersOf(cell).matches(synonyms);
    }
  }

  /** A spreadsheet's error in the first column, which without quotes would begin a comment. */
  private static final Pattern LEADING_ERROR =
      Pattern.compile("(?m)^#(N/A|[A-Z/0]+[!?])(?=[,;\\t])");

  /** A comma or a point that cannot separate thousands. */
  private static final String DECIMAL_MARK =
      "(.*\\d{4}|0|.*[.,]\\d{3})%1$s\\d+|.*%1$s(\\d\\d?|\\d{4,})";

  private static final Pattern DECIMAL_COMMA =
      Pattern.compile("(?!.*,.*,)(" + DECIMAL_MARK.formatted(",") + ")");
  private static final Pattern DECIMAL_POINT =
      Pattern.compile("(?!.*\\..*\\.)(" + DECIMAL_MARK.formatted("\\.") + ")");

  private final Path file;
  private final char separator;
  private final CsvRecord header;
  private final int loadColumn;
  private final int throughputColumn;
  private final List<CsvRecord> rows;
  private final boolean hasDecimalComma;
  private final boolean hasDecimalPoint;

  private LoadTable(
      Path file, char separator, List<CsvRecord> headerAndRows, Column load, Column throughput) {
    this.file = file;
    this.separator = separator;
    header = headerAndRows.get(0);
    rows = headerAndRows.subList(1, headerAndRows.size());
    loadColumn = only(load);
    throughputColumn = only(throughput);
    if (loadColumn == throughputColumn) {
      throw invalid(header, "one column cannot be both the load and the throughput");
    }
    hasDecimalComma = numbers().anyMatch(DECIMAL_COMMA.asMatchPredicate());
    hasDecimalPoint = numbers().anyMatch(DECIMAL_POINT.asMatchPredicate());
  }

  /**
   * Finds the table of a file. A problem is an {@link InputFileException} with its line.
   *
   * @param loadTitle the title of the load's column, or empty for a usual one
   * @param throughputTitle the same for the throughput
   */
  static LoadTable read(Path file, Optional<String> loadTitle, Optional<String> throughputTitle)
      throws IOException {
    Column load = new Column("load", LOAD_NAMES, loadTitle);
    Column throughput = new Column("throughput", THROUGHPUT_NAMES, throughputTitle);
    String text = TextFile.read(file);
    for (char separator : new char[] {',', ';', '\t'}) {
      List<CsvRecord> table =
          records(text, separator).stream()
              .dropWhile(
                  row -> load.candidatesIn(row).isEmpty() || throughput.candidatesIn(row).isEmpty())
              .toList();
      if (!table.isEmpty()) {
        return new LoadTable(file, separator, table, load, throughput);
      }
    }
    throw new InputFileException(
        file.toString(),
        1,
        "no row is a header that names the two columns; write %s,%s above them, or name them with --load and --throughput"
            .formatted(loadTitle.orElse("load"), throughputTitle.orElse("throughput")));
  }

  /** {@return a sentence that names the two columns} */
  String describeColumns() {
    return "Columns: \"%s\" is the load, and \"%s\" is the throughput."
        .formatted(cell(header, loadColumn), cell(header, throughputColumn));
  }

  /** {@return the rows in file order} A bad row is an {@link InputFileException} with its line. */
  List<LoadPoint> points() {
    List<LoadPoint> points = rows.stream().map(this::point).toList();
    IntStream.range(0, header.getFieldCount())
        .filter(column -> column != loadColumn && column != throughputColumn)
        .forEach(this::requireOneWorkload);
    return points;
  }

  /** Rejects a column of words that divides the rows into several series over the same loads. */
  private void requireOneWorkload(int column) {
    Map<String, Set<String>> loadsByLabel = new LinkedHashMap<>();
    String latestLabel = "";
    for (CsvRecord row : rows) {
      // A spreadsheet exports the label of merged cells only in their first row.
      latestLabel = cell(row, column).isEmpty() ? latestLabel : cell(row, column);
      loadsByLabel.computeIfAbsent(latestLabel, _ -> new HashSet<>()).add(cell(row, loadColumn));
    }
    Collection<Set<String>> series = loadsByLabel.values();
    long allLoads = series.stream().flatMap(Set::stream).distinct().count();
    boolean areWords =
        loadsByLabel.keySet().stream()
            .allMatch(label -> label.chars().anyMatch(Character::isLetter));
    if (areWords
        && series.stream().filter(loads -> 2L * loads.size() > allLoads && loads.size() > 1).count()
            > 1) {
      throw invalid(
          header,
          "the column %s divides the rows into the series %s, and one curve cannot fit several workloads; keep the rows of one, or delete the column if they are repetitions"
              .formatted(cell(header, column), loadsByLabel.keySet()));
    }
  }

  @SuppressWarnings("removal") // With the wrong separator, text follows each closing quote.
  private static List<CsvRecord> records(String text, char separator) throws IOException {
    try (CsvReader<CsvRecord> reader =
        CsvReader.builder()
            .fieldSeparator(separator)
            .commentStrategy(CommentStrategy.SKIP)
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .allowExtraCharsAfterClosingQuote(true)
            .ofCsvRecord(
                LEADING_ERROR.matcher(text.replaceAll("(?m)^\\h+#", "#")).replaceAll("\"$0\""))) {
      return reader.stream().filter(row -> !String.join("", row.getFields()).isBlank()).toList();
    }
  }

  /** Returns a title without its case, its punctuation, and a unit in brackets. */
  private static String lettersOf(String title) {
    return title
        .toLowerCase(Locale.ROOT)
        .replace("/", "per")
        .replaceAll("[(\\[].*|[^\\p{L}\\p{N}]", "");
  }

  private int only(Column column) {
    List<Integer> found = column.candidatesIn(header);
    if (found.size() > 1) {
      throw invalid(
          header,
          "several columns could be the %s: %s; name one with --%1$s, or rename the others"
              .formatted(column.role(), found.stream().map(each -> cell(header, each)).toList()));
    }
    return found.get(0);
  }

  private Stream<String> numbers() {
    return rows.stream()
        .flatMap(row -> Stream.of(cell(row, loadColumn), cell(row, throughputColumn)));
  }

  private static String cell(CsvRecord row, int column) {
    return column < row.getFieldCount() ? row.getField(column).strip() : "";
  }

  private LoadPoint point(CsvRecord row) {
    for (int column = 0; column < row.getFieldCount(); column++) {
      if (cell(row, column).contains("\n") && cell(row, column).contains("" + separator)) {
        throw invalid(row, "a quotation mark is not closed in its line");
      } else if (cell(header, column).isEmpty()
          && column > Math.max(loadColumn, throughputColumn)
          && !cell(row, column).isEmpty()) {
        throw invalid(row, "the row has more cells than the header; write numbers as in 9470.5");
      }
    }
    try {
      return new LoadPoint(number(cell(row, loadColumn)), number(cell(row, throughputColumn)));
    } catch (IllegalArgumentException e) {
      throw invalid(row, String.valueOf(e.getMessage()));
    }
  }

  /** Spreadsheets save semicolons where the comma is the decimal mark, so 1.500 may be 1500. */
  private double number(String cell) {
    if (hasDecimalComma && !hasDecimalPoint) {
      return Numeral.parse(cell.replace(".", "").replace(',', '.')).doubleValue();
    }
    String doubtfulMarks = separator == ';' ? "[.,]" : ",";
    if (separator != ','
        && !hasDecimalPoint
        && cell.matches("\\d{1,3}" + doubtfulMarks + "\\d{3}")) {
      throw new IllegalArgumentException(
          "'"
              + cell
              + "' could have decimals or thousands; write it with two or no decimals, and without grouping");
    }
    return Numeral.parse(cell).doubleValue();
  }

  private InputFileException invalid(CsvRecord row, String problem) {
    String line = String.join("" + separator, row.getFields()).lines().findFirst().orElse("");
    return new InputFileException(
        file.toString(), (int) row.getStartingLineNumber(), line + ": " + problem);
  }
}
