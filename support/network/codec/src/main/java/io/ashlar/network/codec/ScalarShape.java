package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The format of a scalar type, which has no nested types.
 *
 * <p>Primitive values have no prefix. All others are preceded by a byte that is 1, or 0 for null,
 * except for text and byte arrays, which begin with their length plus one.
 */
final class ScalarShape extends Shape implements TypeModel.Scalar {
  private static final Map<Class<?>, ScalarShape> SHAPES = new HashMap<>();

  /** The kind of a shape whose values are preceded by a null flag. */
  private static final int FLAGGED = 1;

  /** The kind of a shape without that flag: a primitive, a string or a byte array. */
  private static final int PLAIN = 0;

  /** Parsing a number takes a time that is quadratic in its length. */
  private static final int MAX_TEXT_LENGTH = 1_000;

  static {
    primitive(
        boolean.class, Boolean.class, false, ScalarShape::writeBoolean, in -> in.readByte() != 0);
    primitive(byte.class, Byte.class, (byte) 0, (v, out) -> out.writeByte(v), ByteInput::readByte);
    primitive(
        short.class,
        Short.class,
        (short) 0,
        (v, out) -> out.writeSigned(v),
        ScalarShape::readShort);
    primitive(
        char.class, Character.class, '\0', (v, out) -> out.writeVarint(v), ScalarShape::readChar);
    primitive(int.class, Integer.class, 0, (v, out) -> out.writeSigned(v), ScalarShape::readInt);
    primitive(long.class, Long.class, 0L, (v, out) -> out.writeSigned(v), ByteInput::readSigned);
    primitive(
        float.class,
        Float.class,
        0f,
        (v, out) -> out.writeInt(Float.floatToIntBits(v)),
        in -> Float.intBitsToFloat(in.readInt()));
    primitive(
        double.class,
        Double.class,
        0d,
        (v, out) -> out.writeLong(Double.doubleToLongBits(v)),
        in -> Double.longBitsToDouble(in.readLong()));
    SHAPES.put(
        String.class, plain(String.class, (v, out) -> out.writeExactText(v), ByteInput::readText));
    SHAPES.put(byte[].class, plain(byte[].class, ScalarShape::writeBytes, ScalarShape::readBytes));
    flagged(Void.class, (v, out) -> {}, ScalarShape::readVoid);
    flagged(UUID.class, ScalarShape::writeUuid, in -> new UUID(in.readLong(), in.readLong()));
    flagged(
        BigInteger.class, (v, out) -> out.writeArray(v.toByteArray()), ScalarShape::readInteger);
    flagged(BigDecimal.class, ScalarShape::writeDecimal, ScalarShape::readDecimal);
    flagged(
        Instant.class,
        ScalarShape::writeInstant,
        in -> Instant.ofEpochSecond(in.readSigned(), in.readVarint()));
    flagged(
        Duration.class,
        ScalarShape::writeDuration,
        in -> Duration.ofSeconds(in.readSigned(), in.readVarint()));
    flagged(
        LocalDate.class,
        (v, out) -> out.writeSigned(v.toEpochDay()),
        in -> LocalDate.ofEpochDay(in.readSigned()));
    flagged(
        LocalTime.class,
        (v, out) -> out.writeVarint(v.toNanoOfDay()),
        in -> LocalTime.ofNanoOfDay(in.readVarint()));
    flagged(LocalDateTime.class, ScalarShape::writeDateTime, ScalarShape::readDateTime);
    flagged(
        OffsetDateTime.class, ScalarShape::writeOffsetDateTime, ScalarShape::readOffsetDateTime);
    flagged(ZonedDateTime.class, ScalarShape::writeZonedDateTime, ScalarShape::readZonedDateTime);
  }

  /** By the name in descriptions, which is the simple name of the type. */
  private static final Map<String, ScalarShape> BY_NAME =
      SHAPES.values().stream()
          .collect(Collectors.toUnmodifiableMap(ScalarShape::name, shape -> shape));

  private static final Set<Class<?>> INTEGERS =
      Set.of(Byte.class, Short.class, Integer.class, Long.class);

  private static final Map<Class<?>, Function<String, Object>> PARSERS =
      Map.ofEntries(
          Map.entry(
              Boolean.class,
              text -> List.of(false, true).get(List.of("false", "true").indexOf(text))),
          Map.entry(Character.class, ScalarShape::parseCharacter),
          Map.entry(Byte.class, Byte::valueOf),
          Map.entry(Short.class, Short::valueOf),
          Map.entry(Integer.class, Integer::valueOf),
          Map.entry(Long.class, Long::valueOf),
          Map.entry(Float.class, Float::valueOf),
          Map.entry(Double.class, Double::valueOf),
          Map.entry(String.class, text -> text),
          Map.entry(UUID.class, ScalarShape::parseUuid),
          Map.entry(BigInteger.class, BigInteger::new),
          Map.entry(BigDecimal.class, BigDecimal::new),
          Map.entry(Instant.class, Instant::parse),
          Map.entry(Duration.class, Duration::parse),
          Map.entry(LocalDate.class, LocalDate::parse),
          Map.entry(LocalTime.class, LocalTime::parse),
          Map.entry(LocalDateTime.class, LocalDateTime::parse),
          Map.entry(OffsetDateTime.class, OffsetDateTime::parse),
          Map.entry(ZonedDateTime.class, ZonedDateTime::parse));

