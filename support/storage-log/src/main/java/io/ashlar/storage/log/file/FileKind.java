package io.ashlar.storage.log.file;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kinds of numbered files in a store's directory, with their naming patterns. */
public enum FileKind {
  /** A sorted table: {@code 000012.sst}. */
  TABLE("%06d.sst"),

  /** A segment of the write-ahead log: {@code 000012.log}. */
  LOG("%06d.log"),

  /** An obsolete log segment kept for reuse: {@code 000012.spare}. */
  SPARE("%06d.spare"),

  /** A log of changes to the set of tables: {@code MANIFEST-000012}. */
  MANIFEST("MANIFEST-%06d");

  private final String format;
  private final Pattern pattern;

  FileKind(String format) {
    this.format = format;
    pattern = Pattern.compile(format.replace(".", "\\.").replace("%06d", "(\\d{6,18})"));
  }

  /**
   * Returns the name of a file.
   *
   * @param number at least 0
   * @return its name within the store's directory
   */
  public String name(long number) {
    return String.format(Locale.ROOT, format, number);
  }

  /**
   * Parses the number of a file.
   *
   * @param name a name within the store's directory
   * @return the number, or -1 if the file is not of this kind
   */
  public long number(String name) {
    Matcher matcher = pattern.matcher(name);
    return matcher.matches() ? Long.parseLong(matcher.group(1)) : -1;
  }
}
