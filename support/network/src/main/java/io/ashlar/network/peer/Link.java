package io.ashlar.network.peer;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.peer.PeerStatus.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One connection: its frames, its heartbeats and its sessions. Confined to the event loop.
 *
 * <p>Until its hello is accepted, the other side can send one small frame, and nothing reaches a
 * channel. The timeout counts periodic checks instead of elapsed time, so a node that was suspended
 * reads its pending input before it suspects its peers.
 */
final class Link implements ConnectionHandler, Session.Carrier {
  /** A connection ends after this many checks without a frame. */
  static final int MAX_SILENT_CHECKS = 12;

  /** How often a failed channel is opened again: once a second with the default timeout. */
  static final int RETRY_CHECKS = 4;

  /** The maximum number of channels on a connection, counting those of both sides. */
  private static final int MAX_CHANNELS = 64;

  private static final int MAX_CLIENT_UNSENT = 4 << 20;

  /** The mesh or the client to which a link belongs. It accepts or rejects the handshake. */
  interface Owner {
    /** Returns the first frame for a peer. */
    Hello helloTo(String peer);

    /** Calls {@link #establish}, {@link #reject} or {@link #defer}. */
    void onHello(Link link, Hello hello);

    /** The peer has learned the id of its cluster. */
    default void onClusterId(Link link) {}

    /** The peer has advertised the cluster of one of its services. */
    default void onView(Link link, String service, ClusterView view) {}

    /** Sends what handlers have written, to all peers. */
    void flush();

    /** The link has ended. A null cause needs no report. */
    void onEnd(Link link, @Nullable String cause);

    /** Logs a line about the other side of a link, unless that was done recently. */
    void warn(Link link, String text, @Nullable Throwable failure);
  }

  final Connection connection;

  /**
   * The member or the address that this node has dialed, or null if it has accepted the connection.
   */
  final @Nullable String dialled;

  /** The other side, once its hello was accepted. */
  @Nullable PeerId peer;

  /** The serial number of that hello. */
  long serial;

  /** The cluster id of the other side, or 0. */
  long clusterId;

  /** Whether a simultaneous dial of the other side was told to wait for this one. */
  boolean hasDeferredInbound;

  /** Another incarnation that has claimed the peer's name. */
  long rivalIncarnation;

  /** Whether the peer has sent anything since that claim, which shows that it is still alive. */
  boolean heardSinceRival;

  private final Owner owner;
  private final Outbox outbox;
  private final CRC32C checksum = new CRC32C();
  private final List<Session> sessions = new ArrayList<>();
  private long maxUnsentBytes;
  private int maxSentBytes = FrameFormat.MAX_MESSAGE;
  private int maxReceivedBytes = FrameFormat.MAX_MESSAGE;
  private Set<Audience> audiences = Set.of();
  private boolean hasMagic;
  private int silentChecks;
  private int checks;
  private int spareId;

  /** Additional heartbeats for a peer with a shorter timeout. */
  private @Nullable Future<?> heartbeats;

  /** Whether the connection is closed. The sessions may learn that in a later task. */
  private boolean closed;

  private boolean ended;
  private boolean rejected;
  private boolean wasEndedRemotely;
  private Reason endReason = Reason.DISCONNECTED;

  Link(Owner owner, Connection connection, @Nullable String dialled, long maxUnsentBytes) {
    this.owner = owner;
    this.connection = connection;
    this.dialled = dialled;
    this.maxUnsentBytes = maxUnsentBytes;
    this.outbox = new Outbox(connection);
  }

  @Override
  public void onOpen() {
    silentChecks = 0;
    if (dialled != null) {
      sendHello(dialled);
    }
  }

  void sendHello(String to) {
    outbox.control(FrameFormat.HELLO, 0, owner.helloTo(to).encode());
    outbox.flush();
  }

  void sendClusterId(long id) {
    ByteOutput body = new ByteOutput(Long.BYTES);
    body.writeLong(id);
    outbox.control(FrameFormat.CLUSTER_ID, 0, body);
    outbox.flush();
  }

  void sendView(String service, ClusterView view) {
    ByteOutput body = new ByteOutput(256);
    body.writeText(service);
    view.write(body);
    outbox.control(FrameFormat.VIEW, 0, body);
    outbox.flush();
  }

  void sendHeartbeat() {
    outbox.control(FrameFormat.HEARTBEAT, 0, new ByteOutput(0));
    outbox.flush();
  }

  /** Completes the handshake. */
  void establish(PeerId id, Hello hello, Set<Audience> permitted, boolean involvesClient) {
    peer = id;
    serial = hello.serial();
    clusterId = hello.clusterId();
    audiences = permitted;
    silentChecks = 0;
    checks = 0;
    if (involvesClient) {
      if (id.isClient()) {
        maxReceivedBytes = FrameFormat.MAX_CLIENT_MESSAGE;
      } else {
        maxSentBytes = FrameFormat.MAX_CLIENT_MESSAGE;
      }
      maxUnsentBytes = Math.min(maxUnsentBytes, MAX_CLIENT_UNSENT);
    }
  }

