package io.ashlar.capacity.planner;

import io.ashlar.capacity.Percent;
import java.time.YearMonth;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * A forecast of when a model entry reaches its limit.
 *
 * @param name name of the entry
 * @param limit its limit
 * @param probabilities for each month of the model's period, the probability that the limit has
 *     been reached by the end of that month; one element if nothing grows
 * @param start the first month of the period; empty if the model states none
 */
public record LimitForecast(
    String name, ModelValue limit, List<Percent> probabilities, Optional<YearMonth> start) {
  /**
   * Creates a forecast.
   *
   * @param name name of the entry
   * @param limit its limit
   * @param probabilities the cumulative probability of reaching the limit, for each month
   * @param start the first month of the period; empty if the model states none
   */
  public LimitForecast {
    probabilities = List.copyOf(probabilities);
  }

  /** {@return the probability that the limit is reached within the model's period} */
  public Percent probability() {
    return probabilities.getLast();
  }

  /**
   * Returns the month by which the limit has been reached with at least the given probability.
   *
   * @param probability 50% for the median, 5% for a conservative planning date
   * @return the month, from 1; empty if the probability stays lower during the whole period
   */
  public OptionalInt month(Percent probability) {
    return IntStream.rangeClosed(1, probabilities.size())
        .filter(month -> probabilities.get(month - 1).compareTo(probability) >= 0)
        .findFirst();
  }

  /**
   * Returns {@link #month} as a date.
   *
   * @param probability 50% for the median, 5% for a conservative planning date
   * @return the month; empty if the probability stays lower during the whole period
   * @throws IllegalStateException if the model has no {@code start}
   */
  public Optional<YearMonth> date(Percent probability) {
    YearMonth first =
        start.orElseThrow(
            () -> new IllegalStateException("the model has no dates; add `start: 2027-01` to it"));
    return month(probability).stream().mapToObj(month -> first.plusMonths(month - 1L)).findFirst();
  }
}
