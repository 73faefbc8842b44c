package io.ashlar.capacity.scalability;

import io.ashlar.capacity.InputFileException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The runs of a load test as rows of named cells, whatever format they came from. */
final class Table {
  private static final int MAX_ROWS = 20_000;

  /** Failures are usually fast, so more than this share of them inflates the throughput. */
  private static final double MAX_FAILURES = 0.01;

  private final String file;
  private final String format;
  private final Set<String> columns = new LinkedHashSet<>();
  private final List<Row> rows = new ArrayList<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final @Nullable Layout layout;
  private int headingLine = 1;
  private char separator = ',';

  /** The columns of a known tool. All its other columns describe the system under test. */
  record Layout(String load, String throughput) {}

  /**
   * One run, or one step of a run.
   *
   * @param failures share of its requests that failed; 0 if unknown
   */
  record Row(String file, int line, Map<String, String> cells, double failures) {
    String cell(String column) {
      return cells.getOrDefault(column, "");
    }

    boolean hasManyFailures() {
      return failures > MAX_FAILURES;
    }

    InputFileException error(String problem) {
      return new InputFileException(file, line, problem);
    }
  }

  /** Creates a table; the layout is null if the columns are the user's own. */
  Table(String file, String format, @Nullable Layout layout) {
    this.file = file;
    this.format = format;
    this.layout = layout;
  }

  void setHeading(int line, List<String> names, char separator) {
    this.headingLine = line;
    this.separator = separator;
    columns.addAll(names);
  }

  void add(int line, Map<String, String> cells, double failures) {
    add(new Row(file, line, cells, failures));
  }

  /** Adds a row of a known tool that has no other columns. */
  void add(int line, double load, double throughput, double failures) {
    Layout names = Objects.requireNonNull(layout);
    Map<String, String> cells = new LinkedHashMap<>();
    cells.put(names.load(), String.valueOf(load));
    cells.put(names.throughput(), String.valueOf(throughput));
    add(line, cells, failures);
  }

  void addAll(Table other) {
    if (!other.format.equals(format)) {
      throw other.error("this is " + other.format + ", but " + file + " is " + format);
    }
    other.rows.forEach(this::add);
    notes.addAll(other.notes);
  }

  private void add(Row row) {
    if (rows.size() == MAX_ROWS) {
      throw row.error("more than " + MAX_ROWS + " rows; average the rows of each load first");
    }
    columns.addAll(row.cells().keySet());
    rows.add(row);
  }

  void note(String sentence) {
    notes.add(sentence);
  }

  /** {@return an exception about the whole table} */
  InputFileException error(String problem) {
    return new InputFileException(file, headingLine, problem);
  }

  String format() {
    return format;
  }

  @Nullable Layout layout() {
    return layout;
  }

  Set<String> columns() {
    return columns;
  }

  List<Row> rows() {
    return rows;
  }

  Set<String> notes() {
    return notes;
  }

  /** {@return whether semicolons separate the cells, as they do where decimals have commas} */
  boolean hasSemicolons() {
    return separator == ';';
  }

  /** {@return whether tabs separate the cells, as they do in text copied from a spreadsheet} */
  boolean hasTabs() {
    return separator == '\t';
  }
}
