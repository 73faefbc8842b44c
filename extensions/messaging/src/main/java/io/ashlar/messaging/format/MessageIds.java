package io.ashlar.messaging.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.UUID;

/** Creates message ids, which are UUIDs as defined in RFC 9562. */
public final class MessageIds {
  private static final long VERSION_MASK = 0xf000;
  private static final long TIME_ORDERED_VERSION = 0x7000;
  private static final long CUSTOM_VERSION = 0x8000;
  private static final long VARIANT = 1L << 63;

  private MessageIds() {}

  /** Returns a random id that begins with the time in milliseconds. */
  public static UUID next(Instant now) {
    UUID random = UUID.randomUUID();
    long high =
        Math.max(0, now.toEpochMilli()) << 16
            | TIME_ORDERED_VERSION
            | (random.getMostSignificantBits() & 0xfff);
    return new UUID(high, random.getLeastSignificantBits());
  }

  /** Returns an id that depends only on a name. */
  public static UUID derive(String name) {
    UUID hash = hash(name);
    return new UUID(
        (hash.getMostSignificantBits() & ~VERSION_MASK) | CUSTOM_VERSION,
        hash.getLeastSignificantBits() >>> 2 | VARIANT);
  }

  /**
   * Returns 128 bits of the SHA-256 of a string, which index better than a string of any length.
   */
  public static UUID hash(String string) {
    try {
      ByteBuffer hash =
          ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(string.getBytes(UTF_8)));
      return new UUID(hash.getLong(), hash.getLong());
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
