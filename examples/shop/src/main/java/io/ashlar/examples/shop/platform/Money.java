package io.ashlar.examples.shop.platform;

import java.math.BigDecimal;
import java.util.Locale;

/** Formats amounts. The shop has one currency, and counts in cents. */
public final class Money {
  private Money() {}

  /** {@return an amount such as {@code 12.50}} */
  public static String decimal(long cents) {
    return BigDecimal.valueOf(cents, 2).toPlainString();
  }

  /** {@return an amount such as {@code $1,234.50}} */
  public static String format(long cents) {
    return String.format(Locale.US, "$%,.2f", BigDecimal.valueOf(cents, 2));
  }
}
