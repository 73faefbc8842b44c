package io.ashlar.network.peer;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.peer.PeerStatus.Reason;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One channel on one connection. Confined to the event loop.
 *
 * <p>Either side may register and close its channel while the connection lasts. Each side announces
 * its channel with OPEN, and responds to the other's with ACCEPT or REJECT. A side is connected
 * once it has sent and received an ACCEPT. An ACCEPT names the ids of both channels, so that one
 * for an earlier registration is ignored, and with it the messages that were still in flight.
 *
 * <p>If the handler throws, the channel is closed on this connection and opened again under a new
 * id. The other channels are not affected.
 */
final class Session {
  private static final int MAX_HANDSHAKE = 1 << 15;

  /** Stands for an absent channel. The ids of real channels are positive. */
  private static final int NO_ID = 0;

  /** The connection of a session. */
  interface Carrier {
    /** Returns whether the peer belongs to an audience. */
    boolean permits(Audience audience);

    /** Returns the size of the largest message that this side may send. */
    int maxSentBytes();

    /** Returns the size of the largest message that the peer may send. */
    int maxReceivedBytes();

    /**
     * Returns whether messages can still be sent, and ends the connection if too many are unsent.
     */
    boolean checkCapacity();

    /** Returns a channel id that this connection has not seen. */
    int spareId();

    /** Logs a line about the peer, unless that was done recently. */
    void warn(String text, @Nullable Throwable failure);
  }

  /** One side's decision whether to admit the other side to the channel. */
  private enum Verdict {
    NONE,
    PENDING,
    ACCEPTED,
    REJECTED
  }

  final String name;
  private final PeerId peer;
  private final Carrier carrier;
  private final Outbox outbox;

  /** This side's channel, or null if this side has not registered it or has closed it. */
  private @Nullable Channel channel;

  /** The id of this side's channel on this connection. */
  private int localId;

  /**
   * Whether the handler of this side's channel has thrown. The channel then stays closed on this
   * connection until the next {@link #retry}.
   */
  private boolean failed;

  /** The id of the other side's channel, or {@link #NO_ID} if the other side has not opened it. */
  private int remoteId;

  private byte[] remoteHandshake = {};
  private Pairing pairing = new Pairing(NO_ID);

  /**
   * The state of the handshake between this side's channel and the other side's channel. A new
   * pairing replaces this one when either side closes its channel.
   */
  private final class Pairing implements PeerHandler.Admission {
    final Outbox.Lane ordinary;
    final Outbox.Lane bulk;
    Verdict own = Verdict.NONE;
    Verdict remote = Verdict.NONE;
    boolean connected;

    /** Whether the handler awaits {@link PeerHandler#onReadComplete}. */
    boolean hasRead;

    /**
     * The parts of a long message that have arrived so far: ordinary at index 0, bulk at index 1.
     */
    final @Nullable ByteOutput[] partial = new @Nullable ByteOutput[2];

    Pairing(int id) {
      ordinary = new Outbox.Lane(id, FrameFormat.MESSAGE, FrameFormat.PART);
      bulk = new Outbox.Lane(id, FrameFormat.BULK_MESSAGE, FrameFormat.BULK_PART);
    }

    @Override
    public void accept() {
      if (pairing == this && own == Verdict.PENDING) {
        own = Verdict.ACCEPTED;
        respond(FrameFormat.ACCEPT, "");
        connectIfAccepted();
        outbox.flush();
      }
    }

    @Override
    public void reject(String reason) {
      if (pairing == this && own == Verdict.PENDING) {
        own = Verdict.REJECTED;
        respond(FrameFormat.REJECT, reason);
        report(Reason.REJECTED, "is rejected on the channel " + name + ": " + reason);
        outbox.flush();
      }
    }
  }

  Session(String name, PeerId peer, Carrier carrier, Outbox outbox) {
    this.name = name;
    this.peer = peer;
    this.carrier = carrier;
    this.outbox = outbox;
  }

  boolean hasRemoteId(int id) {
    return remoteId == id && id != NO_ID;
  }

  boolean hasLocalId(int id) {
    return channel != null && localId == id;
  }

  boolean carries(Channel registered) {
    return channel == registered;
  }

