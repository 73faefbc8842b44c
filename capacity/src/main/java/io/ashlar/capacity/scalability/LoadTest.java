package io.ashlar.capacity.scalability;

import java.util.List;

/**
 * The measurements of a load test, and how they were read.
 *
 * @param points the measurements in file order
 * @param format the tool whose format was recognized, such as {@code wrk}, or {@code CSV}
 * @param loadColumn name of the column that was taken for the load
 * @param throughputColumn name of the column that was taken for the throughput
 * @param notes messages that explain what was skipped, derived or assumed; show them to the user
 */
public record LoadTest(
    List<LoadPoint> points,
    String format,
    String loadColumn,
    String throughputColumn,
    List<String> notes) {
  /**
   * Creates a load test.
   *
   * @param points the measurements in the order of the files
   * @param format the tool whose format was recognized, such as {@code wrk}, or {@code CSV}
   * @param loadColumn name of the column that was taken for the load
   * @param throughputColumn name of the column that was taken for the throughput
   * @param notes messages that explain what was skipped, derived or assumed
   */
  public LoadTest {
    points = List.copyOf(points);
    notes = List.copyOf(notes);
  }
}
