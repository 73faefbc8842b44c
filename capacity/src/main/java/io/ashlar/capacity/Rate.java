package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.internal.Seconds;
import java.time.Duration;

/**
 * How often something happens: requests, queries, transactions or images per second.
 *
 * @param perSecond finite and not negative
 */
public record Rate(double perSecond) implements Comparable<Rate> {

  /**
   * Creates a rate.
   *
   * @param perSecond finite and not negative
   * @throws IllegalArgumentException if the value is out of range
   */
  public Rate {
    perSecond = Checks.notNegative("perSecond", perSecond);
  }

  /**
   * Creates a rate.
   *
   * @param count the number of events per second, finite and not negative
   * @return the rate
   */
  public static Rate perSecond(double count) {
    return new Rate(count);
  }

  /**
   * Creates a rate from a count and a time, such as 20 million a day.
   *
   * @param count finite and not negative
   * @param time above zero
   * @return the rate
   */
  public static Rate of(double count, Duration time) {
    return new Rate(Checks.notNegative("count", count) / seconds(time));
  }

  /**
   * Adds a rate.
   *
   * @param other the rate to add
   * @return the sum
   */
  public Rate plus(Rate other) {
    return new Rate(perSecond + other.perSecond);
  }

  /**
   * Multiplies the rate.
   *
   * @param factor finite and not negative
   * @return the product
   */
  public Rate times(double factor) {
    return new Rate(perSecond * Checks.notNegative("factor", factor));
  }

  /**
   * Returns the number of events in the given time.
   *
   * @param time not negative
   * @return the count, not rounded
   */
  public double times(Duration time) {
    return perSecond * fraction(time);
  }

  /**
   * {@return the bandwidth of transfers at this rate}
   *
   * @param transfer the size of each
   */
  public DataRate times(DataSize transfer) {
    return transfer.times(this);
  }

  /**
   * Divides by a rate.
   *
   * @param part above zero
   * @return the ratio of this rate to {@code part}
   */
  public double dividedBy(Rate part) {
    return perSecond / Checks.positive("part", part.perSecond);
  }

  @Override
  public int compareTo(Rate other) {
    return Double.compare(perSecond, other.perSecond);
  }

  /** {@return the rate per second, such as {@code 231,481/s}} */
  @Override
  public String toString() {
    return NumberFormatter.number(perSecond) + "/s";
  }

  static double seconds(Duration time) {
    return Checks.positive("time", fraction(time));
  }

  static double fraction(Duration time) {
    return Checks.notNegative("time", Seconds.of(time));
  }
}
