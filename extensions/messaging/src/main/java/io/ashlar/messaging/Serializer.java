package io.ashlar.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.JacksonCodec;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts payloads to bytes and back. Thread-safe.
 *
 * <p>A field that is absent from a JSON document is an error, unless it has a default value or is
 * an {@code Optional} or annotated with {@code @Nullable}. So declare a field as nullable when you
 * add it to an existing type.
 *
 * <p>Every serializer passes a {@code byte[]} unchanged and a {@code String} as UTF-8. Malformed
 * UTF-8 and unpaired surrogates are errors.
 */
public final class Serializer {
  private static final Serializer JSON = ofCodec(() -> JacksonCodec.of(DefaultMapper.create()));

  private final Writer writer;
  private final Reader reader;

  /** Converts a value to bytes. */
  @FunctionalInterface
  public interface Writer {
    /**
     * Converts a value.
     *
     * @param value the value
     * @return its bytes
     * @throws Exception if it cannot be converted
     */
    byte[] write(Object value) throws Exception;
  }

  /** Converts bytes to a value. */
  @FunctionalInterface
  public interface Reader {
    /**
     * Converts bytes.
     *
     * @param bytes the bytes
     * @param type the expected class
     * @return an instance of that class
     * @throws Exception if the bytes are not a valid value of that class
     */
    Object read(byte[] bytes, Class<?> type) throws Exception;
  }

  private Serializer(Writer writer, Reader reader) {
    this.writer = requireNonNull(writer, "writer");
    this.reader = requireNonNull(reader, "reader");
  }

  /**
   * {@return a serializer made of two functions} The reader is responsible for rejecting missing
   * fields.
   *
   * @param writer converts a value to bytes
   * @param reader converts bytes to a value
   */
  public static Serializer of(Writer writer, Reader reader) {
    return new Serializer(writer, reader);
  }

  /**
   * Returns the default serializer: JSON by Jackson 3, or by Jackson 2 if only that is present. It
   * ignores unknown properties, so that a producer can add fields before its consumers know them. A
   * fraction for an integer is an error. In all other respects Jackson's own rules apply, so a
   * field of a sealed type needs {@code @JsonTypeInfo}.
   *
   * @return the serializer; without Jackson it handles only {@code byte[]} and {@code String}
   */
  public static Serializer json() {
    return JSON;
  }

  /**
   * {@return a JSON serializer with the application's own settings}
   *
   * @param mapper an {@code ObjectMapper} of Jackson 2 or 3
   */
  public static Serializer json(Object mapper) {
    Codec codec = JacksonCodec.of(mapper);
    return ofCodec(() -> codec);
  }

  static Serializer ofCodec(Supplier<Codec> codec) {
    Formats formats = new Formats(codec);
    RequiredFields required = new RequiredFields(formats::tryConvert);
    return of(
        value -> formats.of(Object.class).encode(value),
        (bytes, type) -> {
          Object value = requireNonNull(formats.of(type).decode(bytes), "the payload is null");
          required.check(value, formats.of(Object.class).decode(bytes));
          return value;
        });
  }

  /**
   * Converts a value to bytes.
   *
   * @param value the value
   * @return its bytes
   * @throws InvalidMessageException if it cannot be converted
   */
  public byte[] serialize(Object value) {
    requireNonNull(value, "payload");
    if (value instanceof byte[] bytes) {
      return bytes;
    }
    if (value instanceof String string) {
      Envelope.requireEncodable("the payload", string);
      return string.getBytes(UTF_8);
    }
    try {
      return requireNonNull(writer.write(value), "the writer returned null");
    } catch (Exception | LinkageError | StackOverflowError e) {
      throw new InvalidMessageException(
          "cannot serialize a " + value.getClass().getName() + ": " + e, e);
    }
  }

  /**
   * Converts bytes to a value.
   *
   * @param <T> the type of the value
   * @param bytes the bytes
   * @param type the class of the value. Wrap a generic type such as a list in a record
   * @return the value
   * @throws InvalidMessageException if the bytes are not a valid value of that class
   */
  public <T> T deserialize(byte[] bytes, Class<T> type) {
    if (type == byte[].class) {
      return type.cast(bytes);
    }
    try {
      if (type == String.class) {
        return type.cast(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
      }
      return type.cast(requireNonNull(reader.read(bytes, type), "the payload is null"));
    } catch (Exception | LinkageError | StackOverflowError e) {
      throw new InvalidMessageException(
          "cannot deserialize " + bytes.length + " bytes as " + type.getName() + ": " + e, e);
    }
  }

  /** Creates the codec at its first use, because that is slow and fails without Jackson. */
  private static final class Formats {
    private final Supplier<Codec> factory;
    private final Map<Type, Format<Object>> byType = new ConcurrentHashMap<>();

    /** Guarded by this. */
    private @Nullable Codec codec;

    Formats(Supplier<Codec> factory) {
      this.factory = factory;
    }

    Format<Object> of(Type type) {
      return byType.computeIfAbsent(type, this::create);
    }

    /** Writes a value and reads it as another class, or returns null if it does not fit. */
    @Nullable Object tryConvert(Object value, Class<?> type) {
      try {
        return of(type).decode(of(Object.class).encode(value));
      } catch (RuntimeException doesNotFit) {
        return null;
      }
    }

    private synchronized Format<Object> create(Type type) {
      if (codec == null) {
        codec = factory.get();
      }
      return codec.format(type);
    }
  }
}