  /** Sends heartbeats more often, for a peer whose timeout is shorter than this node's. */
  void sendHeartbeatsFor(Duration timeout) {
    long period = timeout.toNanos() / MAX_SILENT_CHECKS;
    Runnable beat =
        () -> {
          if (!closed && connection.isWritable()) {
            sendHeartbeat();
          }
        };
    heartbeats =
        connection.executor().scheduleWithFixedDelay(beat, period, period, TimeUnit.NANOSECONDS);
  }

  /** Returns whether the peer has missed several heartbeats. */
  boolean isSilent() {
    return silentChecks > RETRY_CHECKS;
  }

  /** Returns whether the connection has lasted long enough to reset the backoff. */
  boolean wasStable() {
    return peer != null && checks >= RETRY_CHECKS;
  }

  boolean wasRejected() {
    return rejected;
  }

  /** Returns whether the peer or the network has closed or refused the connection. */
  boolean wasEndedRemotely() {
    return wasEndedRemotely;
  }

  /** Returns why the link has ended. */
  Reason endReason() {
    return endReason;
  }

  /** Called at regular intervals. */
  void check() {
    checks++;
    if (++silentChecks > MAX_SILENT_CHECKS) {
      endReason = peer == null && !connection.isOpen() ? Reason.UNREACHABLE : Reason.DISCONNECTED;
      reset(
          peer != null
              ? "does not respond"
              : connection.isOpen()
                  ? "has not completed the handshake in time"
                  : "cannot be reached: the connection attempt timed out");
    } else if (peer != null && checkCapacity()) {
      if (checks % RETRY_CHECKS == 0) {
        List.copyOf(sessions).forEach(Session::retry);
      }
      if (outbox.takeIdle() && connection.isWritable()) {
        sendHeartbeat();
        outbox.takeIdle(); // The heartbeat itself must not count as traffic at the next check.
      }
      outbox.flush();
    }
  }

  // Channels

  void open(Channel channel) {
    if (!closed) {
      try {
        session(channel.name).open(channel);
      } catch (CodecException e) {
        resetLater("is disconnected: " + e.getMessage());
      }
      outbox.flush();
    }
  }

  void close(Channel channel) {
    for (Session session : sessions) {
      if (session.carries(channel)) {
        session.close();
      }
    }
    sessions.removeIf(Session::isUnused);
    outbox.flush();
  }

  private Session session(String name) {
    for (Session session : sessions) {
      if (session.name.equals(name)) {
        return session;
      }
    }
    if (sessions.size() >= MAX_CHANNELS) {
      throw new CodecException("too many channels are open");
    }
    Session session = new Session(name, Objects.requireNonNull(peer), this, outbox);
    sessions.add(session);
    return session;
  }

  void flush() {
    outbox.flush();
  }

  @Override
  public boolean permits(Audience audience) {
    return audiences.contains(audience);
  }

  @Override
  public int maxSentBytes() {
    return maxSentBytes;
  }

  @Override
  public int maxReceivedBytes() {
    return maxReceivedBytes;
  }

  @Override
  public boolean checkCapacity() {
    if (isOverCapacity()) {
      outbox.flush(); // Flush first, because the peer cannot read what has not been sent.
    }
    if (isOverCapacity()) {
      resetLater("reads too slowly: more than " + maxUnsentBytes + " bytes are unsent");
    }
    return !closed;
  }

  private boolean isOverCapacity() {
    // One response may be larger than the whole queue of a client.
    long exempt = peer != null && peer.isClient() ? outbox.largestMessageBytes() : 0;
    return !closed && outbox.unsentBytes() > maxUnsentBytes + exempt;
  }

  @Override
  public int spareId() {
    return --spareId; // the ids of registrations are positive
  }

  @Override
  public void warn(String text, @Nullable Throwable failure) {
    owner.warn(this, text, failure);
  }

  // Reading

  @Override
  public void onRead(ByteBuffer bytes) {
    if (peer != null) {
      silentChecks = 0;
      heardSinceRival = true;
    }
    try {
      hasMagic = hasMagic || FrameFormat.readMagic(bytes);
      boolean more = hasMagic;
      while (more && !closed) {
        more = readFrame(bytes);
      }
    } catch (CodecException e) {
      reject(String.valueOf(e.getMessage()));
    }
  }

  private boolean readFrame(ByteBuffer bytes) {
    int maxBody = peer == null ? FrameFormat.MAX_HANDSHAKE_BODY : FrameFormat.MAX_BODY;
    int length = FrameFormat.verify(bytes, maxBody, checksum);
    if (length < 0) {
      return false;
    }
    int start = bytes.position();
    byte kind = bytes.get(start + FrameFormat.KIND_OFFSET);
    int channel = bytes.getInt(start + FrameFormat.CHANNEL_OFFSET);
    ByteBuffer body = bytes.slice(start + FrameFormat.HEADER_SIZE, length);
    bytes.position(start + FrameFormat.HEADER_SIZE + length);
    if (peer != null && kind >= FrameFormat.MESSAGE && kind <= FrameFormat.BULK_PART) {
      remoteSession(channel).onData(kind, body);
    } else {
      onControl(kind, channel, new ByteInput(body.array(), body.arrayOffset(), length));
    }
    return true;
  }

