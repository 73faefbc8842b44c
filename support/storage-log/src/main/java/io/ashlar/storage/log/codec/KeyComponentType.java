package io.ashlar.storage.log.codec;

import io.ashlar.storage.log.StorageCodec;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The types that a component of a record key can have, with their encodings: see {@code
 * docs/formats/keys.md}.
 *
 * <p>Each encoding has two properties. Its unsigned bytes sort as the values do, and no encoded
 * value is a prefix of another. Concatenated components therefore sort from left to right, and the
 * keys that begin with some components are exactly those that begin with their bytes.
 */
public enum KeyComponentType {
  BOOLEAN(1, Boolean.class, boolean.class),
  INT(2, Integer.class, int.class),
  LONG(3, Long.class, long.class),
  DOUBLE(4, Double.class, double.class),
  STRING(5, String.class, String.class),
  BYTES(6, byte[].class, byte[].class),
  ID(7, UUID.class, UUID.class),
  INSTANT(8, Instant.class, Instant.class),
  DATE(9, LocalDate.class, LocalDate.class);

  private static final List<KeyComponentType> ALL = List.of(values());

  private static final StorageCodec<Integer> INTS = StorageCodec.ints();
  private static final StorageCodec<Long> LONGS = StorageCodec.longs();
  private static final StorageCodec<Double> DOUBLES = StorageCodec.doubles();
  private static final StorageCodec<String> STRINGS = StorageCodec.strings();

  /** Follows a zero byte that ends a string or an array, so that shorter values sort first. */
  private static final byte TERMINATOR = 0x01;

  /** Follows a zero byte that belongs to a string or an array. */
  private static final byte ESCAPE = (byte) 0xFF;

  /** Precedes the value, so that a key is not misread after the type of a component has changed. */
  private final int code;

  private final Class<?> boxed;
  private final Class<?> unboxed;

  KeyComponentType(int code, Class<?> boxed, Class<?> unboxed) {
    this.code = code;
    this.boxed = boxed;
    this.unboxed = unboxed;
  }

  /** Returns the type for the declared class of a component, or null if it is not supported. */
  public static @Nullable KeyComponentType of(Class<?> declared) {
    for (KeyComponentType type : values()) {
      if (declared == type.boxed || declared == type.unboxed) {
        return type;
      }
    }
    return null;
  }

  /**
   * Returns whether a value has this type. As in a constructor call, an {@code int} is accepted for
   * a {@code long}.
   */
  public boolean accepts(Object value) {
    return boxed.isInstance(value) || (this == LONG && value instanceof Integer);
  }

  /** Returns the name of the Java type, which is a part of the {@linkplain CodecNote notes}. */
  public String javaName() {
    return unboxed.getSimpleName();
  }

  public void write(Object value, ByteArrayOutputStream out) {
    out.write(code);
    switch (this) {
      case BOOLEAN -> out.write((Boolean) value ? 1 : 0);
      case INT -> out.writeBytes(INTS.encode((Integer) value));
      case LONG -> out.writeBytes(LONGS.encode(((Number) value).longValue()));
      case DOUBLE -> out.writeBytes(DOUBLES.encode((Double) value));
      case STRING -> writeEscaped(STRINGS.encode((String) value), out);
      case BYTES -> writeEscaped((byte[]) value, out);
      case ID -> {
        UUID id = (UUID) value;
        out.writeBytes(
            ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array());
      }
      case INSTANT -> {
        Instant instant = (Instant) value;
        out.writeBytes(LONGS.encode(instant.getEpochSecond()));
        out.writeBytes(INTS.encode(instant.getNano()));
      }
      case DATE -> out.writeBytes(LONGS.encode(((LocalDate) value).toEpochDay()));
    }
  }

  private static void writeEscaped(byte[] bytes, ByteArrayOutputStream out) {
    int written = 0;
    for (int index = 0; index < bytes.length; index++) {
      if (bytes[index] == 0) {
        out.write(bytes, written, index + 1 - written);
        out.write(ESCAPE);
        written = index + 1;
      }
    }
    out.write(bytes, written, bytes.length - written);
    out.write(0);
    out.write(TERMINATOR);
  }

  /**
   * Reads a value.
   *
   * @return the value, or null if the next component has another type
   * @throws java.nio.BufferUnderflowException if the key ends too early
   */
  public @Nullable Object read(ByteBuffer in) {
    if (in.get() != code) {
      return null;
    }
    return switch (this) {
      case BOOLEAN -> in.get() != 0;
      case INT -> readInt(in);
      case LONG -> readLong(in);
      case DOUBLE -> DOUBLES.decode(readBytes(in, Double.BYTES));
      case STRING -> STRINGS.decode(readEscaped(in));
      case BYTES -> readEscaped(in);
      case ID -> new UUID(in.getLong(), in.getLong());
      case INSTANT -> Instant.ofEpochSecond(readLong(in), readInt(in));
      case DATE -> LocalDate.ofEpochDay(readLong(in));
    };
  }

  /**
   * Returns the index after the component that begins at an index, without decoding it.
   *
   * @param limit the index at which the key ends
   * @return the index, or -1 if the bytes do not begin with a complete component
   */
  public static int endOfComponent(byte[] key, int index, int limit) {
    if (index < limit) {
      for (KeyComponentType type : ALL) {
        if (type.code == key[index]) {
          int end = type.endOfValue(key, index + 1, limit);
          return end <= limit ? end : -1;
        }
      }
    }
    return -1;
  }

  /** Returns the types of a key's components, or an empty list unless it is a record key. */
  public static List<KeyComponentType> typesOf(byte[] key) {
    List<KeyComponentType> types = new ArrayList<>();
    for (int index = 0, end; index < key.length; index = end) {
      end = endOfComponent(key, index, key.length);
      if (end < 0) {
        return List.of();
      }
      int stored = key[index];
      ALL.stream().filter(type -> type.code == stored).forEach(types::add);
    }
    return List.copyOf(types);
  }

  private int endOfValue(byte[] key, int index, int limit) {
    return switch (this) {
      case BOOLEAN -> index + 1;
      case INT -> index + Integer.BYTES;
      case LONG, DOUBLE, DATE -> index + Long.BYTES;
      case ID -> index + 2 * Long.BYTES;
      case INSTANT -> index + Long.BYTES + Integer.BYTES;
      case STRING, BYTES -> endOfEscaped(key, index, limit);
    };
  }

  private static int endOfEscaped(byte[] key, int index, int limit) {
    for (int at = index; at + 1 < limit; at++) {
      if (key[at] == 0 && key[at + 1] == TERMINATOR) {
        return at + 2;
      }
    }
    return -1;
  }

  private static int readInt(ByteBuffer in) {
    return INTS.decode(readBytes(in, Integer.BYTES));
  }

  private static long readLong(ByteBuffer in) {
    return LONGS.decode(readBytes(in, Long.BYTES));
  }

  private static byte[] readBytes(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static byte[] readEscaped(ByteBuffer in) {
    ByteBuffer value = ByteBuffer.allocate(in.remaining());
    for (byte next = in.get(); next != 0 || in.get() == ESCAPE; next = in.get()) {
      value.put(next);
    }
    return readBytes(value.flip(), value.limit());
  }
}