  /** Returns whether neither side has the channel. */
  boolean isUnused() {
    return channel == null && remoteId == NO_ID;
  }

  private @Nullable Channel active() {
    return channel == null || channel.isClosed() || failed ? null : channel;
  }

  // This side

  void open(Channel registered) {
    channel = registered;
    begin(registered.id);
  }

  private void begin(int id) {
    localId = id;
    failed = false;
    restart();
    guarded(this::announce);
    admit();
  }

  private void announce() {
    Channel local = active();
    if (local == null || !carrier.permits(local.audience)) {
      return;
    }
    byte[] handshake = Objects.requireNonNull(local.handler.handshake(peer), "handshake");
    if (handshake.length > MAX_HANDSHAKE) {
      throw new IllegalArgumentException(
          "handshake size " + handshake.length + " exceeds the maximum of " + MAX_HANDSHAKE);
    }
    ByteOutput body = new ByteOutput(16 + handshake.length);
    body.writeText(name);
    body.writeArray(handshake);
    outbox.control(FrameFormat.OPEN, localId, body);
  }

  /** Repeats a handshake that has failed or was rejected. The cause may have been temporary. */
  void retry() {
    if (failed) {
      begin(carrier.spareId());
    } else if (pairing.remote == Verdict.REJECTED) {
      pairing.remote = Verdict.NONE;
      guarded(this::announce);
    } else if (pairing.own == Verdict.PENDING) {
      setState(Reason.PENDING, "waits for this node to admit it on the channel " + name);
    } else if (pairing.own == Verdict.ACCEPTED && !pairing.connected) {
      setStateIfNone("has not yet admitted this node on the channel " + name);
    }
  }

  private void admit() {
    Channel local = active();
    if (local == null || remoteId == NO_ID) {
      return;
    }
    pairing.own = Verdict.PENDING;
    if (carrier.permits(local.audience)) {
      guarded(() -> local.handler.admit(peer, remoteHandshake.clone(), pairing));
    } else if (local.audience == Audience.MEMBERS) {
      pairing.reject("the channel is for members only");
    } else if (peer.isClient()) {
      pairing.reject(FrameFormat.NOT_AN_ADMINISTRATOR);
    } else {
      // The channel is for administrators, and the peer is another member that offers the same
      // channel. The two members neither accept nor reject each other.
      pairing.own = Verdict.NONE;
    }
  }

  private void respond(byte kind, String reason) {
    ByteOutput body = new ByteOutput(16);
    body.writeInt(remoteId);
    body.writeText(FrameFormat.shortened(reason));
    outbox.control(kind, localId, body);
  }

  private void connectIfAccepted() {
    Channel local = active();
    boolean accepted = pairing.own == Verdict.ACCEPTED && pairing.remote == Verdict.ACCEPTED;
    if (local != null && accepted && !pairing.connected) {
      pairing.connected = true;
      local.sessions.put(peer.name(), this);
      setState(Reason.CONNECTED, PeerStatus.CONNECTED);
      guarded(() -> local.handler.onConnected(peer));
    }
  }

  /** Tells the peer that this side has closed its channel, and ends the pairing. */
  void close() {
    sendClose();
    restart();
    channel = null;
    failed = false;
  }

  private void sendClose() {
    outbox.flush();
    outbox.control(FrameFormat.CLOSE, localId, new ByteOutput(0));
  }

