package io.ashlar.benchmarks.runner;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The table in one section of a page. Each row ends with a comment that names the results from
 * which its figures come, such as {@code <!--kv/get:p50-->}.
 *
 * @param before the page up to the first row, including the table's header
 * @param after the page after the last row
 */
record ReadmeTable(String before, List<Row> rows, String after) {
  private static final String TABLE = "\n(?:(?!## ).*\n)*?\\|.*\n\\|-.*\n((?:\\|.*\n)*)";
  private static final Pattern ROW = Pattern.compile("\\| (.+?) \\| (.*?) ?\\|.*<!--(.+)-->");

  /**
   * The hand-written part of a row.
   *
   * @param wording the first cell, which says what was measured
   * @param peer the second cell
   * @param references the names in the comment; see {@link Comparison#reference}
   */
  record Row(String wording, String peer, List<String> references) {

    /** Formats the row with the given cells after its wording. */
    String format(String... cells) {
      return "| %s | %s |<!--%s-->\n"
          .formatted(wording, String.join(" | ", cells), String.join(",", references));
    }
  }

  static ReadmeTable parse(String page, String section) {
    Matcher table = Pattern.compile("\n## " + Pattern.quote(section) + TABLE).matcher(page);
    if (!table.find()) {
      throw new IllegalArgumentException(
          "The page needs a table in a section \"" + section + "\".");
    }
    List<Row> rows = new ArrayList<>();
    for (String line : table.group(1).lines().toList()) {
      Matcher row = ROW.matcher(line);
      if (!row.matches()) {
        throw new IllegalArgumentException(
            "This row must end with the name of its result, such as <!--cache/hit-->: " + line);
      }
      rows.add(new Row(row.group(1), row.group(2), List.of(row.group(3).split(","))));
    }
    return new ReadmeTable(page.substring(0, table.start(1)), rows, page.substring(table.end(1)));
  }

  /** Returns the page with other lines in place of the rows. */
  String pageWith(List<String> lines) {
    return before + String.join("", lines) + after;
  }
}
