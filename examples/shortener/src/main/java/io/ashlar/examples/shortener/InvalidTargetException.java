package io.ashlar.examples.shortener;

/** A URL cannot be shortened. The message is for the user. */
final class InvalidTargetException extends RuntimeException {
  private static final long serialVersionUID = 1;

  InvalidTargetException(String message) {
    super(message);
  }
}
