package io.ashlar.coordination;

/** No id can be generated now: the clock has stepped back, or all worker numbers are leased. */
public final class IdUnavailableException extends CoordinationException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message describes the reason and the remedy
   */
  public IdUnavailableException(String message) {
    super(message, null);
  }
}
