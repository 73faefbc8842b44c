package io.ashlar.sharding.jdbc;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The parameters of a prepared statement, kept until its physical statements are known. */
public final class Parameters {
  private final Map<Integer, Parameter<?>> byIndex = new TreeMap<>();

  /** One of the setters of a prepared statement. */
  interface Binder<T> {
    void bind(PreparedStatement statement, int index, T value) throws SQLException;
  }

  /** A value, its setter, and the SQL type to which the caller wants it converted, if any. */
  private record Parameter<T>(@Nullable T value, Binder<T> binder, @Nullable Integer sqlType) {
    @SuppressWarnings("NullAway") // JDBC's setters accept null.
    void bind(PreparedStatement statement, int index) throws SQLException {
      binder.bind(statement, index, value);
    }
  }

  /** Returns parameters as if each had been set by {@code setObject}. */
  public static Parameters of(Object... values) throws SQLException {
    Parameters parameters = new Parameters();
    for (int i = 0; i < values.length; i++) {
      parameters.set(i + 1, values[i], PreparedStatement::setObject);
    }
    return parameters;
  }

  <T> void set(int index, @Nullable T value, Binder<T> binder) throws SQLException {
    setAs(index, value, null, binder);
  }

  @SuppressWarnings("unchecked") // A copy has the JDBC type of its original.
  <T> void setAs(int index, @Nullable T value, @Nullable Integer sqlType, Binder<T> binder)
      throws SQLException {
    byIndex.put(index, new Parameter<>((T) ParameterCopies.of(value), binder, sqlType));
  }

  void clear() {
    byIndex.clear();
  }

  public Parameters copy() {
    Parameters copy = new Parameters();
    copy.byIndex.putAll(byIndex);
    return copy;
  }

  /** Returns the value of a parameter, counted from 1; null for SQL's null. */
  public @Nullable Object value(int index) throws SQLException {
    Object value = get(index).value();
    Integer target = get(index).sqlType();
    return value != null && target != null && !isKeptAs(value, target)
        ? new Converted(value)
        : value;
  }

  /** A value that the driver converts to another type, so that it says nothing about the shard. */
  private record Converted(Object value) {
    @Override
    public String toString() {
      return value + " converted by setObject";
    }
  }

  private static boolean isKeptAs(Object value, int target) {
    return switch (target) {
      case Types.OTHER, Types.ARRAY -> true;
      case Types.VARCHAR, Types.LONGVARCHAR -> value instanceof String;
      case Types.BIGINT, Types.NUMERIC -> value instanceof Number;
      case Types.INTEGER ->
          value instanceof Number number && number.longValue() == number.intValue();
      case Types.SMALLINT ->
          value instanceof Number number && number.longValue() == number.shortValue();
      default -> false;
    };
  }

  /** Returns a string that is equal for parameters of equal SQL types. */
  public String types() throws SQLException {
    StringBuilder types = new StringBuilder();
    for (Parameter<?> parameter : byIndex.values()) {
      Object value = parameter.value();
      types
          .append(parameter.binder().getClass())
          .append(value == null ? "" : typeOf(value))
          .append(parameter.sqlType());
    }
    return types.toString();
  }

  /** An SQL array and the driver's {@code PGobject} each stand for many types. */
  private static String typeOf(Object value) throws SQLException {
    if (value instanceof java.sql.Array array) {
      return array.getBaseTypeName() + "[]";
    }
    String name = value.getClass().getName();
    try {
      return name.startsWith("java.") || value.getClass().isArray()
          ? name
          : name + value.getClass().getMethod("getType").invoke(value);
    } catch (ReflectiveOperationException e) {
      return name;
    }
  }

  PreparedStatement bindAll(PreparedStatement statement) throws SQLException {
    for (Map.Entry<Integer, Parameter<?>> entry : byIndex.entrySet()) {
      entry.getValue().bind(statement, entry.getKey());
    }
    return statement;
  }

  /** Binds to each placeholder the parameter of an index, or none for 0. Returns the statement. */
  public PreparedStatement bind(List<Integer> indexes, PreparedStatement statement)
      throws SQLException {
    for (int i = 0; i < indexes.size(); i++) {
      if (indexes.get(i) > 0) {
        get(indexes.get(i)).bind(statement, i + 1);
      }
    }
    return statement;
  }

  private Parameter<?> get(int index) throws SQLException {
    Parameter<?> parameter = byIndex.get(index);
    if (parameter == null) {
      throw Errors.invalid("No value specified for parameter " + index + ".", "22023");
    }
    return parameter;
  }
}