  private final Class<?> type;
  private final int kind;
  private final BiConsumer<Object, ByteOutput> writer;
  private final Function<ByteInput, ? extends @Nullable Object> reader;
  private final @Nullable Object absent;

  @SuppressWarnings("unchecked") // write checks the class of the value
  private <T> ScalarShape(
      Class<T> type,
      int kind,
      BiConsumer<T, ByteOutput> writer,
      Function<ByteInput, ? extends @Nullable T> reader,
      @Nullable Object absent) {
    this.type = type;
    this.kind = kind;
    this.writer = (BiConsumer<Object, ByteOutput>) (BiConsumer<?, ByteOutput>) writer;
    this.reader = reader;
    this.absent = absent;
  }

  static @Nullable Shape of(Class<?> type) {
    return SHAPES.get(type);
  }

  static ScalarShape named(String name) {
    ScalarShape shape = BY_NAME.get(name);
    if (shape == null) {
      throw new CodecException("the writer has a type that this release does not know: " + name);
    }
    return shape;
  }

  private String name() {
    return (absent == null ? type : MethodType.methodType(type).unwrap().returnType())
        .getSimpleName();
  }

  private static <T> void primitive(
      Class<?> type,
      Class<T> box,
      T absent,
      BiConsumer<T, ByteOutput> writer,
      Function<ByteInput, T> reader) {
    SHAPES.put(type, new ScalarShape(box, PLAIN, writer, reader, absent));
    flagged(box, writer, reader);
  }

  private static <T> ScalarShape plain(
      Class<T> type,
      BiConsumer<@Nullable T, ByteOutput> writer,
      Function<ByteInput, @Nullable T> reader) {
    return new ScalarShape(type, PLAIN, writer, reader, null);
  }

  private static <T> void flagged(
      Class<T> type, BiConsumer<T, ByteOutput> writer, Function<ByteInput, T> reader) {
    SHAPES.put(type, new ScalarShape(type, FLAGGED, writer, reader, null));
  }

  /** All users of a scalar type share its shape, so the last value says nothing about the next. */
  @Override
  public byte[] encode(@Nullable Object value) {
    ByteOutput out = new ByteOutput(32);
    write(value, out);
    return bytesOf(out);
  }

  @Override
  public void write(@Nullable Object value, ByteOutput out) {
    if (kind == FLAGGED) {
      out.writeByte(value == null ? 0 : 1);
      if (value == null) {
        return;
      }
    }
    if (value != null && !type.isInstance(value)) {
      throw new CodecException(value.getClass().getName() + " is not a " + type.getName());
    }
    writer.accept(value, out);
  }

  @Override
  public @Nullable Object read(ByteInput in) {
    if (kind == FLAGGED && in.readByte() == 0) {
      return null;
    }
    try {
      return reader.apply(in);
    } catch (DateTimeException | ArithmeticException | NumberFormatException e) {
      throw new CodecException("no " + type.getSimpleName() + ": " + e.getMessage(), e);
    }
  }

  @Override
  @Nullable Object absent() {
    return absent;
  }

  @Override
  Object parse(String text) {
    return PARSERS.getOrDefault(type, super::parse).apply(text);
  }

  @Override
  Description.Outline outline() {
    return new Description.Outline(Description.Kind.SCALAR, List.of(name()), List.of());
  }

  @Override
  Decoder<Object> resolve(Description writer, SchemaResolver resolution, String place) {
    ScalarShape other = named(writer.names.get(0));
    return in -> {
      Object value = other.read(in);
      if (value == null && absent != null) {
        throw new CodecException(place + " is null, but a " + name() + " in the reader's version");
      }
      return value == null || other.type == type ? value : convert((Number) value, place);
    };
  }

  @Override
  boolean accepts(Description writer) {
    ScalarShape other = super.accepts(writer) ? BY_NAME.get(writer.names.get(0)) : null;
    return other != null
        && (other.type == type
            || (INTEGERS.contains(other.type) && INTEGERS.contains(type))
            || (other.type == Float.class && type == Double.class));
  }

  private static char parseCharacter(String text) {
    if (text.length() != 1) {
      throw new IllegalArgumentException("expected one character");
    }
    return text.charAt(0);
  }

  private Object convert(Number value, String place) {
    try {
      return type == Double.class ? (Object) value.doubleValue() : parse(value.toString());
    } catch (NumberFormatException e) {
      throw new CodecException(
          place + " is " + value + ", too large for the " + name() + " of the reader's version", e);
    }
  }

