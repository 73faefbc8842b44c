package io.ashlar.capacity.planner.plan;

import java.time.YearMonth;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The period of a model, over which costs are added up and limits are watched.
 *
 * @param bills the length of the period in months, which is the number of monthly bills
 * @param start its first month, or null if months are only numbered
 * @param limits name of the input that holds the limit, by the name of the entry that it limits
 */
public record Timeline(double bills, @Nullable YearMonth start, Map<String, String> limits) {
  /** The group of the inputs that hold the values of the limits. */
  public static final String LIMITS_GROUP = "Maximums of the forecast";

  /**
   * {@return the name of a month, such as {@code 2027-03} or {@code month 3}, by its index from 0}
   */
  public String month(int index) {
    return start == null ? "month " + (index + 1) : start.plusMonths(index).toString();
  }
}
