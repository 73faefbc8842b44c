package io.ashlar.capacity.reliability;

import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.internal.Seconds;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;

/**
 * The fraction of time during which a component or system is up.
 *
 * <p>Replicas improve availability only to the extent that they fail independently. Machines of one
 * zone share its power, its network and its operator's mistakes, so every method that combines
 * replicas also takes the availability of their shared dependencies.
 *
 * <p>The value is kept as unavailability, so that eleven nines lose no digits.
 *
 * @param unavailability fraction of time in which it does not work, between 0 and 1
 */
public record Availability(double unavailability) implements Comparable<Availability> {
  /**
   * An availability of 100%. Pass it as the shared availability of replicas that fail
   * independently.
   */
  public static final Availability ALWAYS = new Availability(0);

  private static final double HUNDRED = 100;

  /**
   * Creates an availability.
   *
   * @param unavailability share of time in which it does not work, between 0 and 1
   * @throws IllegalArgumentException if the value is not between 0 and 1
   */
  public Availability {
    unavailability = Checks.between("unavailability", unavailability, 0, 1);
  }

  /**
   * Creates an availability.
   *
   * @param percent 99.9 for three nines
   * @return the availability
   * @throws IllegalArgumentException if it is not between 0 and 100
   */
  public static Availability ofPercent(double percent) {
    Checks.between("percent", percent, 0, 100);
    // In decimal arithmetic, because each nine would cost a digit in binary floating point.
    BigDecimal gap = BigDecimal.valueOf(100).subtract(BigDecimal.valueOf(percent));
    return new Availability(gap.movePointLeft(2).doubleValue());
  }

  /**
   * Returns the availability of a chain that works only if every part does.
   *
   * @param parts the parts that a request needs
   * @return their product
   */
  public static Availability series(List<Availability> parts) {
    double logarithm = 0;
    for (Availability part : parts) {
      logarithm += Math.log1p(-part.unavailability);
    }
    return new Availability(-Math.expm1(logarithm));
  }

  /**
   * Returns the availability of a group that is up as long as at least one replica is.
   *
   * @param replicas at least 1
   * @param each availability of one replica by itself
   * @param shared availability of the shared dependencies, such as their zone; {@link #ALWAYS} only
   *     if no event stops more than one of them
   * @return the availability of the group
   */
  public static Availability parallel(int replicas, Availability each, Availability shared) {
    return atLeast(1, replicas, each, shared);
  }

  /**
   * {@return the availability of a group that works as long as enough of its members do, such as a
   * quorum or a fleet with spare servers}
   *
   * @param needed members that must work, at least 1
   * @param members all members, at least as many; beyond 10,000, fewer than eight digits are exact
   * @param each availability of one member by itself
   * @param shared availability of the shared dependencies, such as their zone
   * @throws IllegalArgumentException if more are needed than there are
   */
  public static Availability atLeast(
      int needed, int members, Availability each, Availability shared) {
    if (needed < 1 || needed > members) {
      throw new IllegalArgumentException(
          "needed=" + needed + ", must be between 1 and members=" + members);
    }
    double down = each.unavailability;
    if (down == 0 || down == 1) {
      return series(List.of(shared, each));
    }
    // The sum of the cases in which too many are down, each from the one before: no factorials.
    double term = members * Math.log(down); // all are down
    double sum = 0;
    for (int working = 0; working < needed; working++) {
      sum += Math.exp(term);
      term += Math.log((double) (members - working) / (working + 1)) + Math.log((1 - down) / down);
    }
    return series(List.of(shared, new Availability(Math.min(1, sum))));
  }

  /**
   * Returns the expected time without service.
   *
   * @param window not negative, for example 30 days
   * @return the downtime, to the nanosecond
   */
  public Duration downtime(Duration window) {
    return Seconds.toDuration(unavailability * Checks.notNegative("window", Seconds.of(window)));
  }

  /** {@return the value in percent: 99.9 for three nines} */
  public double percent() {
    return HUNDRED - unavailability * HUNDRED;
  }

  @Override
  public int compareTo(Availability other) {
    return Double.compare(other.unavailability, unavailability);
  }

  /**
   * {@return the percentage, with enough decimals to show three significant digits of the
   * unavailability, such as {@code 99.9975 %}}
   */
  @Override
  public String toString() {
    return NumberFormatter.percentBelowHundred(unavailability * HUNDRED) + " %";
  }
}
