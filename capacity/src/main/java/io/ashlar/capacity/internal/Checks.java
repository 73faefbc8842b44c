package io.ashlar.capacity.internal;

/** Validates arguments. Each exception message includes the argument's name and value. */
public final class Checks {
  private Checks() {}

  /**
   * {@return the value, which must be finite}
   *
   * @param name the name of the argument
   * @param value the number
   */
  public static double finite(String name, double value) {
    return checked(Double.isFinite(value), name, value, "finite");
  }

  /**
   * {@return the value, which must be finite and at least 0}
   *
   * @param name the name of the argument
   * @param value the number
   */
  public static double notNegative(String name, double value) {
    return atLeast(name, value, 0);
  }

  /**
   * {@return the value, which must be finite and above 0}
   *
   * @param name the name of the argument
   * @param value the number
   */
  public static double positive(String name, double value) {
    return checked(value > 0 && Double.isFinite(value), name, value, "finite and above 0");
  }

  /**
   * {@return the value, which must be finite and at least {@code min}}
   *
   * @param name the name of the argument
   * @param value the number
   * @param min the smallest valid value
   */
  public static double atLeast(String name, double value, int min) {
    if (!(value >= min && Double.isFinite(value))) {
      throw rejected(name, value, "finite and at least " + min);
    }
    return value + 0.0; // turns -0.0 into 0.0, so that equal quantities are equal records
  }

  /**
   * {@return the value, which must be from {@code min} to {@code max}}
   *
   * @param name the name of the argument
   * @param value the number
   * @param min the smallest valid value
   * @param max the largest valid value
   */
  public static double between(String name, double value, long min, long max) {
    if (!(value >= (double) min && value <= (double) max)) {
      throw rejected(name, value, "between " + min + " and " + max);
    }
    return value + 0.0;
  }

  /**
   * Checks that a count is from {@code min} to {@code max}.
   *
   * @param name the name of the argument
   * @param value the number
   * @param min the smallest valid value
   * @param max the largest valid value
   */
  public static void count(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw rejected(name, value, value < min ? "at least " + min : "at most " + max);
    }
  }

  private static double checked(boolean isValid, String name, double value, String range) {
    if (!isValid) {
      throw rejected(name, value, range);
    }
    return value;
  }

  private static IllegalArgumentException rejected(String name, Number value, String range) {
    return new IllegalArgumentException(name + "=" + value + ", must be " + range);
  }
}
