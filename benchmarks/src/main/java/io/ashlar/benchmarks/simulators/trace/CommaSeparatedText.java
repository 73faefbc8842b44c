package io.ashlar.benchmarks.simulators.trace;

import java.util.function.LongConsumer;

/**
 * Values separated by commas, one request a line; see {@link TraceFormat#csv}.
 *
 * @param column the one with the key, from 1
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
    String[] values = line.split(",", column + 1);
    if (values.length < column) {
      throw new IllegalArgumentException("values=" + values.length);
    }
    request.accept(key(values[column - 1].trim()));
  }

  /** A number as it is; any other text by a hash of 64 bits, so that few of millions collide. */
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
