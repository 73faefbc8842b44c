package io.ashlar.kv.protocol;

import io.ashlar.network.bytes.ByteOutput;

/**
 * Collects messages in batches, which are sent at the end of the iteration. Confined to one thread.
 */
public interface Outbox {
  /** A batch is not extended beyond this size, so that it fits into one frame. */
  int BATCH_BYTES = 120_000;

  /**
   * Returns the batch for a message. The batch is dropped if the peer is not connected.
   *
   * @param size about the size of the message's key and body
   */
  ByteOutput to(String peer, Lane lane, int size);

  /**
   * Returns the batch for a response to a coordinator that depends on no uncommitted change. It can
   * overtake the batches of {@link #to}.
   */
  default ByteOutput beforeCommit(String peer, int size) {
    return to(peer, Lane.COORDINATOR, size);
  }

  /** Returns whether so much waits for a peer that large messages should be held back. */
  boolean isCongested(String peer);
}
