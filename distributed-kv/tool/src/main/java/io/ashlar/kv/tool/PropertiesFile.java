package io.ashlar.kv.tool;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads Java properties, and rejects the lines that the JDK would read differently from what their
 * author means. It never reinterprets them, because a node may have its data in a misread folder.
 */
final class PropertiesFile {
  private static final int MAX_BYTES = 1 << 20;

  /** A line that is neither blank nor a comment, with the lines that continue it. */
  private static final Pattern ENTRY =
      Pattern.compile("(?m)^\\h*+(?![#!])(?:[^\\\\\\r\\n]++|\\\\\\R|\\\\.?)++");

  /** An escape that keeps its character, or continues the line. */
  private static final Pattern INTENDED_ESCAPE =
      Pattern.compile("\\\\(?:[\\\\:=#! ]|u\\p{XDigit}{4}|\\R|$)");

  private static final Pattern QUOTED = Pattern.compile("^[\"'\\p{Pi}]|[\"\\p{Pf}]$");

  private PropertiesFile() {}

  /**
   * Returns the values by their keys, without surrounding white space.
   *
   * @param expand replaces the variables in a value, given its key and its text
   */
  static Map<String, String> read(Path file, BinaryOperator<String> expand) throws IOException {
    String text = textOf(file);
    Map<String, String> values = new HashMap<>();
    String firstProblem = null;
    for (Matcher entry = ENTRY.matcher(text); entry.find(); ) {
      String place = file + ", line " + (text.substring(0, entry.start()).lines().count() + 1);
      Properties one = new Properties();
      try {
        one.load(new StringReader(entry.group()));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            place + ": use forward slashes instead of a backslash", e);
      }
      for (String key : one.stringPropertyNames()) {
        String value = one.getProperty(key).strip();
        String problem =
            values.put(key, value) != null ? "appears twice" : flaw(entry.group(), key, value);
        if (firstProblem == null && !problem.isEmpty()) {
          firstProblem = place + ": " + key + " " + problem;
        }
      }
    }
    values.replaceAll(expand);
    if (firstProblem != null) {
      String directory = values.getOrDefault("directory", "none");
      throw new IllegalArgumentException(
          directory.equals("none")
              ? firstProblem
              : firstProblem
                  + ". If a node has run with this file, its data is in "
                  + placeOf(directory));
    }
    return values;
  }

  /** Describes a folder so that a reader does not take a flaw in its name for punctuation. */
  private static String placeOf(String directory) {
    return directory
        + ", exactly as printed"
        + (directory.startsWith("/")
            ? ""
            : ", relative to its working directory. From here, that is "
                + Path.of("").toAbsolutePath()
                + File.separator
                + directory);
  }

  private static String textOf(Path file) throws IOException {
    if (Files.size(file) > MAX_BYTES) {
      throw new IllegalArgumentException(file + " is larger than 1 MiB");
    }
    try {
      return Files.readString(file).replaceFirst("^\\x{FEFF}", ""); // a byte order mark
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(file + " is not in UTF-8; save it in this encoding", e);
    }
  }

  /** Returns what is wrong with an entry, or an empty string. */
  private static String flaw(String entry, String key, String value) {
    String unescaped = INTENDED_ESCAPE.matcher(entry).replaceAll("_");
    boolean isFolder = key.equals("directory");
    if (QUOTED.matcher(value).find()) {
      return "has quotation marks, which would be part of the value; remove them";
    } else if (isFolder && entry.lines().count() > 1) {
      return "ends with a backslash, which appends the next line; use forward slashes";
    } else if (isFolder && unescaped.contains("\u00a0")) {
      return "has a no-break space, which would be part of the value; remove it";
    } else if (unescaped.matches("(?s).*\\s([#;!]|//).*")
        || (isFolder && unescaped.contains("#"))) {
      return "has a comment, which would be part of the value; move it to a line of its own";
    }
    return unescaped.contains("\\")
        ? "has a single backslash, which would be lost; use forward slashes"
        : "";
  }
}
