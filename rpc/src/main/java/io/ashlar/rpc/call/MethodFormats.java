package io.ashlar.rpc.call;

import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Format;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * The formats of a method in one codec.
 *
 * @param codec the number of the codec
 * @param parameters the format of the arguments
 * @param result the format of the result, or null if there is none
 */
public record MethodFormats(
    int codec, Format<@Nullable Object[]> parameters, @Nullable Format<Object> result) {
  /**
   * Returns the formats of a method.
   *
   * @throws IllegalArgumentException if a type cannot be encoded; names the method and the type
   */
  public static MethodFormats of(MethodSignature signature, Codec codec) {
    try {
      return new MethodFormats(
          codec.id(),
          codec.parameters(signature.parameters().toArray(Type[]::new)),
          signature.hasResult() ? codec.format(signature.result()) : null);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          signature.name() + " cannot be remote: " + e.getMessage(), e);
    }
  }
}
