package io.ashlar.examples.simulators.trace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A table with one request per line; see {@link TraceFormat#csv}. Its separator and its header are
 * found in the first lines, and the rest is streamed.
 *
 * @param column the column that contains the key, starting at 1
 */
record CommaSeparatedText(int column) implements RequestReader {
  private static final int SAMPLE_BYTES = 1 << 14;
  private static final int MAX_ROW_CHARACTERS = 1 << 16;
  private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,18}");

  /** The first cell of a spreadsheet's totals, or the end of a code block in Markdown. */
  private static final Set<String> FOOTERS = Set.of("Total", "TOTAL", "total", "Sum", "```");

  /** A value between semicolons that is a number with a decimal comma. */
  private static final Pattern DECIMAL = Pattern.compile("(?<![^;])-?\\d+,\\d+(?![^;])");

  private static final Pattern COMMENT = Pattern.compile("(?s)\\s*#+\\s.*");
  private static final Pattern LINE_COMMENT = Pattern.compile("(?s)\\s*#+(\\s.*)?");

  private record Layout(char separator, long headerLines, int width, boolean hasHashesAsData) {
    /** Returns whether a row may have been commented out. */
    boolean looksCommentedOut(CsvRecord row) {
      return beginsWithHash(row) && (!hasHashesAsData || row.getFieldCount() < width);
    }
  }

  @Override
  public void read(String file, InputStream in, LongConsumer request) throws IOException {
    byte[] head = in.readNBytes(SAMPLE_BYTES);
    Layout layout = layoutOf(file, head);
    char separator = layout.separator();
    long line = 0;
    try {
      // The final line break reveals an unclosed quote in the last line.
      List<InputStream> parts =
          List.of(new ByteArrayInputStream(head), in, new ByteArrayInputStream(new byte[] {'\n'}));
      InputStream whole = new SequenceInputStream(Collections.enumeration(parts));
      long firstFooterLine = 0;
      for (CsvRecord row : (Iterable<CsvRecord>) rows(file, whole, separator)::iterator) {
        line = row.getStartingLineNumber();
        if (line > layout.headerLines()) {
          if (layout.looksCommentedOut(row)) {
            throw new MalformedTraceException(
                file, line, row.getField(0), "a request, or a comment with a space after its #");
          }
          request.accept(key(keyCell(file, row, separator)));
          if (firstFooterLine == 0 && FOOTERS.contains(row.getField(0))) {
            firstFooterLine = line;
          }
        }
      }
      // A key that also occurs above the last row is an ordinary one.
      if (line > 0 && line == firstFooterLine) {
        throw new MalformedTraceException(
            file, line, "a total or another footer", "a request, so delete this row");
      }
    } catch (CsvParseException e) {
      throw unreadableRow(file, line + 1);
    }
  }

  @Override
  public long headerLines(String file, InputStream in) throws IOException {
    return layoutOf(file, in.readNBytes(SAMPLE_BYTES)).headerLines();
  }

  private Layout layoutOf(String file, byte[] head) {
    String sample = new String(head, ISO_8859_1);
    if (sample.indexOf(0) >= 0) {
      throw new MalformedTraceException(file, 0, "zero bytes, as in UTF-16", "text in UTF-8");
    }
    String wholeLines =
        head.length < SAMPLE_BYTES || !sample.contains("\n")
            ? sample
            : sample.substring(0, sample.lastIndexOf('\n'));
    char separator = separatorOf(file, wholeLines);
    try {
      InputStream in = new ByteArrayInputStream(head, 0, wholeLines.length());
      List<CsvRecord> rows = rows(file, in, separator).toList();
      return new Layout(
          separator,
          headerLine(rows),
          mostCommon(rows.stream().map(CsvRecord::getFieldCount), 1),
          column == 1 || mostCommon(rows.stream().map(CommaSeparatedText::beginsWithHash), false));
    } catch (CsvParseException e) {
      throw unreadableRow(file, 1);
    }
  }

  private static MalformedTraceException unreadableRow(String file, long line) {
    return new MalformedTraceException(
        file,
        line,
        "a misplaced quote or a long row",
        "CSV rows of at most " + MAX_ROW_CHARACTERS + " bytes");
  }

  /** Returns the rows that are neither empty nor comments. */
  private static Stream<CsvRecord> rows(String file, InputStream in, char separator) {
    return CsvReader.builder()
        .fieldSeparator(separator)
        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
        .trimWhitespacesAroundQuotes(true)
        .maxBufferSize(MAX_ROW_CHARACTERS)
        .ofCsvRecord(in, ISO_8859_1)
        .stream()
        .filter(row -> filledCells(row) > 0 && !isComment(file, row, separator));
  }

  private static boolean isComment(String file, CsvRecord row, char separator) {
    boolean isComment = isComment(row.getField(0), row.getFieldCount());
    if (isComment) {
      requireClosedQuotes(file, row, separator); // The rows after an open one would be dropped.
    }
    return isComment;
  }

  /** A key may begin with {@code #}, as a hashtag does, so a comment needs a space after it. */
  private static boolean isComment(String firstCell, int cells) {
    return firstCell.indexOf('#') >= 0
        && (cells == 1 ? LINE_COMMENT : COMMENT).matcher(firstCell).matches();
  }

  private static boolean beginsWithHash(CsvRecord row) {
    return row.getField(0).startsWith("#");
  }

  private static long filledCells(CsvRecord row) {
    return row.getFields().stream().filter(cell -> !cell.isBlank()).count();
  }

  /** Returns the separator that most lines have equally often. A tab is never taken for text. */
  private static char separatorOf(String file, String sample) {
    List<String> lines =
        sample
            .lines()
            .filter(line -> !line.isBlank() && !isComment(line, 1))
            .map(line -> line.strip().replaceAll("\"[^\"]*\"", ""))
            .toList();
    long commas = regularLines(lines, ',');
    long semicolons = regularLines(lines, ';');
    if (regularLines(lines, '\t') >= Math.max(1, Math.max(commas, semicolons))) {
      return '\t';
    } else if (semicolons == 0 || semicolons < commas) {
      return ',';
    } else if (semicolons == commas
        && lines.stream().anyMatch(line -> DECIMAL.matcher(line).replaceAll("").contains(","))) {
      throw new MalformedTraceException(
          file, 0, "commas and semicolons", "a header that shows which of them separates values");
    }
    return ';';
  }

  /** Returns how many lines contain the separator, and agree on how often. */
  private static long regularLines(List<String> lines, char separator) {
    List<Long> counts =
        lines.stream()
            .map(line -> line.chars().filter(character -> character == separator).count())
            .filter(count -> count > 0)
            .toList();
    return Collections.frequency(counts, mostCommon(counts.stream(), 0L));
  }

  /**
   * Returns the last line of the titles and the header, or 0. If the keys are integers, these are
   * the rows above the first one. Otherwise the header is the first row that is as wide as the
   * table, if it alone has no digit, or else a first row without a digit.
   */
  private long headerLine(List<CsvRecord> rows) {
    int leading = (int) rows.stream().takeWhile(row -> !hasIntegerKey(row)).count();
    List<CsvRecord> rest = rows.subList(leading, rows.size());
    if (leading > 0 && rest.size() >= leading && rest.stream().allMatch(this::hasIntegerKey)) {
      return rows.get(leading - 1).getStartingLineNumber();
    }
    long width = mostCommon(rows.stream().map(CommaSeparatedText::filledCells), 1L);
    List<CsvRecord> wide = rows.stream().filter(row -> filledCells(row) >= width).limit(2).toList();
    if (wide.size() == 2 && !hasDigit(wide.get(0)) && hasDigit(wide.get(1))) {
      return wide.get(0).getStartingLineNumber();
    }
    return rows.isEmpty() || hasDigit(rows.get(0)) ? 0 : rows.get(0).getStartingLineNumber();
  }

  private boolean hasIntegerKey(CsvRecord row) {
    return row.getFieldCount() >= column
        && INTEGER.matcher(row.getField(column - 1).trim()).matches();
  }

  private static boolean hasDigit(CsvRecord row) {
    return String.join("", row.getFields()).chars().anyMatch(Character::isDigit);
  }

  private static <T> T mostCommon(Stream<T> values, T otherwise) {
    Map<T, Long> counts = values.collect(groupingBy(value -> value, TreeMap::new, counting()));
    return counts.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .orElse(otherwise);
  }

  private String keyCell(String file, CsvRecord row, char separator) {
    requireClosedQuotes(file, row, separator);
    if (row.getFieldCount() < column) {
      throw malformed(
          file, row, separator, "values separated by commas, the key as number " + column);
    }
    String cell = row.getField(column - 1).trim();
    if (cell.isEmpty()) {
      throw malformed(file, row, separator, "a key in column " + column);
    }
    return cell;
  }

  private static void requireClosedQuotes(String file, CsvRecord row, char separator) {
    if (row.getFields().stream().anyMatch(cell -> cell.contains("\n"))) {
      throw malformed(file, row, separator, "a closing quote in this line");
    }
  }

  private static MalformedTraceException malformed(
      String file, CsvRecord row, char separator, String expected) {
    String found = String.join("" + separator, row.getFields()).lines().findFirst().orElse("");
    return new MalformedTraceException(file, row.getStartingLineNumber(), found, expected);
  }

  /**
   * Returns an integer as its own key, and a 64-bit hash of any other string. Collisions are
   * unlikely even among millions of keys.
   */
  private static long key(String text) {
    if (INTEGER.matcher(text).matches()) {
      return Long.parseLong(text);
    }
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 32;
    }
    return hash;
  }
}
