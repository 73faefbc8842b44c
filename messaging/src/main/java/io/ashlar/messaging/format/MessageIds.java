package io.ashlar.messaging.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Comparator;
import java.util.UUID;

/** Ids of messages: UUIDs of version 7 (RFC 9562), which begin with the time in milliseconds. */
public final class MessageIds {
  /** PostgreSQL's order. {@link UUID#compareTo} compares signed numbers. */
  public static final Comparator<UUID> ORDER =
      Comparator.comparing(UUID::getMostSignificantBits, Long::compareUnsigned)
          .thenComparing(UUID::getLeastSignificantBits, Long::compareUnsigned);

  private static final int VERSION = 7;

  private MessageIds() {}

  public static UUID next(Instant now) {
    UUID random = UUID.randomUUID();
    long high = lowest(now).getMostSignificantBits() | (random.getMostSignificantBits() & 0xfff);
    return new UUID(high, random.getLeastSignificantBits());
  }

  /** Returns a lower bound of the ids that are created at or after a time. */
  public static UUID lowest(Instant time) {
    return new UUID(Math.max(0, time.toEpochMilli()) << 16 | VERSION << 12, 0);
  }

  public static Instant time(UUID id) {
    if (id.version() != VERSION) {
      throw new IllegalArgumentException("id=" + id + ", must be the id of a message of an outbox");
    }
    return Instant.ofEpochMilli(id.getMostSignificantBits() >>> 16);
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
