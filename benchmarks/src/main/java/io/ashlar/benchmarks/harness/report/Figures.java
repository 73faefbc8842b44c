package io.ashlar.benchmarks.harness.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Formats numbers for readers: three significant digits, no exponent, and the same in all locales.
 */
final class Figures {
  private static final MathContext DIGITS = new MathContext(3, RoundingMode.HALF_EVEN);

  private Figures() {}

  /** Returns the value with three significant digits; whole numbers keep all of theirs. */
  static String number(double value) {
    if (!Double.isFinite(value)) {
      return "-";
    }
    if (Math.abs(value) < 5e-4) {
      return "0";
    }
    BigDecimal rounded =
        Math.abs(value) >= 1000
            ? BigDecimal.valueOf(Math.round(value))
            : new BigDecimal(value).round(DIGITS).stripTrailingZeros();
    return rounded.toPlainString();
  }

  /** Returns a ratio, for example {@code 1.83x}, or a dash if there is none. */
  static String ratio(@Nullable Double value) {
    return value == null ? "-" : fixed(value) + "\u00d7";
  }

  /** Returns an interval, for example {@code 1.71 to 1.95}; empty if there is none. */
  static String interval(@Nullable Double low, @Nullable Double high) {
    return low == null || high == null ? "" : fixed(low) + " to " + fixed(high);
  }

  /** Keeps trailing zeros, so that ratios are aligned: 1.00, 12.0, 120. */
  private static String fixed(double value) {
    if (value >= 1000 || value == 0) {
      return number(value);
    }
    // Rounded first, because 0.9996 is 1.00 and not 1.000.
    double rounded = new BigDecimal(value).round(DIGITS).doubleValue();
    int decimals = Math.max(0, 2 - (int) Math.floor(Math.log10(Math.abs(rounded))));
    return String.format(Locale.ROOT, "%." + decimals + "f", rounded);
  }
}
