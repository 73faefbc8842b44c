package io.ashlar.raft.wire;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * A command that a follower passes to its leader.
 *
 * @param number identifies the command until it is answered
 * @param command the bytes for the state machine
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ForwardedCommand(long number, byte[] command) implements EngineMessage {
  @Override
  public byte kind() {
    return MessageKind.COMMAND;
  }

  @Override
  public void encode(IntFunction<ByteBuffer> out) {
    out.apply(Long.BYTES + command.length).putLong(number).put(command);
  }

  static ForwardedCommand decode(ByteBuffer body) {
    long number = Fields.need(body, Long.BYTES + 1).getLong();
    return new ForwardedCommand(number, Fields.rest(body));
  }
}
