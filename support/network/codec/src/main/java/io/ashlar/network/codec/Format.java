package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of the values of one type. Thread-safe.
 *
 * @param <T> the type
 */
public interface Format<T> extends Decoder<T> {
  /**
   * Appends a value.
   *
   * @param value the value
   * @param out takes its bytes
   * @throws CodecException if the value cannot be encoded
   */
  void write(@Nullable T value, ByteOutput out);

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
   * Describes the type for a reader that may have another version of it. Send or store the
   * description once, beside the values.
   *
   * @return up to 60,000 bytes; none if the values describe themselves
   * @throws IllegalArgumentException if the type is too large for that
   */
  default byte[] description() {
    return new byte[0];
  }

  /**
   * Returns the {@link #description}, followed by the defaults of the fields and the names in
   * {@link Removed}, which a {@link LossCheck} needs. Store it instead of the description if other
   * versions may overwrite or apply the values. {@link #decoderOf} accepts both.
   *
   * @return up to 60,000 bytes; none if the values describe themselves. If the defaults do not fit,
   *     they are left out, and nothing protects this version's values
   * @throws IllegalArgumentException if even the description does not fit
   */
  default byte[] descriptionWithDefaults() {
    return description();
  }

  /**
   * Returns a decoder of values that were written for another version of the type. It throws a
   * {@link CodecException} that names the difference if a value cannot be converted.
   *
   * @param description the writer's {@link #description}; empty if it has the same type
   * @return this format if the types are the same
   * @throws CodecException if the description is malformed
   */
  default Decoder<T> decoderOf(byte[] description) {
    return this;
  }
}
