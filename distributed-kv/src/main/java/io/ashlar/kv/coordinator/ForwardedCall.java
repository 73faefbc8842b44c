package io.ashlar.kv.coordinator;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Swap;

/**
 * A call on a key of a conditional bucket that has arrived at its {@link Proposer}.
 *
 * @param topologyVersion the version of the topology by which the sender chose this node as the
 *     proposer
 * @param epoch the epoch of the sender, and of this node when the call arrived
 * @param bytes the memory that is reserved for the call
 * @param turnaroundNanos how long after the response to its caller's last attempt the call has
 *     arrived; see {@link Reservations}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ForwardedCall(
    Neighbor sender,
    long number,
    long topologyVersion,
    long epoch,
    byte[] key,
    Swap swap,
    int bytes,
    long turnaroundNanos) {
  /**
   * Returns whether this replaces any value, although its sender has missed an epoch. The bucket
   * may have a new version of its type by now, so the sender must decide again whether to read
   * first.
   */
  boolean isBlindWriteBefore(long currentEpoch) {
    return epoch != currentEpoch && swap.expected() == null && swap.growthBytes() > 0;
  }
}
