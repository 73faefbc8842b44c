package io.ashlar.kv.node;

import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Outbox;
import io.ashlar.network.bytes.ByteOutput;
import java.util.ArrayList;
import java.util.List;

/** Batches of messages that the {@link DiskLane} releases together. Not thread-safe. */
final class Outputs {
  /** The estimated size of a message without its key and body. */
  private static final int MESSAGE_BYTES = 16;

  private static final int SPARE_BYTES = 256;

  /** The messages for one lane of a peer. */
  record Output(String peer, Lane lane, ByteOutput batch) {}

  private List<Output> outputs = new ArrayList<>();
  private long bytes;

  /** Implements {@link Outbox#to}. */
  ByteOutput to(String peer, Lane lane, int size) {
    bytes += size + MESSAGE_BYTES;
    Output last = outputs.isEmpty() ? null : outputs.getLast();
    if (last == null
        || last.lane != lane
        || !last.peer.equals(peer)
        || last.batch.size() + size > Outbox.BATCH_BYTES) {
      last = new Output(peer, lane, new ByteOutput(size + SPARE_BYTES));
      outputs.add(last);
      bytes += SPARE_BYTES;
    }
    return last.batch;
  }

  /** Returns the estimated memory of all batches. */
  long bytes() {
    return bytes;
  }

  /** Removes and returns all batches. */
  List<Output> take() {
    if (outputs.isEmpty()) {
      return List.of();
    }
    List<Output> taken = outputs;
    outputs = new ArrayList<>();
    bytes = 0;
    return taken;
  }
}
