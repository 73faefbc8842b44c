package io.ashlar.raft.wire;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * A piece of a snapshot, on its way to a follower.
 *
 * @param id the snapshot that the piece belongs to
 * @param offset the place of its first byte
 * @param total the size of the whole snapshot
 * @param bytes the piece
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record SnapshotPiece(long id, long offset, long total, byte[] bytes)
    implements EngineMessage {
  @Override
  public byte kind() {
    return MessageKind.PIECE;
  }

  @Override
  public void encode(IntFunction<ByteBuffer> out) {
    out.apply(3 * Long.BYTES + bytes.length).putLong(id).putLong(offset).putLong(total).put(bytes);
  }

  public static SnapshotPiece decode(ByteBuffer body) {
    Fields.need(body, 3 * Long.BYTES);
    return new SnapshotPiece(body.getLong(), body.getLong(), body.getLong(), Fields.rest(body));
  }
}
