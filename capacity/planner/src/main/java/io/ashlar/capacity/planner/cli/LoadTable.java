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
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the results of a load test from a CSV file, whose cells are separated by commas, semicolons
 * or tabs. A header must name the columns of the load and the throughput, so that they cannot be
 * confused. Other columns, rows above the header, empty rows and comments are skipped.
 */
final class LoadTable {
  private static final String LOAD_NAMES =
      "(numberof|concurrent|virtual|active)?(v?users|vus|threads|clients|connections|workers|nodes"
          + "|processors|cpus|cores)|concurrency|n";
  private static final String THROUGHPUT_NAMES =
      "tput|[tqr]ps|ops|x|xn|(req|reqs|requests|ops|operations|transactions|queries)"
          + "(per)?(s|sec|second)";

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

  private LoadTable(Path file, char separator, List<CsvRecord> headerAndRows) {
    this.file = file;
    this.separator = separator;
    header = headerAndRows.get(0);
    rows = headerAndRows.subList(1, headerAndRows.size());
    loadColumn = onlyColumn("load", LOAD_NAMES);
    throughputColumn = onlyColumn("throughput", THROUGHPUT_NAMES);
    hasDecimalComma = numbers().anyMatch(DECIMAL_COMMA.asMatchPredicate());
    hasDecimalPoint = numbers().anyMatch(DECIMAL_POINT.asMatchPredicate());
  }

  /** {@return the rows in file order} A bad row is an {@link InputFileException} with its line. */
  static List<LoadPoint> read(Path file) throws IOException {
    String text = TextFile.read(file);
    for (char separator : new char[] {',', ';', '\t'}) {
      List<CsvRecord> table =
          records(text, separator).stream().dropWhile(row -> !isHeader(row)).toList();
      if (!table.isEmpty()) {
        LoadTable loads = new LoadTable(file, separator, table);
        return loads.rows.stream().map(loads::point).toList();
      }
    }
    throw new InputFileException(
        file.toString(),
        1,
        "no row is a header that names the two columns; write load,throughput above them");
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

  private static boolean isHeader(CsvRecord row) {
    return !columns(row, "load", LOAD_NAMES).isEmpty()
        && !columns(row, "throughput", THROUGHPUT_NAMES).isEmpty();
  }

  /** Returns the columns with a name, or else those with one of its synonyms. */
  private static List<Integer> columns(CsvRecord row, String name, String synonyms) {
    List<Integer> named = columns(row, name);
    return named.isEmpty() ? columns(row, synonyms) : named;
  }

  private static List<Integer> columns(CsvRecord row, String names) {
    return IntStream.range(0, row.getFieldCount())
        .filter(column -> lettersOf(row.getField(column)).matches(names))
        .boxed()
        .toList();
  }

  /** Returns a title without its case, its punctuation, and a unit in brackets. */
  private static String lettersOf(String title) {
    return title.toLowerCase(Locale.ROOT).replaceAll("[(\\[].*|[^\\p{L}\\p{N}]", "");
  }

  private int onlyColumn(String name, String synonyms) {
    List<Integer> found = columns(header, name, synonyms);
    if (found.size() > 1) {
      throw invalid(header, "several columns could be the " + name + "; name one of them " + name);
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
