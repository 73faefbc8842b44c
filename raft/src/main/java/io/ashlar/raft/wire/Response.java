package io.ashlar.raft.wire;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * The response to a {@link Request}.
 *
 * @param number the request's number
 * @param reply the outcome
 */
public record Response(long number, Reply reply) implements EngineMessage {
  @Override
  public byte kind() {
    return MessageKind.RESPONSE;
  }

  @Override
  public void encode(IntFunction<ByteBuffer> out) {
    out.apply(2 * Long.BYTES + 1 + reply.bytes().length)
        .putLong(number)
        .put(Fields.number(reply.status()))
        .putLong(reply.index())
        .put(reply.bytes());
  }

  static Response decode(ByteBuffer body) {
    long number = Fields.need(body, 2 * Long.BYTES + 1).getLong();
    Reply.Status status = Fields.constant(Reply.Status.values(), body.get());
    return new Response(number, new Reply(status, body.getLong(), Fields.rest(body)));
  }
}
