package io.ashlar.storage.btree.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.storage.log.StorageCodec;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The types of columns, and their encodings. In a key, the unsigned order of the bytes is the order
 * of the values, and no encoding is a prefix of another, so the columns of a key can be
 * concatenated.
 */
enum ColumnType {
  BOOLEAN(boolean.class, Boolean.class),
  INT(int.class, Integer.class),
  LONG(long.class, Long.class),
  DOUBLE(double.class, Double.class),
  DECIMAL(BigDecimal.class),
  STRING(String.class),
  BYTES(byte[].class),
  ENUM,
  UUID(java.util.UUID.class),
  INSTANT(Instant.class),
  DATE(LocalDate.class);

  private static final StorageCodec<String> UTF8 = StorageCodec.strings();

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<Class<?>> classes;

  ColumnType(Class<?>... classes) {
    this.classes = List.of(classes);
  }

  static Optional<ColumnType> of(Class<?> type) {
    return type.isEnum()
        ? Optional.of(ENUM)
        : Stream.of(values()).filter(each -> each.classes.contains(type)).findFirst();
  }

  /**
   * Returns whether a key keeps the whole value. It drops the scale of 1.50 and the sign of -0.0.
   */
  boolean isExactInKey() {
    return this != DECIMAL && this != DOUBLE;
  }

  void writeKey(Encoder out, Object value) {
    switch (this) {
      case BOOLEAN -> out.putByte((Boolean) value ? 1 : 0);
      case INT -> out.putInt((Integer) value ^ Integer.MIN_VALUE);
      case LONG -> out.putLong((Long) value ^ Long.MIN_VALUE);
      case DOUBLE -> {
        long bits = Double.doubleToLongBits((Double) value + 0.0);
        out.putLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
      }
      case DECIMAL -> writeDecimal(out, ((BigDecimal) value).stripTrailingZeros());
      case STRING -> out.putEscaped(UTF8.encode((String) value));
      case BYTES -> out.putEscaped((byte[]) value);
      case ENUM -> STRING.writeKey(out, ((Enum<?>) value).name());
      case UUID -> {
        out.putLong(((java.util.UUID) value).getMostSignificantBits());
        out.putLong(((java.util.UUID) value).getLeastSignificantBits());
      }
      case INSTANT -> {
        Instant instant = (Instant) value;
        LONG.writeKey(out, instant.getEpochSecond());
        out.putInt(instant.getNano());
      }
      case DATE -> LONG.writeKey(out, ((LocalDate) value).toEpochDay());
    }
  }

  /** Writes the sign, the exponent and the digits. A negative number has them inverted. */
  private static void writeDecimal(Encoder out, BigDecimal number) {
    int inverted = number.signum() < 0 ? -1 : 0;
    out.putByte(number.signum() + 1);
    out.putLong(((long) number.precision() - number.scale()) ^ Long.MIN_VALUE ^ inverted);
    number.unscaledValue().abs().toString().chars().forEach(digit -> out.putByte(digit ^ inverted));
    out.putByte(inverted);
  }

  /** Reads a value of a key. Returns null if it is not exact there, and an enum as its name. */
  @Nullable Object readKey(ByteBuffer in) {
    return switch (this) {
      case BOOLEAN -> in.get() != 0;
      case INT -> in.getInt() ^ Integer.MIN_VALUE;
      case LONG -> in.getLong() ^ Long.MIN_VALUE;
      case DOUBLE -> {
        in.getLong();
        yield null;
      }
      case DECIMAL -> {
        byte terminator = (byte) (in.get() == 0 ? -1 : 0);
        in.getLong();
        byte digit;
        do {
          digit = in.get();
        } while (digit != terminator);
        yield null;
      }
      case STRING, ENUM -> new String(Encoder.getEscaped(in), UTF_8);
      case BYTES -> Encoder.getEscaped(in);
      case UUID -> new java.util.UUID(in.getLong(), in.getLong());
      case INSTANT -> Instant.ofEpochSecond(in.getLong() ^ Long.MIN_VALUE, in.getInt());
      case DATE -> LocalDate.ofEpochDay(in.getLong() ^ Long.MIN_VALUE);
    };
  }

  /** Writes a value outside a key, where the order does not matter. */
  void writeValue(Encoder out, Object value) {
    switch (this) {
      case DOUBLE -> out.putLong(Double.doubleToRawLongBits((Double) value));
      case DECIMAL -> STRING.writeValue(out, value.toString());
      case STRING -> out.putSized(UTF8.encode((String) value));
      case BYTES -> out.putSized((byte[]) value);
      default -> writeKey(out, value);
    }
  }

  Object readValue(ByteBuffer in) {
    return switch (this) {
      case DOUBLE -> Double.longBitsToDouble(in.getLong());
      case DECIMAL -> new BigDecimal((String) STRING.readValue(in));
      case STRING -> new String(Encoder.getSized(in), UTF_8);
      case BYTES -> Encoder.getSized(in);
      default -> requireNonNull(readKey(in));
    };
  }
}
