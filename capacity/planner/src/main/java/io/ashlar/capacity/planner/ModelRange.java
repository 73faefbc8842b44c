package io.ashlar.capacity.planner;

/**
 * The distribution of an input or a result over the trials of a simulation. All numbers are in
 * {@link #unit()}. They are equal if the value depends on no range.
 *
 * @param low the 5th percentile
 * @param median the 50th percentile
 * @param high the 95th percentile; infinite if, for example, a queue is overloaded in more than 5%
 *     of the trials
 * @param mean the arithmetic mean, which is the expected value of a cost. If it lies outside the
 *     interval, a few extreme trials dominate it and it is unreliable.
 * @param unit the unit in which the model shows the value; empty for a plain number
 * @param text median and 90% interval, formatted for display, such as {@code 200 kB (100 to 400)}
 */
public record ModelRange(
    double low, double median, double high, double mean, String unit, String text) {
  /** {@return the median and the 90% interval, formatted for display} */
  @Override
  public String toString() {
    return text;
  }
}
