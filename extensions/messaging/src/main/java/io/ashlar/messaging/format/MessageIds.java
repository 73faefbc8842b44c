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

  /** Returns a version 7 UUID: 48 bits of Unix time in milliseconds, followed by random bits. */
  public static UUID next(Instant now) {
    UUID random = UUID.randomUUID();
    long high =
        Math.max(0, now.toEpochMilli()) << 16
            | TIME_ORDERED_VERSION
            | (random.getMostSignificantBits() & 0xfff);
    return new UUID(high, random.getLeastSignificantBits());
  }

  /** Returns a version 8 UUID that depends only on the given name. */
  public static UUID derive(String name) {
    UUID hash = hash(name);
    return new UUID(
        (hash.getMostSignificantBits() & ~VERSION_MASK) | CUSTOM_VERSION,
        hash.getLeastSignificantBits() >>> 2 | VARIANT);
  }

  /**
   * Returns the first 128 bits of a string's SHA-256 hash. A fixed-size value makes a better index
   * key than a string of arbitrary length.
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
