package io.ashlar.capacity.scalability;

import java.util.List;

/**
 * The measurements of a load test, and how they were read.
 *
 * @param points the measurements in the order of the files
 * @param format the tool whose format was recognized, such as {@code wrk}, or {@code CSV}
 * @param loadColumn name of the column that was taken for the load
 * @param throughputColumn name of the column that was taken for the throughput
 * @param notes sentences on what was skipped, derived or assumed; show them to the user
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
   * @param points see the record
   * @param format see the record
   * @param loadColumn see the record
   * @param throughputColumn see the record
   * @param notes see the record
   */
  public LoadTest {
    points = List.copyOf(points);
    notes = List.copyOf(notes);
  }
}
