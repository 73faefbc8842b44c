package io.ashlar.kv.coordinator;

import io.ashlar.kv.KvException;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.Message.Priority;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.version.Cell;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the siblings of a context. One replica creates the new sibling, because a dot needs an
 * actor that knows the key. The resulting cell then goes to a quorum.
 */
public final class SiblingWrite extends KeyOperation<@Nullable Void> {
  private final KeyContext context;
  private final byte @Nullable [] payload;
  private final int writeQuorum;
  private @Nullable Cell cell;

  /** Creates a write, or a deletion if the value is null; a quorum of 0 is a majority. */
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
        value == null ? null : ByteBuffer.allocate(1 + value.length).put(1, value).array();
    this.writeQuorum = writeQuorum;
  }

  @Override
  int size() {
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

  /** A message above the limit of a client's connection would fail the other calls of its batch. */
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
                  + " had no effect, because its value and its context exceed 1 MB together: write it through a node"));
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
      payload[0] = (byte) bound.type();
    }
    byte[] body =
        Fields.encode(out -> {
          context.seenIn(bound).write(out);
          out.writeArray(payload);
        });
    Message.write(to(replica, body.length), MessageType.WRITE, number, key, 0, body);
  }

  @Override
  void accept(int position, Message response) {
    if (!isUpdating()) {
      cell = response.cell().copy();
    }
  }

  @Override
  void onQuorum() {
    if (!isUpdating()) {
      resume();
    } else {
      succeed(null);
    }
  }
}
