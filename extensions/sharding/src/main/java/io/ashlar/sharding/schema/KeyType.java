package io.ashlar.sharding.schema;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The types of shard keys, with ports of the functions by which PostgreSQL hashes them. */
public enum KeyType {
  /** {@code smallint}, {@code integer} and {@code bigint}, which all hash alike. */
  INTEGER("hashint8"),
  TEXT("hashtext"),
  UUID("uuid_hash");

  private static final Pattern DIGITS = Pattern.compile("\\s*[+-]?\\d{1,19}\\s*");
  private static final Pattern CANONICAL_UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private final String hashFunction;

  KeyType(String hashFunction) {
    this.hashFunction = hashFunction;
  }

  /** Returns the key type of a type in {@code pg_type}, or null if it cannot be a key. */
  static @Nullable KeyType of(String type) {
    return switch (type) {
      case "int2", "int4", "int8" -> INTEGER;
      case "text", "varchar" -> TEXT;
      case "uuid" -> UUID;
      default -> null;
    };
  }

  String hashFunction() {
    return hashFunction;
  }

  /** Returns a value as a long, string or UUID; null if PostgreSQL's conversion is not certain. */
  @Nullable Object convert(Object value) {
    return switch (this) {
      case INTEGER -> toLong(value);
      case TEXT -> value instanceof String ? value : null;
      case UUID ->
          CANONICAL_UUID.matcher(value.toString()).matches()
              ? java.util.UUID.fromString(value.toString())
              : null;
    };
  }

  private static @Nullable Long toLong(Object value) {
    if (value instanceof Long || value instanceof Integer || value instanceof Short) {
      return ((Number) value).longValue();
    }
    boolean exact =
        value instanceof String || value instanceof BigDecimal || value instanceof BigInteger;
    if (!exact || !DIGITS.matcher(value.toString()).matches()) {
      return null;
    }
    BigInteger number = new BigInteger(value.toString().strip());
    return number.bitLength() < Long.SIZE ? number.longValue() : null;
  }

  /** Returns the hash of a converted key, as a little-endian server computes it. */
  static int hash(Object key) {
    if (key instanceof Long number) {
      int high = (int) (number >> 32);
      int folded = number.intValue() ^ (number >= 0 ? high : ~high);
      return finish(seed(4) + folded, seed(4), seed(4));
    }
    if (key instanceof java.util.UUID id) {
      return lookup3(
          ByteBuffer.allocate(16)
              .putLong(id.getMostSignificantBits())
              .putLong(id.getLeastSignificantBits())
              .array());
    }
    return lookup3(key.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Bob Jenkins's lookup3 (2006), with PostgreSQL's seed and its layout of the last block. */
  private static int lookup3(byte[] key) {
    ByteBuffer words =
        ByteBuffer.wrap(Arrays.copyOf(key, key.length + 12)).order(ByteOrder.LITTLE_ENDIAN);
    int[] state = {seed(key.length), seed(key.length), seed(key.length)};
    int[] rotations = {4, 6, 8, 16, 19, 4};
    // Each block of 12 bytes is added to the state, followed by lookup3's "mix" step.
    for (int left = key.length; left >= 12; left -= 12) {
      for (int i = 0; i < 3; i++) {
        state[i] += words.getInt();
      }
      for (int i = 0; i < rotations.length; i++) {
        int previous = state[(i + 2) % 3];
        state[i % 3] = (state[i % 3] - previous) ^ Integer.rotateLeft(previous, rotations[i]);
        state[(i + 2) % 3] += state[(i + 1) % 3];
      }
    }
    return finish(
        state[0] + words.getInt(), state[1] + words.getInt(), state[2] + (words.getInt() << 8));
  }

  /** Returns the initial hash state. Both constants are from PostgreSQL's {@code hash_bytes}. */
  private static int seed(int length) {
    return 0x9e3779b9 + length + 3923095;
  }

  /** The {@code final} mixing step of lookup3, with its rotation distances. */
  private static int finish(int a, int b, int c) {
    c = (c ^ b) - Integer.rotateLeft(b, 14);
    a = (a ^ c) - Integer.rotateLeft(c, 11);
    b = (b ^ a) - Integer.rotateLeft(a, 25);
    c = (c ^ b) - Integer.rotateLeft(b, 16);
    a = (a ^ c) - Integer.rotateLeft(c, 4);
    b = (b ^ a) - Integer.rotateLeft(a, 14);
    return (c ^ b) - Integer.rotateLeft(b, 24);
  }
}
