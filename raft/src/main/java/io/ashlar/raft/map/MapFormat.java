package io.ashlar.raft.map;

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

  enum Command {
    TRANSACT,
    GRANT,
    RENEW,
    REVOKE,
    LOCK,
    TRY_LOCK,
    UNLOCK
  }

  enum Query {
    GET,
    LIST,
    WATCH,
    TOKEN
  }

  /** The first byte of a transaction's result. */
  enum Verdict {
    FAILED,
    SUCCEEDED,
    NO_LEASE,
    TOO_LONG
  }

  /** The arguments of everything but a transaction. Unused ones are empty or 0. */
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
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  static long number(byte[] result) {
    return ByteBuffer.wrap(result).getLong();
  }

  /** UTF-8 would turn an unpaired surrogate into a question mark, and two keys into one. */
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
