package io.ashlar.capacity.planner;

/**
 * The value of an input or a result in the first month, with every input at its median.
 *
 * @param name name in the model
 * @param number the value in {@link #unit()}
 * @param unit the unit in which the model shows it, such as {@code TB/day}; empty for a plain
 *     number
 * @param baseValue the value in bytes, seconds and currency units, without a prefix
 * @param text number and unit, formatted for display, such as {@code 694,444 reads/s}
 */
public record ModelValue(String name, double number, String unit, double baseValue, String text) {

  /** {@return number and unit, formatted for display} */
  @Override
  public String toString() {
    return text;
  }
}
