package io.ashlar.capacity.internal;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;

/**
 * Writes numbers for readers: five significant digits, thousands separated by commas, all digits of
 * a large integer. The same in every locale.
 */
public final class NumberFormatter {
  private static final int DIGITS = 5;
  private static final List<String> DECIMAL =
      List.of("B", "kB", "MB", "GB", "TB", "PB", "EB", "ZB", "YB");
  private static final List<String> BINARY =
      List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB", "ZiB", "YiB");
  private static final List<String> BITS =
      List.of("bps", "kbps", "Mbps", "Gbps", "Tbps", "Pbps", "Ebps");

  /** A value this close to 1 or 100, relatively, is taken for floating-point noise. */
  private static final double NOISE = 1e-13;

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
    double size = Math.abs(value);
    if (size < 1e-4 || size >= 1e15) {
      return String.format(Locale.ROOT, "%.4g", value);
    }
    if (value > 0.99999 && value < 1 - NOISE) {
      return below(1, 1 - value);
    }
    int integerDigits = (int) Math.floor(Math.log10(size)) + 1;
    int decimals = Math.max(0, DIGITS - integerDigits);
    return grouped(
        BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP).stripTrailingZeros());
  }

  /**
   * Returns a percentage without its sign. A share below 100% is never rounded to 100.
   *
   * @param percent 20 for 20%
   * @return the text
   */
  public static String percent(double percent) {
    return percent > 99.9 && percent < 100 * (1 - NOISE)
        ? below(100, 100 - percent)
        : number(percent > 99.9 && percent < 100 ? 100 : percent);
  }

  /**
   * {@return a percentage, given by its distance from 100, with three digits of that distance}
   *
   * @param gap the distance in percentage points
   */
  public static String percentBelowHundred(double gap) {
    return gap == 0 || gap >= 10 ? number(100 - gap) : below(100, gap);
  }

  private static String below(int whole, double gap) {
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
    double size = Math.abs(value);
    if (!(size >= 1e-4 && size < 1e15)) {
      return number(value);
    }
    BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(digits));
    double result = rounded.doubleValue();
    if (value < result && (result == 1 || result == 100)) {
      return result == 1 ? number(value) : percent(value);
    }
    int zeros = Math.abs(result) >= 1e9 ? 9 : Math.abs(result) >= 1e6 ? 6 : 0;
    return grouped(rounded.movePointLeft(zeros).stripTrailingZeros())
        + (zeros == 0 ? "" : zeros == 6 ? " M" : " G");
  }

  /**
   * {@return an amount of money with two decimals; amounts below one get more}
   *
   * @param value the number
   */
  public static String money(double value) {
    double size = Math.abs(value);
    if (!(size < Double.POSITIVE_INFINITY)) {
      return number(value);
    }
    if (size > 0 && size < 0.01) {
      return grouped(BigDecimal.valueOf(value).round(new MathContext(DIGITS)).stripTrailingZeros());
    }
    int decimals = size >= 10_000 ? 0 : size > 0 && size < 1 ? 4 : 2;
    return grouped(BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP));
  }

  /** Puts commas between thousands. A formatter would first load the data of a locale. */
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
   * @param binary whether to count in 1,024s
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
    double size = Math.abs(seconds);
    if (size == 0 || !(size < Double.POSITIVE_INFINITY)) {
      return number(seconds) + (size == 0 ? " s" : "");
    }
    if (size < 1e-6) {
      return number(seconds * 1e9) + " ns";
    }
    if (size < 1e-3) {
      return number(seconds * 1e6) + " us";
    }
    if (size < 1) {
      return number(seconds * 1e3) + " ms";
    }
    if (size < 120) {
      return number(seconds) + " s";
    }
    if (size < 7_200) {
      return number(seconds / 60) + " min";
    }
    if (size < 172_800) {
      return number(seconds / 3_600) + " h";
    }
    return number(seconds / 86_400) + " days";
  }

  private static String scaled(double value, List<String> units, double step) {
    int unit = 0;
    double rest = value;
    while (Math.abs(rest) >= step && unit < units.size() - 1) {
      rest /= step;
      unit++;
    }
    return number(rest) + " " + units.get(unit);
  }
}
