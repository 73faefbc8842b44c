package io.ashlar.kv.coordinator;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Swap;

/**
 * A call on a key of a conditional bucket that has arrived at its {@link Proposer}.
 *
 * @param topologyVersion the version of the topology by which the sender chose this node as the
 *     proposer
 * @param bytes the memory that is reserved for the call
 * @param turnaroundNanos how long after the response to its caller's last attempt the call has
 *     arrived; see {@link Reservations}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ForwardedCall(
    Neighbor sender,
    long number,
    long topologyVersion,
    byte[] key,
    Swap swap,
    int bytes,
    long turnaroundNanos) {}
