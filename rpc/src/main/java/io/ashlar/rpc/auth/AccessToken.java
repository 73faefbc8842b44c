package io.ashlar.rpc.auth;

import java.time.Duration;

/**
 * A token as a provider issues it. The client treats it as opaque.
 *
 * @param value the token, without the word {@code Bearer}
 * @param lifetime how long it is valid, counted from the request
 */
public record AccessToken(String value, Duration lifetime) {
  /**
   * Creates a token.
   *
   * @param value not blank
   * @param lifetime positive
   * @throws IllegalArgumentException if either is invalid
   */
  public AccessToken {
    if (value.isBlank() || lifetime.isNegative() || lifetime.isZero()) {
      throw new IllegalArgumentException(
          "a token needs a value and a positive lifetime, not " + lifetime);
    }
  }

  /** Omits the value, which is a secret. */
  @Override
  public String toString() {
    return "AccessToken[" + lifetime + "]";
  }
}
