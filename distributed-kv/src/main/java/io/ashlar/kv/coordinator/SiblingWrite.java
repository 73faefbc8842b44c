package io.ashlar.kv.coordinator;

import io.ashlar.kv.KvException;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.Message.Priority;
import io.ashlar.kv.version.Cell;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the siblings that an earlier read returned. One replica creates the new sibling, because
 * only a replica of the key can assign its version (its dot). The resulting cell is then written to
 * a quorum.
 */
public final class SiblingWrite extends KeyOperation<@Nullable Void> {
  private static final int TYPE_OFFSET = 0;
  private static final int VALUE_OFFSET = 1;
  private static final int BYTES_PER_MB = 1_000_000;

  private final KeyContext context;

  /**
   * One byte for the type version, which is set when the write is sent, followed by the value. Null
   * for a deletion.
   */
  private final byte @Nullable [] payload;

  private final int writeQuorum;

  /** The cell that the first replica has created, or null until it responds. */
  private @Nullable Cell cell;

  /**
   * Creates a write, or a deletion if the value is null. The quorum may be {@code
   * ReplicaSet.MAJORITY}.
   */
  public SiblingWrite(
      Coordinator coordinator,
      Binding binding,
      byte[] encodedKey,
      KeyContext context,
      byte @Nullable [] value,
      int writeQuorum) {
    super(coordinator, binding, OperationKind.WRITE, encodedKey);
    this.context = context;
    this.payload =
        value == null
            ? null
            : ByteBuffer.allocate(VALUE_OFFSET + value.length).put(VALUE_OFFSET, value).array();
    this.writeQuorum = writeQuorum;
  }

  @Override
  int size() {
    // The value is held twice: in the payload and in the returned cell.
    return encodedKey.length + (payload == null ? 0 : 2 * payload.length);
  }

  @Override
  void resume() {
    if (cell == null) {
      startRound(SingleReplicaRound::new, writeQuorum);
    } else {
      startUpdate(writeQuorum);
    }
  }

  /**
   * Rejects a write that exceeds the client message limit, because sending it would also fail the
   * other calls in its batch.
   */
  @Override
  boolean tryPrepareRequests() {
    if (cell == null
        && payload != null
        && coordinator.links.self().isClient()
        && payload.length + Fields.encode(context.seenIn(bound)::write).length
            > Message.MAX_CLIENT_BODY) {
      fail(
          new KvException(
              "a write to "
                  + binding.request.name()
                  + " had no effect, because its value and its context exceed "
                  + (Message.MAX_CLIENT_BODY / BYTES_PER_MB)
                  + " MB together: write it through a node"));
      return false;
    }
    return true;
  }

  @Override
  void send(Neighbor replica) {
    if (cell != null) {
      Message.store(to(replica, cell.length), number, key, Priority.ADMITTED, cell);
      return;
    }
    if (payload != null) {
      payload[TYPE_OFFSET] = (byte) bound.typeVersion();
    }
    byte[] body =
        Fields.encode(out -> {
          context.seenIn(bound).write(out);
          out.writeArray(payload);
        });
    Message.writeSibling(to(replica, body.length), number, key, body);
  }

  @Override
  void accept(int position, Message response) {
    if (!isUpdating()) {
      cell = response.cell().copy();
    }
  }

  @Override
  void onQuorum() {
    if (isUpdating()) {
      succeed(null);
    } else {
      resume();
    }
  }
}
