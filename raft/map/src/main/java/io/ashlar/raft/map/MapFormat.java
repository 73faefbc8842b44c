package io.ashlar.raft.map;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.wire.Fields;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * The commands and queries of the map, as specified in {@code docs/formats/raft.md}. The order of
 * the constants is part of the format.
 */
final class MapFormat {
  /** The token of a request that neither holds its lock nor waits for it. */
  static final long NO_REQUEST = -1;

  /** The placeholder for a fencing token while another request holds the lock. */
  static final long NOT_GRANTED = 0;

  enum Command {
    TRANSACT,
    GRANT,
    RENEW,
    REVOKE,
    LOCK,
    TRY_LOCK,
    UNLOCK,
    SET_QUOTA
  }

  enum Query {
    GET,
    LIST,
    WATCH,
    TOKEN,
    LEASES
  }

  /** The first byte of a command's result. A rejection continues with its reason in UTF-8. */
  enum Verdict {
    FAILED,
    SUCCEEDED,
    NO_LEASE,
    OVER_LIMIT,
    OVER_QUOTA
  }

  /** The first byte of a page of entries. */
  enum Page {
    LAST,
    MORE,
    EXPIRED
  }

  /**
   * The arguments of every command and query except a transaction. Unused ones are empty or 0.
   *
   * @param name a key, a prefix or the name of a lock
   * @param after for a listing, the last key of the previous page
   * @param first the time to live in milliseconds for a grant, the bytes for a quota, the revision
   *     for a listing or a watch, and otherwise the lease id
   * @param second the request number for a lock, or the maximum response size for a watch
   */
  record Arguments(String name, String after, long first, long second) {
    static Arguments read(ByteInput in) {
      return new Arguments(Fields.text(in), Fields.text(in), in.readVarint(), in.readVarint());
    }

    byte[] encode(Enum<?> operation) {
      ByteOutput out = new ByteOutput(64);
      out.writeByte(Fields.number(operation));
      out.writeText(name);
      out.writeText(after);
      out.writeVarint(first);
      out.writeVarint(second);
      return out.toByteArray();
    }
  }

  private MapFormat() {}

  static byte[] encode(Enum<?> operation, String name, long first, long second) {
    return new Arguments(name, "", first, second).encode(operation);
  }

  static byte[] encode(long number) {
    return ByteBuffer.allocate(1 + Long.BYTES)
        .put(Fields.number(Verdict.SUCCEEDED))
        .putLong(number)
        .array();
  }

  static byte[] rejection(Verdict verdict, String reason) {
    byte[] text = reason.getBytes(UTF_8);
    return ByteBuffer.allocate(1 + text.length).put(Fields.number(verdict)).put(text).array();
  }

  /** Returns the result of a command, or throws the exception for its rejection. */
  static byte[] requireAccepted(byte[] result) {
    return switch (Fields.constant(Verdict.values(), result[0])) {
      case FAILED, SUCCEEDED -> result;
      case NO_LEASE -> throw new LeaseExpiredException(reasonOf(result));
      case OVER_LIMIT -> throw new IllegalArgumentException(reasonOf(result));
      case OVER_QUOTA -> throw new QuotaExceededException(reasonOf(result));
    };
  }

  private static String reasonOf(byte[] result) {
    return new String(result, 1, result.length - 1, UTF_8);
  }

  static long number(byte[] result) {
    return ByteBuffer.wrap(requireAccepted(result)).getLong(1);
  }

  /**
   * Rejects a string with an unpaired surrogate. UTF-8 would encode the surrogate as a question
   * mark, so two different keys could become the same key.
   */
  static String requireUnicode(String text, String name) {
    for (int i = 0; i < Objects.requireNonNull(text, name).length(); ) {
      int point = text.codePointAt(i);
      if (Character.getType(point) == Character.SURROGATE) {
        throw new IllegalArgumentException(name + "=" + text + ", must have no unpaired surrogate");
      }
      i += Character.charCount(point);
    }
    return text;
  }
}
