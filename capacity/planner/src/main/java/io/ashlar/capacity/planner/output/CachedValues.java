package io.ashlar.capacity.planner.output;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Adds the values of formulas to a workbook.
 *
 * <p>A viewer that does not calculate shows the value stored next to a formula, and 0 without one.
 * The fastexcel library writes only formulas. We therefore append each value to its formula, and
 * move the values into place while copying the finished file. The copy also drops timestamps, so
 * the same model always produces the same bytes.
 */
final class CachedValues {
  private static final String SEPARATOR = "#value=";
  private static final Pattern VALUE = Pattern.compile(SEPARATOR + "([-+.\\w]+)</f>");
  private static final Pattern CREATED = Pattern.compile("<dcterms:created.*</dcterms:created>");
  private static final long FIXED_ENTRY_TIME_MILLIS = 1_767_225_600_000L; // 2026-01-01

  private CachedValues() {}

  /** {@return a formula for the library, with its value} */
  static String formula(String formula, double value) {
    return formula + SEPARATOR + value;
  }

  /**
   * Copies a workbook and moves each value from its formula into a value element.
   *
   * @param workbook a file, since the library's archives can only be read from their end
   */
  static void copy(Path workbook, OutputStream target) throws IOException {
    ZipOutputStream to = new ZipOutputStream(target);
    try (ZipFile from = new ZipFile(workbook.toFile())) {
      for (ZipEntry entry : Collections.list(from.entries())) {
        byte[] content;
        try (InputStream in = from.getInputStream(entry)) {
          content = in.readAllBytes();
        }
        if (entry.getName().startsWith("xl/worksheets/sheet")) {
          String sheet = new String(content, StandardCharsets.UTF_8);
          String sheetWithValues = VALUE.matcher(sheet).replaceAll("</f><v>$1</v>");
          content = sheetWithValues.getBytes(StandardCharsets.UTF_8);
        }
        if (entry.getName().equals("docProps/core.xml")) {
          String properties = new String(content, StandardCharsets.UTF_8);
          content = CREATED.matcher(properties).replaceAll("").getBytes(StandardCharsets.UTF_8);
        }
        ZipEntry copy = new ZipEntry(entry.getName());
        copy.setTime(FIXED_ENTRY_TIME_MILLIS);
        to.putNextEntry(copy);
        to.write(content);
        to.closeEntry();
      }
    }
    to.finish();
  }
}
