package io.ashlar.network.bytes;

import org.jspecify.annotations.Nullable;

/** Thrown when a value cannot be encoded, or when bytes cannot be decoded as the expected type. */
public class CodecException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message describes the problem, with the numbers that matter
   */
  public CodecException(String message) {
    this(message, null);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message describes the problem
   * @param cause the cause, or null
   */
  public CodecException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
