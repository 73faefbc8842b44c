package io.ashlar.sharding.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.Calendar;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The parameters of a prepared statement, kept until its physical statements are known. */
public final class Parameters {
  private final Map<Integer, Facade.Invocation> setters;

  /** Creates an empty set. */
  public Parameters() {
    this(new HashMap<>());
  }

  private Parameters(Map<Integer, Facade.Invocation> setters) {
    this.setters = setters;
  }

  /** Returns parameters as if each had been set by {@code setObject}. */
  public static Parameters of(Object... values) throws SQLException {
    Parameters parameters = new Parameters();
    for (int i = 0; i < values.length; i++) {
      parameters.set(setObject(), new Object[] {i + 1, values[i]});
    }
    return parameters;
  }

  private static Method setObject() {
    try {
      return PreparedStatement.class.getMethod("setObject", int.class, Object.class);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Records a setter. Streams and mutable values are copied, as the driver would do now. */
  @SuppressWarnings("JavaUtilDate") // JDBC's dates are its subclasses.
  void set(Method method, Object[] arguments) throws SQLException {
    Method setter = method;
    Object[] kept = arguments;
    Object value = arguments[1];
    if (value instanceof byte[] bytes) {
      kept[1] = bytes.clone();
    } else if (value instanceof java.util.Date date) {
      kept[1] = date.clone();
    } else if (value instanceof Object[] elements) {
      kept[1] = elements.clone();
    } else if (method.getName().endsWith("Stream") && value != null) {
      setter = setObject();
      kept = new Object[] {arguments[0], drain(method, arguments)};
    }
    setters.put((Integer) arguments[0], Facade.Invocation.of(setter, kept));
  }

  private static Object drain(Method method, Object[] arguments) throws SQLException {
    int length = arguments.length > 2 ? ((Number) arguments[2]).intValue() : Integer.MAX_VALUE;
    try {
      if (arguments[1] instanceof Reader reader) {
        StringWriter text = new StringWriter();
        reader.transferTo(text);
        return text.getBuffer().substring(0, Math.min(length, text.getBuffer().length()));
      }
      byte[] bytes = ((InputStream) arguments[1]).readNBytes(length);
      return method.getName().contains("Binary")
          ? bytes
          : new String(bytes, StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new SQLException("Cannot read parameter " + arguments[0], "58030", e);
    }
  }

  Parameters copy() {
    return new Parameters(new HashMap<>(setters));
  }

  /** Returns the value of a parameter, counted from 1; null for SQL's null. */
  public @Nullable Object value(int index) throws SQLException {
    Facade.Invocation setter = setter(index);
    Object value = setter.method().getName().equals("setNull") ? null : setter.arguments().get(1);
    boolean hasTarget =
        setter.method().getName().equals("setObject") && setter.arguments().size() > 2;
    return value != null && hasTarget && !isKeptAs(value, setter.arguments().get(2))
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

  private static boolean isKeptAs(Object value, @Nullable Object target) {
    return switch (target instanceof Integer type ? type : Types.NULL) {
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
  public String types() {
    StringBuilder types = new StringBuilder();
    new TreeMap<>(setters)
        .forEach((index, setter) -> {
          List<@Nullable Object> arguments = setter.arguments();
          Object value = arguments.get(1);
          String name = setter.method().getName();
          types
              .append(name)
              .append(name.equals("setNull") || value == null ? value : value.getClass());
          if (arguments.size() > 2 && !(arguments.get(2) instanceof Calendar)) {
            types.append(arguments.get(2));
          }
        });
    return types.toString();
  }

  void bindAll(Statement statement) throws SQLException {
    for (Facade.Invocation setter : setters.values()) {
      setter.on(statement);
    }
  }

  /** Binds to each placeholder the parameter of an index, or none for 0. Returns the statement. */
  public PreparedStatement bind(List<Integer> indexes, PreparedStatement statement)
      throws SQLException {
    for (int i = 0; i < indexes.size(); i++) {
      if (indexes.get(i) > 0) {
        Facade.Invocation setter = setter(indexes.get(i));
        @Nullable Object[] arguments = setter.arguments().toArray();
        arguments[0] = i + 1;
        Facade.forward(statement, setter.method(), arguments);
      }
    }
    return statement;
  }

  private Facade.Invocation setter(int index) throws SQLException {
    Facade.Invocation setter = setters.get(index);
    if (setter == null) {
      throw Errors.invalid("No value specified for parameter " + index + ".", "22023");
    }
    return setter;
  }
}
