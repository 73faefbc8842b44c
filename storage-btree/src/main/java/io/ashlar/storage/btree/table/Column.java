package io.ashlar.storage.btree.table;

import static java.util.Objects.requireNonNull;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A component of a table's record. Its encoding begins with a marker that makes null sort last, as
 * in PostgreSQL.
 */
record Column(String name, int position, ColumnType type, Class<?> javaType) {
  static final byte PRESENT = 1;
  static final byte NULL = 2;

  void writeKey(Encoder out, @Nullable Object value) {
    out.putByte(value == null ? NULL : PRESENT);
    if (value != null) {
      type.writeKey(out, value);
    }
  }

  byte[] key(@Nullable Object value) {
    Encoder out = new Encoder();
    writeKey(out, value);
    return out.toArray();
  }

  void writeValue(Encoder out, @Nullable Object value) {
    out.putByte(value == null ? NULL : PRESENT);
    if (value != null) {
      type.writeValue(out, value);
    }
  }

  @Nullable Object readKey(ByteBuffer in) {
    return in.get() == NULL ? null : resolve(type.readKey(in));
  }

  @Nullable Object readValue(ByteBuffer in) {
    return in.get() == NULL ? null : resolve(type.readValue(in));
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // The type is ENUM only for enums.
  private @Nullable Object resolve(@Nullable Object stored) {
    return type == ColumnType.ENUM
        ? Enum.valueOf((Class) javaType, (String) requireNonNull(stored))
        : stored;
  }

  /**
   * Returns the type as the catalog stores it. The order of an enum's constants does not matter,
   * because rows store their names.
   */
  String storedType() {
    return type != ColumnType.ENUM
        ? type.name()
        : Stream.of(javaType.getEnumConstants())
            .map(constant -> ((Enum<?>) constant).name())
            .sorted()
            .collect(Collectors.joining(",", "ENUM(", ")"));
  }

  /** Returns a caller's value as this column's type. Integers are widened, and nothing else. */
  Object convert(@Nullable Object value) {
    if (value instanceof Integer || value instanceof Long) {
      long number = ((Number) value).longValue();
      if (type == ColumnType.LONG) {
        return number;
      }
      if (type == ColumnType.INT && number == (int) number) {
        return (int) number;
      }
      if (type == ColumnType.DOUBLE && number == (int) number) {
        return (double) number;
      }
      if (type == ColumnType.DECIMAL) {
        return BigDecimal.valueOf(number);
      }
    }
    if (javaType.isInstance(value)
        || (value instanceof Double && type == ColumnType.DOUBLE)
        || (value instanceof Boolean && type == ColumnType.BOOLEAN)) {
      return requireNonNull(value);
    }
    String given = value == null ? "is null" : value + " is a " + value.getClass().getSimpleName();
    throw new IllegalArgumentException(
        "column "
            + name
            + " has the type "
            + javaType.getSimpleName()
            + ", but the value "
            + given);
  }

  static String names(List<Column> columns) {
    return columns.stream().map(Column::name).collect(Collectors.joining(","));
  }

  /** Formats some columns of a row as PostgreSQL does in its errors: {@code (a,b)=(1, x)}. */
  static String describe(List<Column> columns, @Nullable Object[] row) {
    StringJoiner values = new StringJoiner(", ", "(" + names(columns) + ")=(", ")");
    for (Column column : columns) {
      Object value = row[column.position];
      values.add(
          value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : String.valueOf(value));
    }
    return values.toString();
  }
}
