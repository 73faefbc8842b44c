package io.ashlar.benchmarks.harness.fork;

/** The rate of the requests that a count makes by a schedule, as the harness sets it. */
public final class Schedule {
  /**
   * The name under which a count without a schedule returns the highest rate, in requests a second.
   */
  public static final String RATE = "rate";

  private static final String PROPERTY = "io.ashlar.benchmarks.rate";

  private Schedule() {}

  /** Returns the flag that gives a child JVM its rate. */
  public static String flag(String rate) {
    return "-D" + PROPERTY + "=" + rate;
  }

  /** Returns the requests a second; 0 without a schedule. */
  public static double rate() {
    return Double.parseDouble(System.getProperty(PROPERTY, "0"));
  }
}