  private static void writeBoolean(boolean value, ByteOutput out) {
    out.writeByte(value ? 1 : 0);
  }

  private static void writeBytes(byte @Nullable [] value, ByteOutput out) {
    noteObject(value, out);
    out.writeArray(value);
  }

  private static byte @Nullable [] readBytes(ByteInput in) {
    int place = in.position();
    return (byte[]) firstCopy(in, place, in.readArray());
  }

  /** A {@code Void} is always null, so its flag is all that may be sent. */
  private static Void readVoid(ByteInput in) {
    throw new CodecException("a Void value must be null");
  }

  static short readShort(ByteInput in) {
    return (short) inRange(in.readSigned(), Short.MIN_VALUE, Short.MAX_VALUE);
  }

  static char readChar(ByteInput in) {
    return (char) inRange(in.readVarint(), Character.MIN_VALUE, Character.MAX_VALUE);
  }

  static int readInt(ByteInput in) {
    return (int) inRange(in.readSigned(), Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  private static long inRange(long value, long min, long max) {
    if (value < min || value > max) {
      throw new CodecException("number=" + value + ", must be from " + min + " to " + max);
    }
    return value;
  }

  private static void writeUuid(UUID value, ByteOutput out) {
    out.writeLong(value.getMostSignificantBits());
    out.writeLong(value.getLeastSignificantBits());
  }

  private static BigInteger readInteger(ByteInput in) {
    byte[] bytes = in.readArray();
    if (bytes == null) {
      throw new CodecException("a BigInteger has no digits");
    }
    return new BigInteger(bytes);
  }

  private static void writeDecimal(BigDecimal value, ByteOutput out) {
    out.writeSigned(value.scale());
    out.writeArray(value.unscaledValue().toByteArray());
  }

  private static BigDecimal readDecimal(ByteInput in) {
    int scale = readInt(in);
    return new BigDecimal(readInteger(in), scale);
  }

  private static void writeInstant(Instant value, ByteOutput out) {
    out.writeSigned(value.getEpochSecond());
    out.writeVarint(value.getNano());
  }

  private static void writeDuration(Duration value, ByteOutput out) {
    out.writeSigned(value.getSeconds());
    out.writeVarint(value.getNano());
  }

  private static void writeDateTime(LocalDateTime value, ByteOutput out) {
    out.writeSigned(value.toLocalDate().toEpochDay());
    out.writeVarint(value.toLocalTime().toNanoOfDay());
  }

  private static LocalDateTime readDateTime(ByteInput in) {
    return LocalDateTime.of(
        LocalDate.ofEpochDay(in.readSigned()), LocalTime.ofNanoOfDay(in.readVarint()));
  }

  private static void writeOffsetDateTime(OffsetDateTime value, ByteOutput out) {
    writeDateTime(value.toLocalDateTime(), out);
    out.writeSigned(value.getOffset().getTotalSeconds());
  }

  private static OffsetDateTime readOffsetDateTime(ByteInput in) {
    return OffsetDateTime.of(readDateTime(in), ZoneOffset.ofTotalSeconds(readInt(in)));
  }

  private static void writeZonedDateTime(ZonedDateTime value, ByteOutput out) {
    writeOffsetDateTime(value.toOffsetDateTime(), out);
    out.writeText(value.getZone().getId());
  }

  private static ZonedDateTime readZonedDateTime(ByteInput in) {
    OffsetDateTime time = readOffsetDateTime(in);
    String zone = in.readText();
    if (zone == null) {
      throw new CodecException("a ZonedDateTime has no zone");
    }
    return ZonedDateTime.ofInstant(time.toInstant(), ZoneId.of(zone));
  }

  @Override
  public Class<?> type() {
    return type;
  }

  @Override
  public boolean isPrimitive() {
    return absent != null;
  }

  @Override
  public Object fromText(String text) {
    if (type != String.class) {
      requireParsableLength(type, text);
    }
    try {
      return parse(text);
    } catch (RuntimeException e) {
      throw new CodecException("\"" + text + "\" is not a valid " + name(), e);
    }
  }

  /** Both the writer and the reader of a text form apply this limit. */
  static void requireParsableLength(Class<?> type, String text) {
    if (text.length() > MAX_TEXT_LENGTH) {
      throw new CodecException(
          "a %s has %d characters, the maximum is %d; round a longer number, or declare a byte[]"
              .formatted(type.getSimpleName(), text.length(), MAX_TEXT_LENGTH));
    }
  }

  /** The JDK's parser would pad a truncated id with zeros. */
  private static UUID parseUuid(String text) {
    UUID id = UUID.fromString(text);
    if (!id.toString().equalsIgnoreCase(text)) {
      throw new IllegalArgumentException("not in canonical form");
    }
    return id;
  }
}
