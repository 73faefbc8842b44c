package io.ashlar.cache;

import org.jspecify.annotations.Nullable;

/**
 * The superclass of the exceptions that this module defines. Invalid options of a builder are
 * reported with standard exceptions instead.
 */
public abstract class CacheException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message the message, with the relevant values
   * @param cause the cause, or null
   */
  protected CacheException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /**
   * Returns the text of an object for use in a message. Never throws.
   *
   * @param object usually a cause; never a key, which may be a secret
   * @return the result of its {@code toString} or, if that throws, the name of its class
   */
  protected static String textOf(Object object) {
    return MessageText.of(object);
  }
}
