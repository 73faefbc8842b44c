package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of the values of one type. Null is a value of every type that is not primitive.
 * Thread-safe.
 *
 * @param <T> the type
 */
public interface Format<T> {
  /**
   * Appends a value.
   *
   * @param value the value
   * @param out takes its bytes
   * @throws CodecException if the value cannot be encoded
   */
  void write(@Nullable T value, ByteOutput out);

  /**
   * Reads a value.
   *
   * @param in positioned at the value, whose end is the limit
   * @return the value
   * @throws CodecException if the bytes are not a value of this type
   */
  @Nullable T read(ByteInput in);

  /**
   * Encodes a value.
   *
   * @param value the value
   * @return its bytes
   * @throws CodecException if the value cannot be encoded
   */
  default byte[] encode(@Nullable T value) {
    ByteOutput out = new ByteOutput(64);
    write(value, out);
    return out.toByteArray();
  }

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
