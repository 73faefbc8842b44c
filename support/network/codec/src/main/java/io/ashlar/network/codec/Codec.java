package io.ashlar.network.codec;

import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A serialization scheme, which provides a format for each Java type that it supports.
 *
 * <p>The declared types alone determine which classes can be instantiated during decoding, so a
 * sender cannot make the reader create an arbitrary class. Implementations are thread-safe.
 */
public interface Codec {
  /**
   * {@return the number that identifies this codec on the wire, from 1 to 255; 1 to 15 belong to
   * Ashlar}
   */
  int id();

  /**
   * Returns the format of a type.
   *
   * @param type a class or a generic type such as {@code List<String>}
   * @return its format, which the caller should keep
   * @throws IllegalArgumentException if values of this type cannot be encoded; the message names
   *     the unsupported part
   */
  Format<Object> format(Type type);

  /**
   * {@return the format of a class}
   *
   * @param type a class without type parameters
   * @param <T> the class
   * @throws IllegalArgumentException if values of this class cannot be encoded
   */
  @SuppressWarnings("unchecked") // the format of a class reads and writes that class
  default <T> Format<T> format(Class<T> type) {
    return (Format<T>) (Format<?>) format((Type) type);
  }

  /**
   * Returns the format of the parameters of a method. Versions of the method match their parameters
   * by name.
   *
   * @param parameters the parameters
   * @return a format of arrays with one element for each parameter
   * @throws IllegalArgumentException if a type cannot be encoded
   */
  Format<@Nullable Object[]> parameters(List<NamedType> parameters);
}
