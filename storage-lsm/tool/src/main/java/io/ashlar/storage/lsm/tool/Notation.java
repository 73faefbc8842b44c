package io.ashlar.storage.lsm.tool;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.codec.KeyComponentType;
import io.ashlar.storage.log.codec.Meaning;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/**
 * Converts between the bytes of one codec and what users read and type. A typed value is a string,
 * a number, a boolean, a time, a UUID, a {@code byte[]}, or a list of those for a record key.
 *
 * <p>Nothing is lost: bytes are shown as a typed value only if that value has the same bytes.
 * Otherwise they remain a {@code byte[]}, which is printed in hexadecimal.
 *
 * @param decoder may throw an exception if the codec has not written the bytes
 * @param encoder takes a typed value, whose scalars may also be in their written form
 */
record Notation(Function<byte[], Object> decoder, Function<Object, byte[]> encoder) {
  /** Returns the notation of the values that a codec has written. */
  static Notation of(Meaning meaning) {
    return switch (meaning.encoding()) {
      case "ints" -> ofScalar(StorageCodec.ints(), Integer::valueOf);
      case "longs" -> ofScalar(StorageCodec.longs(), Long::valueOf);
      case "doubles" -> ofScalar(StorageCodec.doubles(), Double::valueOf);
      case "text" -> ofScalar(StorageCodec.strings(), Function.identity());
      default ->
          new Notation(
              bytes -> Text.ofPrintable(bytes).map(Object.class::cast).orElse(bytes),
              value -> StorageCodec.strings().encode(scalar(value)));
    };
  }

  /**
   * Returns the notation of a codec's keys or values. Record keys state their types themselves, so
   * a sample identifies them even in a store that has no note on its codecs.
   */
  static Notation of(Meaning meaning, byte[] sample) {
    List<KeyComponentType> types = KeyComponentType.typesOf(sample);
    boolean mayBeRecord = meaning.equals(Meaning.UNKNOWN) || !meaning.positions().isEmpty();
    return mayBeRecord && !types.isEmpty() ? ofRecord(types) : of(meaning);
  }

  private static <T> Notation ofScalar(StorageCodec<T> codec, Function<String, T> parser) {
    return new Notation(codec::decode, value -> codec.encode(parser.apply(scalar(value))));
  }

  private static Notation ofRecord(List<KeyComponentType> types) {
    return new Notation(
        bytes -> decodeRecord(types, bytes),
        value -> encodeRecord(types, value instanceof List<?> list ? list : List.of(value)));
  }

  private static Object decodeRecord(List<KeyComponentType> types, byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    List<Object> components = new ArrayList<>();
    for (KeyComponentType type : types) {
      Object component = type.read(in);
      if (component == null) {
        return bytes;
      }
      components.add(component);
    }
    return components;
  }

  private static byte[] encodeRecord(List<KeyComponentType> types, List<?> leading) {
    if (leading.size() > types.size()) {
      throw new IllegalArgumentException("they have only " + types.size() + " components");
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = 0; i < leading.size(); i++) {
      types.get(i).write(component(types.get(i), leading.get(i)), out);
    }
    return out.toByteArray();
  }

  private static Object component(KeyComponentType type, Object value) {
    return switch (type) {
      case BOOLEAN -> parseBoolean(scalar(value));
      case INT -> Integer.valueOf(scalar(value));
      case LONG -> Long.valueOf(scalar(value));
      case DOUBLE -> Double.valueOf(scalar(value));
      case STRING -> string(value);
      case BYTES -> value instanceof byte[] ? value : StorageCodec.strings().encode(string(value));
      case ID -> UUID.fromString(scalar(value));
      case INSTANT -> Instant.parse(scalar(value));
      case DATE -> LocalDate.parse(scalar(value));
    };
  }

  private static boolean parseBoolean(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException(text + " is neither true nor false");
    }
    return text.equals("true");
  }

  private static String string(Object value) {
    if (value instanceof TypedJson.Unquoted) {
      throw new IllegalArgumentException(
          "they have a string in the place of " + value + ", so write \"" + value + "\"");
    }
    return scalar(value);
  }

  private static String scalar(Object value) {
    if (value instanceof List<?> || value instanceof byte[]) {
      throw new IllegalArgumentException("they have a string or a number in that place");
    }
    return value.toString();
  }

  /** Returns the typed value of bytes, or the bytes if they have none. */
  Object decode(byte[] bytes) {
    try {
      Object value = decoder.apply(bytes);
      return Arrays.equals(encode(value), bytes) ? value : bytes;
    } catch (IllegalArgumentException
        | BufferUnderflowException
        | DateTimeException
        | ArithmeticException foreign) {
      return bytes;
    }
  }

  /**
   * Returns the bytes of a typed value, or of the leading components of a record key.
   *
   * @throws IllegalArgumentException if the codec has no such value
   */
  byte[] encode(Object value) {
    try {
      return value instanceof byte[] bytes ? bytes : encoder.apply(value);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
