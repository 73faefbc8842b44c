package io.ashlar.network.peer;

import java.nio.ByteBuffer;

/**
 * The protocol on one {@link Channel}.
 *
 * <p>For each connection with a peer that has the same channel, both handlers exchange a {@link
 * #handshake} and {@link #admit} each other. Then come {@link #onConnected}, the messages in the
 * order in which they were sent, and {@link #onDisconnected}. No message is lost or repeated in
 * between; the last ones before a disconnection may be lost.
 *
 * <p>All methods run in the {@linkplain Peers#executor event loop} and must not block. An exception
 * is logged and disconnects this channel from the peer for up to a third of the {@linkplain
 * PeersBuilder#timeout timeout}, which is a second by default. Other channels are not affected.
 */
@FunctionalInterface
public interface PeerHandler {
  /**
   * The decision to accept or reject a peer. Call exactly one of its methods, once, on the event
   * loop.
   */
  interface Admission {
    /** Accepts the peer. Does nothing if the connection has ended meanwhile. */
    void accept();

    /**
     * Rejects the peer, which tries again three times in each {@linkplain PeersBuilder#timeout
     * timeout}.
     *
     * @param reason appears in the log and the status of both nodes
     */
    void reject(String reason);
  }

  /**
   * Returns what the other side needs to admit this node, such as the version of the protocol.
   *
   * @param peer the other side
   * @return at most 32 KiB; empty by default
   */
  default byte[] handshake(PeerId peer) {
    return new byte[0];
  }

  /**
   * Decides whether a peer may use the channel. The default accepts each peer of the audience.
   *
   * @param peer the other side, whose cluster, name and certificate have been checked
   * @param handshake what its handler has returned from {@link #handshake}
   * @param admission receives the decision, now or later, for example after a write to disk
   */
  default void admit(PeerId peer, byte[] handshake, Admission admission) {
    admission.accept();
  }

  /**
   * Called when both sides have admitted each other, so that messages can be sent.
   *
   * @param peer the other side
   */
  default void onConnected(PeerId peer) {}

  /**
   * Called for each message.
   *
   * @param peer the sender
   * @param message backed by an accessible array, and valid only during this call
   */
  void onMessage(PeerId peer, ByteBuffer message);

  /** Called after the messages that have arrived together. Their responses are flushed next. */
  default void onReadComplete() {}

  /**
   * Called once after each {@link #onConnected}, unless this side has closed the channel. Never
   * called from within {@link Peers#send}.
   *
   * @param peer the other side
   */
  default void onDisconnected(PeerId peer) {}

  /**
   * Called once, as the last call, if the {@link Peers} or their transport are closed before this
   * channel. Timers of the event loop may not fire any more. If the event loop has ended already,
   * another thread makes this call.
   */
  default void onClosed() {}
}
