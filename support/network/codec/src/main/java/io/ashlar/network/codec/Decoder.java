package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.CodecException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of one type. Thread-safe.
 *
 * @param <T> the type
 */
@FunctionalInterface
public interface Decoder<T> {
  /**
   * Reads a value.
   *
   * @param in positioned at the value, whose end is the limit. Its array may be reused afterwards,
   *     so the value must not refer to it
   * @return the value
   * @throws CodecException if the bytes are not a value of this type
   */
  @Nullable T read(ByteInput in);

  /**
   * Decodes a value.
   *
   * @param bytes the bytes of the value
   * @return the value
   * @throws CodecException if the bytes are not a value of this type
   */
  default @Nullable T decode(byte[] bytes) {
    return read(new ByteInput(bytes, 0, bytes.length));
  }
}
