package io.ashlar.kv.coordinator;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Swap;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Topology;

/**
 * A call on a key of a conditional bucket that has arrived at its {@link Proposer}.
 *
 * @param topologyVersion the version of the topology by which the sender chose this node as the
 *     proposer
 * @param onArrival the topology of this node when the call arrived, whose epoch the sender shared
 * @param bytes the memory that is reserved for the call
 * @param turnaroundNanos how long after the response to its caller's last attempt the call has
 *     arrived; see {@link Reservations}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ForwardedCall(
    Neighbor sender,
    long number,
    long topologyVersion,
    Topology onArrival,
    byte[] key,
    Swap swap,
    int bytes,
    long turnaroundNanos) {
  /**
   * Returns whether this replaces any value, although the bucket has got another version of its
   * type since the call arrived. The sender must then decide again whether to read first.
   */
  boolean isBlindWriteBefore(Binding.Bound current) {
    if (onArrival.epoch() == current.topology().epoch()
        || swap.expected() != null
        || swap.growthBytes() == 0) {
      return false;
    }
    BucketDefinition known = onArrival.bucket(current.bucket().name());
    return known == null || known.values().size() < current.bucket().values().size();
  }
}
