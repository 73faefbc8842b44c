package io.ashlar.sharding.sql;

import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Generated SQL with its parameters. Not thread-safe. */
final class Command {
  private final StringBuilder sql = new StringBuilder();
  private final List<@Nullable Object> parameters = new ArrayList<>();

  /** A parameter that becomes an array once there is a connection to create it. */
  private record Elements(String type, Collection<?> values) {}

  Command add(String text) {
    sql.append(text);
    return this;
  }

  /** Adds SQL that contains one placeholder. */
  Command addWithParameter(String text, @Nullable Object parameter) {
    parameters.add(parameter);
    return add(text);
  }

  /**
   * Adds a value for a column of some type. A literal is written as a literal rather than a
   * parameter, so that PostgreSQL infers its type as usual, and can match it with a partial index.
   */
  Command add(Value value, String columnType) {
    Object content = value.content();
    if (value.isLiteral()) {
      return add(content instanceof String text ? Jdbc.literal(text) : String.valueOf(content));
    }
    String elementType =
        switch (columnType) {
          case "_text" -> "text";
          case "int2", "int4" -> "int8"; // A number that is too large must just not match.
          default -> columnType;
        };
    return addWithParameter(
        "?", content instanceof Collection<?> values ? new Elements(elementType, values) : content);
  }

  /** Sets the parameters of a statement that was prepared from {@link #toString}. */
  void bind(PreparedStatement statement) throws SQLException {
    for (int i = 0; i < parameters.size(); i++) {
      Object parameter = parameters.get(i);
      if (parameter instanceof Elements array) {
        boolean isBinary =
            array.type().equals("bytea")
                && array.values().stream()
                    .allMatch(value -> value == null || value instanceof byte[]);
        Object[] values =
            isBinary ? array.values().toArray(new byte[0][]) : array.values().toArray();
        parameter = statement.getConnection().createArrayOf(array.type(), values);
      }
      statement.setObject(i + 1, parameter);
    }
  }

  @Override
  public String toString() {
    return sql.toString();
  }
}
