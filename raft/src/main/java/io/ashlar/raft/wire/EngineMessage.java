package io.ashlar.raft.wire;

import io.ashlar.network.bytes.CodecException;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/** Messages that members exchange beside those of the algorithm. */
public sealed interface EngineMessage
    permits SnapshotFetch, SnapshotPiece, ForwardedCommand, ForwardedResult {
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
      case MessageKind.COMMAND -> ForwardedCommand.decode(body);
      case MessageKind.RESULT -> ForwardedResult.decode(body);
      default -> throw new CodecException("a message has the unknown kind " + kind);
    };
  }
}
