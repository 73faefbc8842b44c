package io.ashlar.coordination.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The format of all values: a properties file in UTF-8, which operators can read and edit. See
 * {@code docs/formats/coordination.md}.
 */
public final class TextFormat {
  private static final String HEADER = "#ashlar-format ";
  private static final String VERSION = "1";
  private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");

  private TextFormat() {}

  /** Returns the header and a line for each entry, sorted. */
  public static byte[] encode(Map<String, String> values) {
    Properties properties = new Properties();
    properties.putAll(values);
    StringWriter text = new StringWriter();
    try {
      properties.store(text, null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // UTF-8 would turn an unpaired surrogate into a question mark.
    return UNPAIRED_SURROGATE
        .matcher(text.toString())
        .replaceAll(match -> "\\\\u" + Integer.toHexString(match.group().charAt(0)))
        .lines()
        .filter(line -> !line.startsWith("#"))
        .sorted()
        .collect(Collectors.joining("\n", HEADER + VERSION + "\n", "\n"))
        .getBytes(UTF_8);
  }

  /**
   * Returns the entries of a value. The header is optional.
   *
   * @throws IllegalArgumentException if the value is malformed or has a newer format
   */
  public static Map<String, String> decode(byte[] value) {
    Entries entries = new Entries();
    try {
      String text =
          UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString().replaceFirst("^\uFEFF", "");
      if (isNewer(value)) {
        throw new IllegalArgumentException(
            "the value has format "
                + firstLine(value).substring(HEADER.length())
                + ", this release reads "
                + VERSION);
      }
      requireEqualsSigns(text.lines().toList());
      entries.load(new StringReader(text));
    } catch (IOException e) {
      throw new IllegalArgumentException("the value is not text in UTF-8", e);
    }
    return entries.stringPropertyNames().stream()
        .collect(Collectors.toMap(name -> name, entries::getProperty));
  }

  private static boolean isNewer(byte[] value) {
    return firstLine(value).startsWith(HEADER) && !firstLine(value).equals(HEADER + VERSION);
  }

  private static String firstLine(byte[] value) {
    return new String(value, 0, Math.min(value.length, 64), UTF_8)
        .lines()
        .findFirst()
        .orElse("")
        .strip();
  }

  /**
   * Rejects lines without an equals sign. {@link Properties} accepts nearly any text, and would
   * silently read a YAML document as flat keys.
   */
  private static void requireEqualsSigns(List<String> lines) {
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      boolean isContinued = i > 0 && lines.get(i - 1).endsWith("\\");
      if (!isContinued && !line.contains("=") && !line.matches("([#!].*)?")) {
        throw new IllegalArgumentException("line " + (i + 1) + " must be key=value");
      }
    }
  }

  private static final class Entries extends Properties {
    private static final long serialVersionUID = 1;

    @Override
    public synchronized @Nullable Object put(Object key, Object value) {
      if (containsKey(key)) {
        throw new IllegalArgumentException("the key " + key + " occurs twice");
      }
      return super.put(key, value);
    }
  }

  /** Returns a field that must exist. */
  public static String field(Map<String, String> values, String name) {
    String value = values.get(name);
    if (value == null) {
      throw new IllegalArgumentException("the value has no field " + name);
    }
    return value;
  }
}
