package io.ashlar.capacity.planner.text;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A number as people write it. This is the module's only parser of numbers: formulas, cells of load
 * tests and options all use it, so that a text has the same value everywhere.
 *
 * <p>{@link #at} reads only the start of a text, so its caller must check what follows.
 *
 * @param digits the value without the multiplier: 1.72 for {@code 1.72k}
 * @param multiplier 1,000 for {@code 1.72k}; 1 if there is none
 * @param end index of the first character after the number
 */
public record Numeral(BigDecimal digits, BigDecimal multiplier, int end) {
  private static final Pattern MULTIPLIER =
      Pattern.compile(
          "\\h*+(?:([kKMGT]|bn|(?i:thousand|million|billion|trillion))(?![A-Za-z])"
              + "|([十百千万萬]?[万萬亿億]|千))");

  // The repetitions are bounded, so that no text can overflow the matcher's stack.
  private static final String GROUPED = "[1-9]\\d{0,2}([,'’\\h])\\d{3}(?:\\1\\d{3}){0,9}(?!\\d)";
  private static final String PLAIN = "\\d{1,99}+(?:_\\d{1,99}+){0,9}";
  private static final String FRACTION = "\\.\\d{1,99}+";
  private static final Pattern NUMBER =
      Pattern.compile(
          ("(?:(?:" + GROUPED + "|" + PLAIN + ")(?:" + FRACTION + ")?|" + FRACTION + ")")
              + "(?:[eE][+-]?\\d{1,3}(?!\\d))?");

  /**
   * Reads a text that is one number, with an optional sign.
   *
   * @throws NumberFormatException if any part of the text is not part of the number
   */
  public static BigDecimal parse(String text) {
    String number = text.strip();
    boolean isNegative = number.startsWith("-");
    Numeral numeral = at(number, isNegative || number.startsWith("+") ? 1 : 0);
    if (numeral == null || numeral.end < number.length()) {
      throw new NumberFormatException("'" + text + "' is not a number, such as 1,500.25 or 1.5k");
    }
    return isNegative ? numeral.value().negate() : numeral.value();
  }

  /** {@return the number that begins at an index, or null if none does} */
  public static @Nullable Numeral at(String text, int start) {
    Matcher number = NUMBER.matcher(text).region(start, text.length());
    if (!number.lookingAt()) {
      return null;
    }
    String digits = number.group().replaceAll("[^0-9eE+\\-.]", "");
    Numeral factor = multiplierAt(text, number.end());
    return new Numeral(
        new BigDecimal(digits),
        factor == null ? BigDecimal.ONE : factor.multiplier,
        factor == null ? number.end() : factor.end);
  }

  /** {@return a multiplier without digits, as in "per million", or null if there is none} */
  public static @Nullable Numeral multiplierAt(String text, int start) {
    Matcher word = MULTIPLIER.matcher(text).region(start, text.length());
    if (!word.lookingAt()) {
      return null;
    }
    int exponent =
        word.group(1) != null
            ? powerOfTen(word.group(1))
            : word.group(2).chars().map(Numeral::powerOfTen).sum();
    return new Numeral(BigDecimal.ONE, BigDecimal.TEN.pow(exponent), word.end());
  }

  /** {@return the exact value} */
  public BigDecimal value() {
    return digits.multiply(multiplier);
  }

  public boolean hasMultiplier() {
    return multiplier.compareTo(BigDecimal.ONE) != 0;
  }

  private static int powerOfTen(String word) {
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "k", "thousand" -> 3;
      case "m", "million" -> 6;
      case "g", "bn", "billion" -> 9;
      default -> 12; // T, trillion
    };
  }

  /** Returns the power of ten of a Chinese or Japanese numeral. */
  private static int powerOfTen(int character) {
    return switch (character) {
      case '十' -> 1;
      case '百' -> 2;
      case '千' -> 3;
      case '万', '萬' -> 4;
      default -> 8; // 亿, 億
    };
  }
}
