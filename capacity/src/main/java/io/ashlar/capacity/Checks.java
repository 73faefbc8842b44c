package io.ashlar.capacity;

/** Validates arguments. Each exception message includes the argument's name and value. */
final class Checks {
  private Checks() {}

  static double notNegative(String name, double value) {
    if (!(value >= 0 && value < Double.POSITIVE_INFINITY)) {
      throw new IllegalArgumentException(name + "=" + value + ", must be finite and at least 0");
    }
    return value;
  }

  static double positive(String name, double value) {
    if (!(value > 0 && value < Double.POSITIVE_INFINITY)) {
      throw new IllegalArgumentException(name + "=" + value + ", must be finite and above 0");
    }
    return value;
  }
}
