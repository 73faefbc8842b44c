package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.NumberFormatter;
import java.math.BigDecimal;

/**
 * A percentage. It may exceed 100%, for example as a growth rate.
 *
 * @param fraction 0.2 for 20%, finite and not negative
 */
public record Percent(double fraction) implements Comparable<Percent> {
  private static final double HUNDRED = 100;

  /**
   * Creates a percentage from a fraction.
   *
   * @param fraction 0.2 for 20%, finite and not negative
   * @throws IllegalArgumentException if the value is out of range
   */
  public Percent {
    fraction = Checks.notNegative("fraction", fraction);
  }

  /**
   * Creates a percentage.
   *
   * @param percent 20 for 20%
   * @return the share
   */
  public static Percent of(double percent) {
    // In decimal arithmetic, because 99.9 / 100 is not 0.999 in binary floating point.
    BigDecimal exact = BigDecimal.valueOf(Checks.notNegative("percent", percent));
    return new Percent(exact.movePointLeft(2).doubleValue());
  }

  /**
   * {@return 100% minus this percentage, such as the miss ratio for a hit ratio}
   *
   * @throws IllegalArgumentException if this is more than 100%
   */
  public Percent rest() {
    if (fraction > 1) {
      throw new IllegalArgumentException("share=" + this + ", must be at most 100 %");
    }
    return new Percent(1 - fraction);
  }

  /**
   * Returns this share of a number.
   *
   * @param whole any finite number
   * @return the product
   */
  public double times(double whole) {
    return fraction * Checks.finite("whole", whole);
  }

  @Override
  public int compareTo(Percent other) {
    return Double.compare(fraction, other.fraction);
  }

  /** {@return the share as text, such as {@code 63.4 %}} */
  @Override
  public String toString() {
    return NumberFormatter.percent(fraction * HUNDRED) + " %";
  }
}
