package io.ashlar.kv;

import io.ashlar.kv.coordinator.KeyContext;

/**
 * The causal context of a read, which identifies the siblings that the reader has seen. A write
 * with this context replaces exactly those siblings. Immutable, and valid for one key only.
 */
public interface Context {
  /**
   * {@return this context as a URL-safe string} It can travel to a browser and back, for example as
   * an ETag. It has a checksum, but no signature. A forged token can replace values of its own key,
   * as a fresh read would allow, and cannot affect other keys.
   */
  default String token() {
    throw new UnsupportedOperationException(getClass().getName() + " has no token");
  }

  /**
   * {@return the context of a token}
   *
   * @param token from {@link #token}, in any process
   * @throws IllegalArgumentException if the string is not a valid token
   */
  static Context parse(String token) {
    return KeyContext.parse(token);
  }
}
