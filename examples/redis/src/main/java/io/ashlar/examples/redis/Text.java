package io.ashlar.examples.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;

/** Conversions between binary strings and numbers, by the rules of Redis. */
final class Text {
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?+([0-9]++\\.?+[0-9]*+|\\.[0-9]++)([eE][+-]?+[0-9]++)?+");

  private Text() {}

  /** Maps each byte to one character, so that no byte is lost. */
  static String of(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  static String lowerCase(byte[] bytes) {
    return of(bytes).toLowerCase(Locale.ROOT);
  }

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  static byte[] bytes(long number) {
    return bytes(Long.toString(number));
  }

  /** Returns the shortest digits of a score, with an exponent if it is very large or small. */
  static byte[] bytes(double score) {
    if (Double.isInfinite(score)) {
      return bytes(score > 0 ? "inf" : "-inf");
    } else if (Math.abs(score) <= 0x1p62 && score == Math.rint(score)) {
      return bytes((long) score);
    }
    BigDecimal decimal = BigDecimal.valueOf(score).stripTrailingZeros();
    int exponent = decimal.precision() - decimal.scale() - 1;
    // These thresholds follow Redis's choice between plain and scientific notation.
    if (decimal.scale() <= 0
        ? decimal.scale() > -8
        : decimal.scale() < 7 || Math.abs(exponent) < 4) {
      return bytes(decimal.toPlainString());
    }
    String digits = decimal.scaleByPowerOfTen(-exponent).toPlainString();
    return bytes(digits + (exponent < 0 ? "e" : "e+") + exponent);
  }

  static long toLong(byte[] bytes) {
    return toLong(bytes, "ERR value is not an integer or out of range");
  }

  /** Parses an integer in its canonical form: without a plus sign, blanks or leading zeros. */
  static long toLong(byte[] bytes, String error) {
    try {
      long number = Long.parseLong(of(bytes));
      if (Arrays.equals(bytes(number), bytes)) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw new RedisError(error);
    }
    throw new RedisError(error);
  }

  static double toDouble(String text, String error) {
    if (text.matches("(?i)[+-]?inf(inity)?")) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    double number = DECIMAL.matcher(text).matches() ? Double.parseDouble(text) : Double.NaN;
    if (!Double.isFinite(number)) {
      throw new RedisError(error);
    }
    return number;
  }

  static long add(long value, long increment) {
    try {
      return Math.addExact(value, increment);
    } catch (ArithmeticException e) {
      throw new RedisError("ERR increment or decrement would overflow");
    }
  }
}
