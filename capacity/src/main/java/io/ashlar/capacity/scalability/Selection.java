package io.ashlar.capacity.scalability;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The columns and rows of a load test to use. Immutable.
 *
 * @param load name of the column with the load, or empty to find it
 * @param throughput name of the column with the throughput, or empty to find it
 * @param where a map from column name to the value that a row must have; {@code *} accepts every
 *     value, and a JMH benchmark may be named by a suffix of its qualified name
 */
public record Selection(
    Optional<String> load, Optional<String> throughput, Map<String, String> where) {
  /** Finds both columns by their names and uses all rows. */
  public static final Selection ALL = new Selection(Optional.empty(), Optional.empty(), Map.of());

  /**
   * Creates a selection.
   *
   * @param load name of the column with the load, or empty to find it
   * @param throughput name of the column with the throughput, or empty to find it
   * @param where a map from column name to the value that a row must have
   */
  public Selection {
    where = Collections.unmodifiableMap(new LinkedHashMap<>(where));
  }

  /**
   * Names the column with the load.
   *
   * @param column its name in the file
   * @return the changed selection
   */
  public Selection withLoad(String column) {
    return new Selection(Optional.of(column), throughput, where);
  }

  /**
   * Names the column with the throughput.
   *
   * @param column its name in the file
   * @return the changed selection
   */
  public Selection withThroughput(String column) {
    return new Selection(load, Optional.of(column), where);
  }

  /**
   * Keeps only the rows that have the given value in a column.
   *
   * @param column its name in the file
   * @param value the value, or {@code *} to declare that the column does not distinguish systems
   * @return the changed selection
   */
  public Selection withRows(String column, String value) {
    Map<String, String> conditions = new LinkedHashMap<>(where);
    conditions.put(column, value);
    return new Selection(load, throughput, conditions);
  }
}
