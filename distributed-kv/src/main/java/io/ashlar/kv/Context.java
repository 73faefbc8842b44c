package io.ashlar.kv;

import io.ashlar.kv.coordinator.KeyContext;
import org.jspecify.annotations.Nullable;

/**
 * The causal context of a read, which identifies the siblings that the reader has seen. A write
 * with this context replaces exactly those siblings. Opaque, immutable, and valid for one key only.
 */
public final class Context {
  private final String token;

  private Context(String token) {
    this.token = token;
  }

  /**
   * {@return the context of a token}
   *
   * @param token from {@link #token}, in any process
   * @throws IllegalArgumentException if the string is not a token, or its checksum is wrong
   */
  public static Context parse(String token) {
    KeyContext.requireIntact(token);
    return new Context(token);
  }

  /**
   * {@return this context as a URL-safe string} It can travel to a browser and back, for example as
   * an ETag. It has a checksum, but no signature. A forged token can replace values of its own key,
   * as a fresh read would allow, and cannot affect other keys.
   */
  public String token() {
    return token;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Context context && token.equals(context.token);
  }

  @Override
  public int hashCode() {
    return token.hashCode();
  }

  @Override
  public String toString() {
    return token;
  }
}
