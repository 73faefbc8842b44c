package io.ashlar.capacity.cost;

import io.ashlar.capacity.Money;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.reliability.Availability;

/**
 * A kind of machine that one can buy or rent.
 *
 * @param limit load that one carries with good response times, above zero
 * @param monthly price for a month, above zero
 * @param availability of one machine by itself, its zone not counted
 */
public record Machine(Rate limit, Money monthly, Availability availability) {

  /**
   * Creates a kind of machine.
   *
   * @param limit load that one carries with good response times, above zero
   * @param monthly price for a month, above zero
   * @param availability of one machine by itself, its zone not counted
   * @throws IllegalArgumentException if limit or price is zero
   */
  public Machine {
    if (limit.perSecond() == 0 || monthly.amount().signum() <= 0) {
      throw new IllegalArgumentException(
          "limit=" + limit + ", monthly=" + monthly + ", must be above zero");
    }
  }
}