  private void guarded(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      fail(e);
    }
  }

  private void fail(Throwable failure) {
    String statusText = "has made the handler of the channel " + name + " fail: " + failure;
    carrier.warn(statusText, failure);
    if (active() != null) {
      failed = true;
      sendClose();
      respond(FrameFormat.REJECT, "its handler has thrown " + failure.getClass().getName());
      restart();
      setState(Reason.REJECTED, statusText);
      outbox.flush();
    }
  }

  boolean send(ByteBuffer... parts) {
    return send(pairing.ordinary, parts);
  }

  private boolean send(Outbox.Lane lane, ByteBuffer... parts) {
    long length = 0;
    for (ByteBuffer part : parts) {
      length += part.remaining();
    }
    if (length > carrier.maxSentBytes()) {
      throw new IllegalArgumentException(tooLong(length, carrier.maxSentBytes()));
    } else if (!carrier.checkCapacity()) {
      return false;
    }
    outbox.send(lane, (int) length, parts);
    return true;
  }

  boolean sendBulk(ByteBuffer... parts) {
    return send(pairing.bulk, parts);
  }

  long unsentBytes() {
    return outbox.unsentBytes();
  }

  private static String tooLong(long length, int max) {
    return "message size " + length + " exceeds the maximum of " + max;
  }

  // The other side

  void onOpen(int id, byte @Nullable [] handshake) {
    if (id == NO_ID || handshake == null || handshake.length > MAX_HANDSHAKE) {
      throw new CodecException("the handshake of the channel " + name + " is malformed");
    } else if (remoteId != NO_ID && remoteId != id) {
      throw new CodecException("the channel " + name + " is opened twice");
    }
    remoteId = id;
    remoteHandshake = handshake;
    if (pairing.own == Verdict.NONE || pairing.own == Verdict.REJECTED) {
      admit();
    }
  }

  void onAccept(int id) {
    if (hasRemoteId(id)) {
      pairing.remote = Verdict.ACCEPTED;
      connectIfAccepted();
    }
  }

  void onReject(String reason) {
    if (!pairing.connected) {
      pairing.remote = Verdict.REJECTED;
      report(
          FrameFormat.reasonOf(reason), "rejects this node on the channel " + name + ": " + reason);
    }
  }

  /** The other side has closed its channel, or the connection has ended. */
  void onClose() {
    remoteId = NO_ID;
    remoteHandshake = new byte[0];
    restart();
  }

  @SuppressWarnings("ByteBufferBackingArray") // transports pass buffers with arrays
  void onData(byte kind, ByteBuffer body) {
    Channel local = active();
    if (local == null || !pairing.connected) {
      return; // sent to an earlier registration
    }
    int lane = kind >= FrameFormat.BULK_MESSAGE ? 1 : 0;
    boolean last = kind == FrameFormat.MESSAGE || kind == FrameFormat.BULK_MESSAGE;
    ByteOutput partial = pairing.partial[lane];
    ByteBuffer message = body;
    if (partial != null || !last) {
      partial = partial == null ? new ByteOutput(2 * body.remaining()) : partial;
      if (partial.size() + body.remaining() > carrier.maxReceivedBytes()) {
        throw new CodecException(
            tooLong(partial.size() + (long) body.remaining(), carrier.maxReceivedBytes()));
      }
      partial.writeBytes(body.array(), body.arrayOffset() + body.position(), body.remaining());
      pairing.partial[lane] = last ? null : partial;
      message = ByteBuffer.wrap(partial.array(), 0, partial.size());
    }
    if (last) {
      pairing.hasRead = true;
      try {
        local.handler.onMessage(peer, message);
      } catch (Throwable e) {
        fail(e);
      }
    }
  }

  void onReadComplete() {
    Channel local = active();
    if (local != null && pairing.hasRead) {
      pairing.hasRead = false;
      guarded(local.handler::onReadComplete);
    }
  }

  /** Forgets the current pair of channels, and reports the disconnection. */
  private void restart() {
    Pairing ended = pairing;
    Channel local = channel;
    pairing = new Pairing(localId);
    outbox.discard(ended.ordinary);
    outbox.discard(ended.bulk);
    if (local != null) {
      local.states.remove(peer.name());
      local.sessions.remove(peer.name(), this);
      if (ended.connected && !local.isClosed()) {
        try {
          local.handler.onDisconnected(peer);
        } catch (Throwable e) {
          carrier.warn("has made the handler of the channel " + name + " fail: " + e, e);
        }
      }
    }
  }

  private void report(Reason reason, String statusText) {
    setState(reason, statusText);
    carrier.warn(statusText, null);
  }

  private void setStateIfNone(String statusText) {
    if (channel != null && !channel.states.containsKey(peer.name())) {
      setState(Reason.PENDING, statusText);
    }
  }

  /**
   * Records the peer's status on this channel, unless the peer is a client.
   *
   * @param statusText completes a sentence that begins with the peer's name
   */
  private void setState(Reason reason, String statusText) {
    if (channel != null && !peer.isClient()) {
      channel.states.put(peer.name(), new Channel.State(reason, statusText));
    }
  }
}
