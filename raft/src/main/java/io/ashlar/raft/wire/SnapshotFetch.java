package io.ashlar.raft.wire;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * A follower asks its leader for the next piece of a snapshot.
 *
 * @param id the snapshot that the follower has partly received, or {@link #NO_SNAPSHOT}
 * @param offset how many bytes it has
 */
public record SnapshotFetch(long id, long offset) implements EngineMessage {
  /** The id that a receiver sends before it has any piece. */
  public static final long NO_SNAPSHOT = 0;

  /** The request that starts a download. */
  public static final SnapshotFetch FIRST = new SnapshotFetch(NO_SNAPSHOT, /* offset= */ 0);

  /** The offset with which a receiver reports a checksum mismatch. The download then restarts. */
  public static final long CORRUPT = -1;

  @Override
  public byte kind() {
    return MessageKind.FETCH;
  }

  @Override
  public void encode(IntFunction<ByteBuffer> out) {
    out.apply(2 * Long.BYTES).putLong(id).putLong(offset);
  }

  /** Decodes the body of the message. */
  public static SnapshotFetch decode(ByteBuffer body) {
    Fields.need(body, 2 * Long.BYTES);
    return new SnapshotFetch(body.getLong(), body.getLong());
  }
}
