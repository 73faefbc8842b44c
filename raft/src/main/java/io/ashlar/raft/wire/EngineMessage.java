package io.ashlar.raft.wire;

import io.ashlar.network.bytes.CodecException;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/** Messages that members exchange beside those of the algorithm. */
public sealed interface EngineMessage
    permits SnapshotFetch, SnapshotPiece, Request, Response, Handshake, Announcement {
  /**
   * Returns the kind of the message.
   *
   * @return one of {@link MessageKind}
   */
  byte kind();

  /**
   * Writes the body of the message.
   *
   * @param out returns a buffer with capacity for so many bytes
   */
  void encode(IntFunction<ByteBuffer> out);

  /**
   * Decodes the body of a message.
   *
   * @param kind the kind of the message
   * @param body the body; the message keeps copies
   * @return the message
   * @throws CodecException if the kind is unknown or the body does not belong to it
   */
  static EngineMessage decode(byte kind, ByteBuffer body) {
    return switch (kind) {
      case MessageKind.FETCH -> SnapshotFetch.decode(body);
      case MessageKind.PIECE -> SnapshotPiece.decode(body);
      case MessageKind.REQUEST -> Request.decode(body);
      case MessageKind.RESPONSE -> Response.decode(body);
      case MessageKind.HANDSHAKE -> Handshake.decode(Fields.rest(body));
      case MessageKind.ANNOUNCEMENT -> Announcement.decode(body);
      default -> throw new CodecException("a message has the unknown kind " + kind);
    };
  }

/** Decodes a message that begins with its kind, or throws a {@link CodecException}. */
static EngineMessage decode(ByteBuffer message) {
return decode(Fields.need(message, 1).get(), message);
}

/** Returns the message as an array, beginning with its kind. */
default byte[] toBytes() {
ByteBuffer[] buffer = new ByteBuffer[1];
encode(size -> {
buffer[0] = ByteBuffer.allocate(1 + size).put(kind());
return buffer[0];
});
return buffer[0].array();
}
}
