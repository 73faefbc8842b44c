/**
 * The connections between the nodes of a cluster. Begin with {@link io.ashlar.network.peer.Peers}.
 *
 * <p>{@code Mesh} keeps one {@code Link} to each {@code Member} and decides handshakes. A link has
 * a {@code Session} for each channel, and one {@code Outbox} that all sessions share. {@code
 * docs/formats/peers.md} specifies the bytes.
 */
@NullMarked
package io.ashlar.network.peer;

import org.jspecify.annotations.NullMarked;