  private Session remoteSession(int id) {
    for (int i = 0; i < sessions.size(); i++) {
      if (sessions.get(i).hasRemoteId(id)) {
        return sessions.get(i);
      }
    }
    throw new CodecException("channel " + id + " is not open");
  }

  private void onControl(byte kind, int channel, ByteInput body) {
    if (kind == FrameFormat.GOODBYE) {
      String reason = FrameFormat.readText(body);
      closed = true;
      connection.close();
      endReason = reason.isEmpty() ? Reason.DISCONNECTED : FrameFormat.reasonOf(reason);
      // A node opens its port a moment before its channels.
      String hint =
          endReason == Reason.SERVES_NO_CLIENTS
              ? ". It may still be starting, or serve only members"
              : "";
      end(reason.isEmpty() ? null : "rejects this node: " + reason + hint);
    } else if (peer != null) {
      onEstablished(kind, channel, body);
    } else if (kind == FrameFormat.HELLO) {
      owner.onHello(this, Hello.decode(body));
    } else {
      throw new CodecException("a frame of kind " + kind + " came before the handshake");
    }
  }

  private void onEstablished(byte kind, int channel, ByteInput body) {
    switch (kind) {
      case FrameFormat.HEARTBEAT -> {}
      case FrameFormat.CLUSTER_ID -> {
        clusterId = body.readLong();
        owner.onClusterId(this);
      }
      case FrameFormat.VIEW ->
          owner.onView(this, FrameFormat.readText(body), ClusterView.read(body));
      case FrameFormat.OPEN ->
          session(FrameFormat.readText(body)).onOpen(channel, body.readArray());
      case FrameFormat.ACCEPT, FrameFormat.REJECT -> onVerdict(kind, channel, body);
      case FrameFormat.CLOSE -> {
        sessions.stream().filter(session -> session.hasRemoteId(channel)).forEach(Session::onClose);
        sessions.removeIf(Session::isUnused);
      }
      default -> throw new CodecException("frame kind " + kind + " is unknown");
    }
  }

  private void onVerdict(byte kind, int channel, ByteInput body) {
    int target = body.readInt();
    String reason = FrameFormat.readText(body);
    for (Session session : sessions) {
      if (session.hasLocalId(target) && kind == FrameFormat.ACCEPT) {
        session.onAccept(channel);
      } else if (session.hasLocalId(target)) {
        session.onReject(reason);
      }
    }
  }

  @Override
  public void onReadComplete() {
    for (int i = 0; i < sessions.size(); i++) {
      sessions.get(i).onReadComplete();
    }
    owner.flush();
  }

  @Override
  public void onWritable() {
    outbox.flush();
  }

  // The end

  /** Ends the connection, and tells the other side why. */
  void reject(String reason) {
    rejected = true;
    endReason = Reason.REJECTED;
    sayGoodbye(reason);
    end("is rejected: " + reason);
  }

  /** Ends a connection that is not needed now, without an error on either side. */
  void defer() {
    sayGoodbye("");
    end(null);
  }

  private void sayGoodbye(String reason) {
    if (!closed) {
      closed = true;
      ByteOutput body = new ByteOutput(64);
      body.writeText(FrameFormat.shortened(reason));
      outbox.control(FrameFormat.GOODBYE, 0, body);
      outbox.flush();
      connection.close();
    }
  }

  /** Closes the connection once it has sent the bytes that it has already accepted. */
  void shutDown() {
    outbox.flush();
    closed = true;
    connection.close();
    end(null);
  }

  void reset(@Nullable String cause) {
    closed = true;
    connection.reset();
    end(cause);
  }

  /** Resets the connection, without calling a handler that may be on the stack. */
  private void resetLater(String cause) {
    if (!closed) {
      closed = true;
      connection.executor().execute(() -> reset(cause));
    }
  }

  @Override
  public void onClosed(@Nullable IOException cause) {
    closed = true;
    wasEndedRemotely = true;
    if (cause != null) {
      String text = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
      endReason = Reason.UNREACHABLE;
      end(dialled == null && peer == null ? null : "cannot be reached: " + text);
    } else if (peer != null) {
      end("has closed the connection");
    } else {
      // An inbound connection that closes without a hello is probably a health check.
      end(
          dialled == null
              ? null
              : "has closed the connection before the handshake; is it a node with the same TLS setting?");
    }
  }

  private void end(@Nullable String cause) {
    if (!ended) {
      ended = true;
      if (heartbeats != null) {
        heartbeats.cancel(false);
      }
      owner.onEnd(this, cause);
      sessions.forEach(Session::onClose);
      owner.flush();
    }
  }
}
