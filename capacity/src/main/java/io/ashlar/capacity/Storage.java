package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;
import java.time.Duration;

/** Calculates the disk space needed to retain a stream of new data. */
public final class Storage {
  private static final double SECONDS_PER_YEAR = 365 * 86_400.0;

  private Storage() {}

  /**
   * Returns the storage for constant traffic.
   *
   * @param written the rate at which new data is written
   * @param kept how long data is kept
   * @param copies the replication factor, at least 1
   * @return the total size of all replicas
   */
  public static DataSize needed(DataRate written, Duration kept, double copies) {
    return needed(written, kept, copies, new Percent(0));
  }

  /**
   * Returns the storage for traffic that grows from year to year: the second year writes {@code 1 +
   * growth} times the data of the first, and so on. A year has 365 days.
   *
   * @param written new data at the rate of the first year
   * @param kept how long data is kept, counted from the start
   * @param copies the replication factor, at least 1
   * @param growthPerYear the annual growth of the write rate; 50% multiplies it by 1.5 each year
   * @return the total size of all replicas
   */
  public static DataSize needed(
      DataRate written, Duration kept, double copies, Percent growthPerYear) {
    Checks.atLeast("copies", copies, 1);
    double years = yearsOfFirst(Rate.fraction(kept) / SECONDS_PER_YEAR, growthPerYear.fraction());
    return written.times(Duration.ofDays(365)).times(years * copies);
  }

  /** {@return how many years at the first year's rate write as much as these growing ones} */
  private static double yearsOfFirst(double years, double growth) {
    // (1 + growth)^n - 1 for the whole years, without losing the digits of a small growth.
    double gain = Math.expm1(Math.floor(years) * Math.log1p(growth));
    return growth == 0 ? years : gain / growth + (years % 1) * (1 + gain);
  }
}
