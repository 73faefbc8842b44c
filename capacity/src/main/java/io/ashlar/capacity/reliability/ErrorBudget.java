package io.ashlar.capacity.reliability;

import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.Seconds;
import java.time.Duration;

/**
 * The downtime that an objective allows in a window: 43.2 minutes in 30 days at 99.9%.
 *
 * @param objective the availability that was promised, below 100%
 * @param window the time over which availability is measured
 */
public record ErrorBudget(Availability objective, Duration window) {

  /**
   * Creates a budget.
   *
   * @param objective the availability that was promised, below 100%
   * @param window the time over which availability is measured
   * @throws IllegalArgumentException if the objective is 100%, which leaves no budget, or the
   *     window is not above zero
   */
  public ErrorBudget {
    if (objective.unavailability() == 0) {
      throw new IllegalArgumentException(
          "objective=100 %, must be below 100 %: it leaves no budget");
    }
    if (window.isNegative() || window.isZero()) {
      throw new IllegalArgumentException("window=" + window + ", must be above zero");
    }
  }

  /** {@return the whole budget: the time that the service may be down} */
  public Duration allowed() {
    return objective.downtime(window);
  }

  /**
   * Returns what is left of the budget.
   *
   * @param downtime downtime so far, not negative
   * @return the remaining budget; negative if it is overdrawn
   */
  public Duration left(Duration downtime) {
    Checks.notNegative("downtime", Seconds.of(downtime));
    return allowed().minus(downtime);
  }

  /**
   * Returns the burn rate, which is how many times faster than allowed the budget is being spent.
   *
   * @param errors share of requests that fail now, between 0 and 1
   * @return 1 if the budget lasts exactly for the window, 14.4 if a 30-day budget is used up in 50
   *     hours
   */
  public double burnRate(double errors) {
    return Checks.between("errors", errors, 0, 1) / objective.unavailability();
  }
}
