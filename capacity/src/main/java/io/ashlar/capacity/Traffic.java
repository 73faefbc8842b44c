package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;

/**
 * Estimates request rates from user counts. Use the daily average to size storage, and the peak to
 * size machines.
 */
public final class Traffic {
  private static final double SECONDS_PER_DAY = 86_400;

  private Traffic() {}

  /**
   * Returns the average load of a day: {@code users x requestsPerDay / 86,400}.
   *
   * @param users the number of daily active users
   * @param requestsPerDay the number of requests per user per day
   * @return requests per second
   */
  public static Rate average(double users, double requestsPerDay) {
    Checks.notNegative("users", users);
    Checks.notNegative("requestsPerDay", requestsPerDay);
    return Rate.perSecond(users * requestsPerDay / SECONDS_PER_DAY);
  }

  /**
   * Returns the load in the busiest seconds: the average times a factor.
   *
   * @param users the number of daily active users
   * @param requestsPerDay the number of requests per user per day
   * @param peakFactor the peak as a multiple of the average, at least 1; 2 to 5 is common
   * @return requests per second
   */
  public static Rate peak(double users, double requestsPerDay, double peakFactor) {
    Checks.atLeast("peakFactor", peakFactor, 1);
    return average(users, requestsPerDay).times(peakFactor);
  }

  /**
   * Converts queries to transactions. Systems are compared by transactions, which users wait for,
   * but databases are sized for queries.
   *
   * @param queries queries per second
   * @param queriesPerTransaction above zero
   * @return transactions per second
   */
  public static Rate transactions(Rate queries, double queriesPerTransaction) {
    return Rate.perSecond(
        queries.perSecond() / Checks.positive("queriesPerTransaction", queriesPerTransaction));
  }
}
