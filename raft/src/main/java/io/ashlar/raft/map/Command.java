package io.ashlar.raft.map;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A command for a {@link MapStateMachine}. Specified in {@code docs/formats/raft.md}.
 *
 * @param operation what to do
 * @param session the session of the client, 0 for operations without one
 * @param sequence the number of the command in its session
 * @param firstOpen the smallest number whose result the client still waits for
 * @param key the key or the name of a lock; empty for operations without one
 * @param value the new value, null if there is none
 * @param expected the value that must be present, null if the key must be absent
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Command(
    Operation operation,
    long session,
    long sequence,
    long firstOpen,
    String key,
    byte @Nullable [] value,
    byte @Nullable [] expected) {
  /** The operations with their numbers in the format. */
  enum Operation {
    /** Adds to the replicated time: 8 bytes of milliseconds as value. */
    TICK(0),
    /** Opens a session. Its id is the index of this command. */
    OPEN(1),
    /** Keeps a session open. */
    RENEW(2),
    /** Closes a session. */
    CLOSE(3),
    PUT(4),
    DELETE(5),
    APPEND(6),
    COMPARE_AND_SET(7),
    /** Asks for a lock, which is held or waited for until {@link #UNLOCK} or the session's end. */
    LOCK(8),
    /** Ends a request for a lock: the number of its command as value. */
    UNLOCK(9);

    final byte number;

    Operation(int number) {
      this.number = (byte) number;
    }

    static Operation of(byte number) {
      for (Operation operation : values()) {
        if (operation.number == number) {
          return operation;
        }
      }
      throw new IllegalArgumentException("a command has the unknown operation " + number);
    }
  }

  private static final int NONE = -1;

  static Command tick(long millis) {
    return new Command(Operation.TICK, 0, 0, 0, "", valueOf(millis), null);
  }

  static Command open() {
    return new Command(Operation.OPEN, 0, 0, 0, "", null, null);
  }

  /** Returns the value of a command that needs a number. */
  static byte[] valueOf(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  /** Returns the number that is the value of this command. */
  long number() {
    return ByteBuffer.wrap(Objects.requireNonNull(value)).getLong();
  }

  byte[] encode() {
    byte[] keyBytes = key.getBytes(UTF_8);
    int size =
        1 + 3 * Long.BYTES + 3 * Integer.BYTES + keyBytes.length + size(value) + size(expected);
    ByteBuffer out = ByteBuffer.allocate(size);
    out.put(operation.number).putLong(session).putLong(sequence).putLong(firstOpen);
    put(out, keyBytes);
    put(out, value);
    put(out, expected);
    return out.array();
  }

  private static int size(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  static void put(ByteBuffer out, byte @Nullable [] bytes) {
    if (bytes == null) {
      out.putInt(NONE);
    } else {
      out.putInt(bytes.length).put(bytes);
    }
  }

  /**
   * Decodes a command.
   *
   * @throws IllegalArgumentException if the bytes are no command of this version
   */
  static Command decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      Operation operation = Operation.of(in.get());
      long session = in.getLong();
      long sequence = in.getLong();
      long firstOpen = in.getLong();
      byte[] key = bytes(in);
      byte[] value = bytes(in);
      boolean needsNumber = operation == Operation.TICK || operation == Operation.UNLOCK;
      if (needsNumber && (value == null || value.length != Long.BYTES)) {
        throw new IllegalArgumentException("a command lacks its number");
      }
      return new Command(
          operation,
          session,
          sequence,
          firstOpen,
          key == null ? "" : new String(key, UTF_8),
          value,
          bytes(in));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a command of " + bytes.length + " bytes is too short", e);
    }
  }

  static byte[] required(ByteBuffer in) {
    byte[] bytes = bytes(in);
    return bytes == null ? new byte[0] : bytes;
  }

  static byte @Nullable [] bytes(ByteBuffer in) {
    int length = in.getInt();
    if (length == NONE) {
      return null;
    } else if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
