package io.ashlar.capacity.internal;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;

/**
 * Formats numbers for people to read. By default, a number has five significant digits and commas
 * between thousands, but the digits before the decimal point are all kept. The result is the same
 * in every locale.
 */
public final class NumberFormatter {
  private static final int DIGITS = 5;
  private static final List<String> DECIMAL =
      List.of("B", "kB", "MB", "GB", "TB", "PB", "EB", "ZB", "YB");
  private static final List<String> BINARY =
      List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB", "ZiB", "YiB");
  private static final List<String> BITS =
      List.of("bps", "kbps", "Mbps", "Gbps", "Tbps", "Pbps", "Ebps");

  /**
   * A value whose relative distance from 1 or 100 is at most this is treated as exactly 1 or 100,
   * because the difference is probably a floating-point rounding error.
   */
  private static final double ROUNDING_TOLERANCE = 1e-13;

  private NumberFormatter() {}

  /**
   * Returns the number with five significant digits and without trailing zeros. A value just below
   * 1 gets more digits, because it may be an availability.
   *
   * @param value the number
   * @return the text
   */
  public static String number(double value) {
    if (Double.isNaN(value) || Double.isInfinite(value)) {
      return Double.isNaN(value) ? "undefined" : value > 0 ? "unlimited" : "-unlimited";
    }
    if (value == 0) {
      return "0";
    }
    double magnitude = Math.abs(value);
    if (magnitude < 1e-4 || magnitude >= 1e15) {
      return String.format(Locale.ROOT, "%.4g", value);
    }
    if (value > 0.99999 && value < 1 - ROUNDING_TOLERANCE) {
      return subtractRoundedGap(1, 1 - value);
    }
    int integerDigits = (int) Math.floor(Math.log10(magnitude)) + 1;
    int decimals = Math.max(0, DIGITS - integerDigits);
    return grouped(
        BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP).stripTrailingZeros());
  }

  /**
   * Returns a percentage without the percent sign. A value below 100 is not rounded up to 100,
   * unless the difference is only a floating-point rounding error.
   *
   * @param percent 20 for 20%
   * @return the text
   */
  public static String percent(double percent) {
    return percent > 99.9 && percent < 100 * (1 - ROUNDING_TOLERANCE)
        ? subtractRoundedGap(100, 100 - percent)
        : number(percent > 99.9 && percent < 100 ? 100 : percent);
  }

  /**
   * Formats the percentage {@code 100 - gap}, without the percent sign. A gap below 10 keeps three
   * significant digits, so a gap of 0.000123 yields {@code 99.999877}.
   *
   * @param gap the distance from 100, in percentage points
   * @return the formatted percentage
   */
  public static String percentBelowHundred(double gap) {
    return gap == 0 || gap >= 10 ? number(100 - gap) : subtractRoundedGap(100, gap);
  }

  /**
   * Formats {@code whole - gap} after rounding the gap to three significant digits. The subtraction
   * is exact, so even a tiny gap remains visible.
   */
  private static String subtractRoundedGap(int whole, double gap) {
    BigDecimal rounded = BigDecimal.valueOf(gap).round(new MathContext(3));
    return BigDecimal.valueOf(whole).subtract(rounded).stripTrailingZeros().toPlainString();
  }

  /**
   * {@return a sampled value with few significant digits, such as {@code 1.19 M}}
   *
   * @param value the number
   * @param digits the number of significant digits
   */
  public static String rounded(double value, int digits) {
    double magnitude = Math.abs(value);
    if (!(magnitude >= 1e-4 && magnitude < 1e15)) {
      return number(value);
    }
    BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(digits));
    double result = rounded.doubleValue();
    // Avoid rounding up to 1 or 100, because the value may be an availability.
    if (value < result && (result == 1 || result == 100)) {
      return result == 1 ? number(value) : percent(value);
    }
    // Abbreviate billions (10^9) as G and millions (10^6) as M.
    int exponent = Math.abs(result) >= 1e9 ? 9 : Math.abs(result) >= 1e6 ? 6 : 0;
    return grouped(rounded.movePointLeft(exponent).stripTrailingZeros())
        + (exponent == 0 ? "" : exponent == 6 ? " M" : " G");
  }

  /**
   * Formats an amount of money, usually with two decimals. An amount of 10,000 or more has no
   * decimals, an amount from 0.01 to below 1 has four, and a smaller nonzero amount has up to five
   * significant digits.
   *
   * @param value the amount
   * @return the formatted amount, without a currency symbol
   */
  public static String money(double value) {
    double magnitude = Math.abs(value);
    if (!(magnitude < Double.POSITIVE_INFINITY)) {
      return number(value);
    }
    if (magnitude > 0 && magnitude < 0.01) {
      return grouped(BigDecimal.valueOf(value).round(new MathContext(DIGITS)).stripTrailingZeros());
    }
    int decimals = magnitude >= 10_000 ? 0 : magnitude > 0 && magnitude < 1 ? 4 : 2;
    return grouped(BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP));
  }

  /** Puts commas between thousands. The JDK's formatters would first have to load locale data. */
  private static String grouped(BigDecimal value) {
    StringBuilder text = new StringBuilder(value.abs().toPlainString());
    int point = text.indexOf(".");
    for (int i = (point < 0 ? text.length() : point) - 3; i > 0; i -= 3) {
      text.insert(i, ',');
    }
    return (value.signum() < 0 ? "-" : "") + text;
  }

  /**
   * {@return a size such as {@code 29.2 PB}, or {@code 256 GiB} if it is a binary one}
   *
   * @param bytes the size in bytes
   * @param binary whether to use binary units, which are powers of 1,024
   */
  public static String bytes(double bytes, boolean binary) {
    return scaled(bytes, binary ? BINARY : DECIMAL, binary ? 1024 : 1000);
  }

  /**
   * {@return a rate such as {@code 1.5 Gbps}}
   *
   * @param bits bits per second
   */
  public static String bitsPerSecond(double bits) {
    return scaled(bits, BITS, 1000);
  }

  /**
   * {@return a time such as {@code 16.7 ms} or {@code 43.2 min}}
   *
   * @param seconds the time in seconds
   */
  public static String seconds(double seconds) {
    double magnitude = Math.abs(seconds);
    if (magnitude == 0 || !(magnitude < Double.POSITIVE_INFINITY)) {
      return number(seconds) + (magnitude == 0 ? " s" : "");
    }
    if (magnitude < 1e-6) {
      return number(seconds * 1e9) + " ns";
    }
    if (magnitude < 1e-3) {
      return number(seconds * 1e6) + " us";
    }
    if (magnitude < 1) {
      return number(seconds * 1e3) + " ms";
    }
    // Minutes, hours and days are used only from two of that unit: 120 s, 7,200 s and 172,800 s.
    if (magnitude < 120) {
      return number(seconds) + " s";
    }
    if (magnitude < 7_200) {
      return number(seconds / 60) + " min";
    }
    if (magnitude < 172_800) {
      return number(seconds / 3_600) + " h";
    }
    return number(seconds / 86_400) + " days";
  }

  private static String scaled(double value, List<String> units, double step) {
    int unit = 0;
    double scaledValue = value;
    while (Math.abs(scaledValue) >= step && unit < units.size() - 1) {
      scaledValue /= step;
      unit++;
    }
    return number(scaledValue) + " " + units.get(unit);
  }
}
