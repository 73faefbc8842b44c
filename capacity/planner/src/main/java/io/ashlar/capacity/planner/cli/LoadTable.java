package io.ashlar.capacity.planner.cli;

import io.ashlar.capacity.planner.InputFileException;
import io.ashlar.capacity.planner.text.Numeral;
import io.ashlar.capacity.planner.text.TextFile;
import io.ashlar.capacity.scalability.LoadPoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a CSV file with the two columns {@code load,throughput}. The header is required, so that
 * the columns cannot be confused. Empty lines, and lines that begin with {@code #}, are skipped.
 */
final class LoadTable {
  private static final String HEADER = "load,throughput";

  private LoadTable() {}

  /** {@return the rows in file order} A bad row is an {@link InputFileException} with its line. */
  static List<LoadPoint> read(Path file) throws IOException {
    List<String> lines = TextFile.read(file).lines().map(String::strip).toList();
    List<LoadPoint> points = new ArrayList<>();
    boolean hasHeader = false;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      try {
        if (hasHeader) {
          points.add(point(line));
        } else if (!line.replace(" ", "").equalsIgnoreCase(HEADER)) {
          throw new IllegalArgumentException("the first row must be the header " + HEADER);
        }
      } catch (IllegalArgumentException e) {
        throw new InputFileException(file.toString(), i + 1, line + ": " + e.getMessage());
      }
      hasHeader = true;
    }
    return points;
  }

  private static LoadPoint point(String row) {
    String[] cells = row.split(",", -1);
    if (cells.length != 2) {
      throw new IllegalArgumentException("a row must have two cells, such as 16,9470.5");
    }
    return new LoadPoint(
        Numeral.parse(cells[0]).doubleValue(), Numeral.parse(cells[1]).doubleValue());
  }
}
