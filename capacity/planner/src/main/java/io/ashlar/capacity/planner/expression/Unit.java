package io.ashlar.capacity.planner.expression;

/**
 * A unit as written in a model.
 *
 * @param text as written, for example {@code GB/day}; empty for a plain number
 * @param factor the size of this unit in base units (bytes, seconds, currency)
 * @param dimension what it measures
 * @param prefixes the family of its prefix
 */
public record Unit(String text, double factor, Dimension dimension, Prefixes prefixes) {
  public static final Unit NONE = new Unit("", 1, Dimension.NONE, Prefixes.NONE);

  /** {@return whether this unit is {@code %} or {@code percent}} */
  public boolean isPercent() {
    return text.equals("%") || text.equals("percent");
  }

  /** {@return a number with this unit, such as {@code 5 GB}, {@code 5/s} or {@code 5x}} */
  public static String join(String number, String unit) {
    boolean isAttached = unit.isEmpty() || unit.startsWith("/") || unit.equals("x");
    return number + (isAttached ? "" : " ") + unit;
  }

  /** Families of prefixes that should not be mixed. */
  public enum Prefixes {
    /** No data, or plain bytes. */
    NONE,
    /** kB, MB, GB. */
    DECIMAL,
    /** KiB, MiB, GiB. */
    BINARY
  }
}
