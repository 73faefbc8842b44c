package io.ashlar.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;

/**
 * Converts payloads to bytes and back. Thread-safe.
 *
 * <p>The application supplies the two functions, and is responsible for what they write and read.
 * For JSON, use {@code Serializer.of(mapper::writeValueAsBytes, mapper::readValue)} with a Jackson
 * mapper.
 *
 * <p>Every serializer passes a {@code byte[]} unchanged and a {@code String} as UTF-8. Malformed
 * UTF-8 and unpaired surrogates are errors.
 */
public final class Serializer {

  private static final Serializer NONE = of(Serializer::missing, (bytes, type) -> missing(type));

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

  /** {@return the default serializer, which accepts only {@code byte[]} and {@code String}} */
  public static Serializer none() {
    return NONE;
  }

  private static byte[] missing(Object unused) {
    throw new IllegalStateException(
        "only byte[] and String work without a serializer: set one, such as Serializer.of(mapper::writeValueAsBytes, mapper::readValue)");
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
}
