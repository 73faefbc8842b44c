package io.ashlar.sharding.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.lang.reflect.Array;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Copies a parameter when it is set. The driver encodes it at that moment, so callers may change
 * the object afterwards. A type that is neither known to be immutable nor copyable is rejected.
 */
final class ParameterCopies {
  private static final Set<Class<?>> IMMUTABLE =
      Set.of(
          String.class,
          Integer.class,
          Long.class,
          Short.class,
          Byte.class,
          Double.class,
          Float.class,
          Boolean.class,
          Character.class,
          BigDecimal.class,
          BigInteger.class,
          UUID.class);

  private ParameterCopies() {}

  static @Nullable Object of(@Nullable Object value) throws SQLException {
    if (value == null
        || IMMUTABLE.contains(value.getClass())
        || value instanceof Enum<?>
        || value.getClass().getName().startsWith("java.time.")) {
      return value;
    }
    if (value.getClass().isArray()) {
      return ofArray(value);
    }
    if (value instanceof java.sql.Array array) {
      return ofSqlArray(array);
    }
    if (value instanceof Map<?, ?> hstore) {
      return new LinkedHashMap<>(hstore);
    }
    try {
      return value.getClass().getMethod("clone").invoke(value); // dates, calendars and PGobject
    } catch (ReflectiveOperationException e) {
      throw Errors.rejected(
          "A parameter of " + value.getClass() + " could change before it is sent",
          "Pass a string or another immutable value, or use a bound connection");
    }
  }

  private static Object ofArray(Object array) throws SQLException {
    int length = Array.getLength(array);
    Object copy = Array.newInstance(array.getClass().getComponentType(), length);
    System.arraycopy(array, 0, copy, 0, length);
    for (int i = 0; array instanceof Object[] elements && i < length; i++) {
      Array.set(copy, i, of(elements[i]));
    }
    return copy;
  }

  /** Keeps what the driver and the router read, because the caller may free the original. */
  private static java.sql.Array ofSqlArray(java.sql.Array array) throws SQLException {
    Map<String, Object> results =
        Map.of(
            "getBaseTypeName",
            array.getBaseTypeName(),
            "toString",
            array.toString(),
            "getArray",
            array.getArray());
    return (java.sql.Array)
        Proxy.newProxyInstance(
            ParameterCopies.class.getClassLoader(),
            new Class<?>[] {java.sql.Array.class},
            (proxy, method, arguments) -> results.get(method.getName()));
  }

  static byte @Nullable [] read(@Nullable InputStream stream, long length) throws SQLException {
    try {
      byte[] bytes =
          stream == null ? null : stream.readNBytes((int) Math.min(length, Integer.MAX_VALUE));
      if (bytes != null && length != Long.MAX_VALUE && bytes.length < length) {
        throw Errors.invalid(
            "The stream ended after " + bytes.length + " of " + length + " bytes.", "22023");
      }
      return bytes;
    } catch (IOException e) {
      throw new SQLException("Cannot read a parameter", "58030", e);
    }
  }

  static @Nullable String read(@Nullable Reader reader, long length) throws SQLException {
    if (reader == null) {
      return null;
    }
    try {
      StringWriter text = new StringWriter();
      long available = reader.transferTo(text);
      return text.getBuffer().substring(0, (int) Math.min(length, available));
    } catch (IOException e) {
      throw new SQLException("Cannot read a parameter", "58030", e);
    }
  }
}
