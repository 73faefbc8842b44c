package io.ashlar.sharding;

import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Converts a row of a query's result.
 *
 * @param <T> the type of the converted row
 */
@FunctionalInterface
public interface RowMapper<T extends @Nullable Object> {
  /**
   * Converts the current row.
   *
   * @param row the driver's result set, which must not be advanced or kept
   * @return the converted row
   * @throws SQLException if a column cannot be read
   */
  T map(ResultSet row) throws SQLException;
}
