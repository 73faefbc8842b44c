package io.ashlar.raft.wire;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * The response to a {@link ForwardedCommand}.
 *
 * @param number the number of the command
 * @param outcome one of the constants of this class
 * @param index the place of the command in the log, 0 if it was not committed
 * @param bytes the result of the state machine, or the reason as text
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ForwardedResult(long number, byte outcome, long index, byte[] bytes)
    implements EngineMessage {
  /** The command was committed. */
  public static final byte COMMITTED = 0;

  /** The receiver does not lead. The text is the name of the leader, or empty. */
  public static final byte NOT_LEADER = 1;

  /** The command was not stored. */
  public static final byte DROPPED = 2;

  /** The command may or may not be applied. */
  public static final byte UNKNOWN = 3;

  @Override
  public byte kind() {
    return MessageKind.RESULT;
  }

  @Override
  public void encode(IntFunction<ByteBuffer> out) {
    out.apply(2 * Long.BYTES + 1 + bytes.length)
        .putLong(number)
        .put(outcome)
        .putLong(index)
        .put(bytes);
  }

  public static ForwardedResult decode(ByteBuffer body) {
    Fields.need(body, 2 * Long.BYTES + 1);
    return new ForwardedResult(body.getLong(), body.get(), body.getLong(), Fields.rest(body));
  }
}
