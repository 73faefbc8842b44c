package io.ashlar.capacity.scalability;

import io.ashlar.capacity.InputFileException;
import io.ashlar.capacity.text.TextFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads load tests from the files that load generators write. The format is recognized by the
 * content:
 *
 * <ul>
 *   <li>wrk and hey: the text of one or more runs;
 *   <li>k6: {@code --out csv}, {@code --out json}, or one JSON summary for each run;
 *   <li>JMeter: the CSV log of samples, with its column {@code allThreads};
 *   <li>Locust: {@code stats_history.csv};
 *   <li>JMH: {@code -rf csv} or {@code -rf json};
 *   <li>any CSV table or JSON array of objects with a column of load and one of throughput.
 * </ul>
 *
 * <p>A cell is read completely or rejected: {@code 1.72k}, {@code 1,064.9} and {@code 12.5/min} are
 * numbers. A file in which several columns could be the load, or whose rows compare several
 * systems, is rejected with a message that lists the candidates. Logs of samples are streamed, so
 * they may be larger than the heap.
 */
public final class LoadTestFile {
  /** Characters that are inspected to recognize a format. */
  private static final int HEAD = 1 << 16;

  private LoadTestFile() {}

  /**
   * Reads a file, and finds its columns by their names.
   *
   * @param file the output of a load generator
   * @return the measurements in file order
   * @throws IOException if the file cannot be read
   * @throws InputFileException if a column is missing or ambiguous, or a value is not a number
   */
  public static List<LoadPoint> read(Path file) throws IOException {
    return read(List.of(file), Selection.ALL).points();
  }

  /**
   * Reads a file.
   *
   * @param file the output of a load generator
   * @param loadColumn name of the column with the load, or empty to find it
   * @param throughputColumn name of the column with the throughput, or empty to find it
   * @return the measurements in file order
   * @throws IOException if the file cannot be read
   * @throws InputFileException if a column is missing or ambiguous, or a value is not a number
   */
  public static List<LoadPoint> read(
      Path file, Optional<String> loadColumn, Optional<String> throughputColumn)
      throws IOException {
    return read(List.of(file), new Selection(loadColumn, throughputColumn, Map.of())).points();
  }

  /**
   * Reads the files of one load test, such as one for each load, and reports what it assumed.
   *
   * @param files at least one, all written by the same tool
   * @param selection the columns and rows to use
   * @return the measurements, with the columns that were chosen
   * @throws IOException if a file cannot be read
   * @throws InputFileException if a column is missing or ambiguous, or a value is not a number
   * @throws IllegalArgumentException if there is no file
   */
  public static LoadTest read(List<Path> files, Selection selection) throws IOException {
    if (files.isEmpty()) {
      throw new IllegalArgumentException("files=[], must name at least one");
    }
    Table table = table(files.get(0));
    for (Path file : files.subList(1, files.size())) {
      table.addAll(table(file));
    }
    return new MeasurementSelector(table, selection).select();
  }

  private static Table table(Path file) throws IOException {
    try (BufferedReader reader = TextFile.open(file)) {
      String name = file.toString();
      String head = head(reader);
      if (TextReports.isWrk(head)) {
        return TextReports.wrk(name, reader);
      }
      if (TextReports.isHey(head)) {
        return TextReports.hey(name, reader);
      }
      String start = head.stripLeading();
      return start.startsWith("[") || start.startsWith("{")
          ? JsonResults.read(name, reader)
          : CsvResults.read(name, head, reader);
    } catch (CharacterCodingException e) {
      throw TextFile.notUtf8(file);
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof CharacterCodingException) {
        throw TextFile.notUtf8(file);
      }
      throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  private static String head(BufferedReader reader) throws IOException {
    char[] head = new char[HEAD];
    reader.mark(HEAD + 1);
    int length = 0;
    for (int count = 0;
        count >= 0 && length < HEAD;
        count = reader.read(head, length, HEAD - length)) {
      length += count;
    }
    reader.reset();
    return new String(head, 0, length);
  }
}
