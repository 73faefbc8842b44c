package io.ashlar.network.codec;

import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Moves through an encoded value by its writer's description, without creating its objects. It is
 * always positioned at a value. Its methods throw a {@code CodecException} if the bytes are
 * malformed. Not thread-safe.
 */
interface ValueCursor extends AutoCloseable {
  /**
   * Visits the parts of the current value, until the visitor has a result. Without a result, the
   * cursor has moved past the value.
   *
   * @param visitor receives the index of a part in the description, and must move past that part's
   *     value. An enum constant has no value
   * @return the visitor's result, or null if it had none
   */
  @Nullable String searchParts(Description type, IntFunction<@Nullable String> visitor);

  /** Moves past the current value. */
  void skip(Description type);

  /**
   * Returns whether the current value is the given one, and moves past it if so. Otherwise the
   * cursor must not be used again.
   */
  boolean skipIfEqual(byte[] encoded);

  @Override
  default void close() {}
}
