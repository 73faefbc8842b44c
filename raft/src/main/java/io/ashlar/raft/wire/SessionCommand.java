package io.ashlar.raft.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/**
 * The content of a session entry.
 *
 * @param session the index of the entry that opened the session, or {@link #NO_SESSION} to open one
 * @param sequence the number of the command in its session, from 1 on
 * @param firstOpen the smallest number whose result the client still needs
 * @param isVoid whether the entry only uses up its number, in place of a command that was rejected
 *     or abandoned
 * @param bytes the command, or the reason why the entry is void
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record SessionCommand(
    long session, long sequence, long firstOpen, boolean isVoid, byte[] bytes) {
  /** The session id of a client that has not opened a session yet. */
  public static final long NO_SESSION = 0;

  /** Opens a session. */
  public static final SessionCommand OPEN =
      new SessionCommand(
          NO_SESSION, /* sequence= */ 0, /* firstOpen= */ 0, /* isVoid= */ true, new byte[0]);

  /** The maximum number of open commands in a session. */
  public static final int WINDOW = 1_024;

  private static final int HEADER_SIZE = 3 * Long.BYTES + 1;

  /** Returns the entry that takes the place of this command. */
  public SessionCommand voided(String reason) {
    return new SessionCommand(
        session, sequence, firstOpen, /* isVoid= */ true, reason.getBytes(UTF_8));
  }

  /** Returns the content of the entry. */
  public byte[] encode() {
    return ByteBuffer.allocate(HEADER_SIZE + bytes.length)
        .putLong(session)
        .putLong(sequence)
        .putLong(firstOpen)
        .put((byte) (isVoid ? 1 : 0))
        .put(bytes)
        .array();
  }

  /** Decodes the content of an entry, or throws a {@link CodecException}. */
  public static SessionCommand decode(byte[] content) {
    ByteBuffer in = Fields.need(ByteBuffer.wrap(content), HEADER_SIZE);
    return new SessionCommand(
        in.getLong(), in.getLong(), in.getLong(), in.get() != 0, Fields.rest(in));
  }
}
