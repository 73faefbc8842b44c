package io.ashlar.examples.simulators.trace;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Comma-separated values with one request per line; see {@link TraceFormat#csv}.
 *
 * @param column the column that contains the key, starting at 1
 */
record CommaSeparatedText(int column) implements TextFormat {

  @Override
  public String shape() {
    return "values separated by commas, the key as number " + column;
  }

  @Override
  public boolean isHeader(String firstLine) {
    return firstLine.chars().noneMatch(Character::isDigit);
  }

  @Override
  public void parse(String line, LongConsumer request) {
    if (line.charAt(0) == '#') {
      return;
    }
    List<String> values = split(line);
    boolean hasOtherDelimiter = values.size() == 1 && line.matches("[^\"]*[;\t].*");
    if (values.size() < column || hasOtherDelimiter) {
      throw new IllegalArgumentException("values=" + values.size());
    }
    request.accept(key(values.get(column - 1).trim()));
  }

  /** Splits at commas outside of quotes. A doubled quote within quotes is one quote. */
  private static List<String> split(String line) {
    List<String> values = new ArrayList<>();
    StringBuilder value = new StringBuilder();
    boolean quoted = false;
    for (int i = 0; i < line.length(); i++) {
      char next = line.charAt(i);
      if (next == ',' && !quoted) {
        values.add(value.toString());
        value.setLength(0);
      } else if (next != '"') {
        value.append(next);
      } else if (quoted && line.startsWith("\"", i + 1)) {
        value.append(line.charAt(i++));
      } else {
        quoted = !quoted;
      }
    }
    if (quoted) {
      throw new IllegalArgumentException("a quote is not closed");
    }
    values.add(value.toString());
    return values;
  }

  /**
   * Returns an integer as its own key, and a 64-bit hash of any other string. Collisions are
   * unlikely even among millions of keys.
   */
  private static long key(String text) {
    if (text.matches("-?[0-9]{1,18}")) {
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
