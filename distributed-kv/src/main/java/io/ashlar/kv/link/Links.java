package io.ashlar.kv.link;

import static io.ashlar.kv.protocol.Message.NO_NUMBER;

import io.ashlar.kv.coordinator.Admission;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.Handshake;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Outbox;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.PeerHandler;
import io.ashlar.network.peer.PeerId;
import io.ashlar.network.peer.PeerStatus;
import io.ashlar.network.peer.Peers;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The channel of a node or a client. Confined to the event loop, except where a method says
 * otherwise.
 *
 * <p>Messages collect in a batch for each peer and lane until the end of the event loop iteration.
 * A batch begins with its lane and its sender's epoch. A node sends batches to itself as to any
 * other replica.
 */
public final class Links implements Outbox, PeerHandler {
  private static final String CHANNEL = "kv";
  private static final String ADMIN_CHANNEL = "kv-admin";
  private static final Lane[] LANES = Lane.values();
  private static final int MAX_SPARES = 12;
  private static final int FIRST_CAPACITY = 1 << 10;

  /** A client's connection counts as congested above 1.5 MiB, well before it is closed at 4 MiB. */
  private static final long MAX_CLIENT_QUEUE_BYTES = 3 << 19;

  /** Receives the events of the channel. */
  public interface Listener {
    Handshake handshake();

    void connected(Neighbor neighbor);

    void disconnected(Neighbor neighbor);

    /** The batch is valid only during this call. */
    void received(Neighbor from, Lane lane, long epoch, ByteInput batch);

    /** A client with an administrator's permission has sent a request. */
    void receivedFromAdministrator(Neighbor from, Message request);

    void endTurn();

    /** Called if the peer connections are closed while the listener still uses them. */
    void closed();
  }

  private final Peers peers;
  private final MemoryBudget budget;
  private final Listener listener;
  private final Neighbor self;

  /** Includes this node. Read by any thread. */
  private final Map<String, Neighbor> neighbors = new ConcurrentHashMap<>();

  /** The neighbors for which a batch has been started since the batches were last sent. */
  private final List<Neighbor> withBatches = new ArrayList<>();

  private final Deque<ByteOutput> batchesToSelf = new ArrayDeque<>();

  /** Empty buffers, which are reused for new batches. */
  private final Deque<ByteOutput> spares = new ArrayDeque<>();

  /** Receives the messages for peers that are not connected. It is never sent. */
  private final ByteOutput discarded = new ByteOutput(FIRST_CAPACITY);

  private long epoch;

  /** Set by the event loop, and read by any thread. */
  private volatile @Nullable Channel channel;

  private @Nullable Channel adminChannel;

  public Links(Peers peers, MemoryBudget budget, Listener listener) {
    this.peers = peers;
    this.budget = budget;
    this.listener = listener;
    this.self = new Neighbor(peers.cluster().self(), /* isSelf= */ true);
    if (!self.isClient()) {
      neighbors.put(self.name, self);
    }
  }

  public void open(boolean servesClients) {
    channel = peers.register(CHANNEL, servesClients ? Audience.CLIENTS : Audience.MEMBERS, this);
    if (servesClients && !self.isClient()) {
      adminChannel = peers.register(ADMIN_CHANNEL, Audience.ADMINISTRATORS, this::onAdminMessage);
    }
  }

  public void close() {
    Stream.of(channel, adminChannel).filter(Objects::nonNull).forEach(Channel::close);
  }

  public Neighbor self() {
    return self;
  }

  /** Returns a connected peer or this node, otherwise null. */
  public @Nullable Neighbor find(String name) {
    return neighbors.get(name);
  }

  /** Returns the last heartbeat of a connected node or of this one, otherwise null. */
  public @Nullable Heartbeat heartbeatOf(String name) {
    Neighbor neighbor = neighbors.get(name);
    return neighbor == null ? null : neighbor.heartbeat();
  }

  /** Returns the connected peers, and this node. */
  public Collection<Neighbor> all() {
    return neighbors.values();
  }

  /** Returns the state of the channel with each other node. Called by any thread. */
  public List<PeerStatus> status() {
    Channel open = channel;
    return open == null ? peers.status() : peers.status(open);
  }

  /** Updates the suspicion of each neighbor. */
  public void updateSuspicions(long nanos) {
    neighbors.values().forEach(neighbor -> neighbor.updateSuspicion(nanos));
  }

  @Override
  public byte[] handshake(PeerId peer) {
    return listener.handshake().encode();
  }

  @Override
  public void admit(PeerId peer, byte[] bytes, Admission admission) {
    String conflict;
    try {
      Handshake other = Handshake.decode(bytes);
      conflict =
          peer.isClient() || self.isClient()
              ? null
              : listener.handshake().conflict(self.name, other, peer.name());
    } catch (CodecException e) {
      conflict = e.getMessage(); // Other channels keep the connection.
    }
    if (conflict == null) {
      admission.accept();
    } else {
      admission.reject(conflict);
    }
  }

  @Override
  public void onConnected(PeerId peer) {
    Neighbor neighbor = new Neighbor(peer.name(), /* isSelf= */ false);
    neighbors.put(neighbor.name, neighbor);
    listener.connected(neighbor);
    listener.endTurn();
  }

  @Override
  public void onMessage(PeerId peer, ByteBuffer message) {
    deliver(Objects.requireNonNull(neighbors.get(peer.name())), inputOf(message));
  }

  private static ByteInput inputOf(ByteBuffer message) {
    return new ByteInput(
        message.array(), message.arrayOffset() + message.position(), message.remaining());
  }

  private void deliver(Neighbor from, ByteInput batch) {
    listener.received(from, Fields.readEnum(batch, LANES), batch.readVarint(), batch);
  }

  private void onAdminMessage(PeerId peer, ByteBuffer bytes) {
    Neighbor from = neighbors.get(peer.name());
    Message request = new Message();
    if (from != null && !self.isClient() && request.read(inputOf(bytes))) {
      listener.receivedFromAdministrator(from, request);
      listener.endTurn();
    }
  }

  /**
   * Sends a client's request, and returns false if the node does not admit it as an administrator.
   */
  public boolean sendAsAdministrator(Neighbor node, long call, byte[] request) {
    if (adminChannel == null) {
      adminChannel = peers.register(ADMIN_CHANNEL, Audience.CLIENTS, this::onAdminMessage);
    }
    byte[] message =
        Fields.encode(
            out -> Message.write(out, MessageType.REQUEST, call, null, NO_NUMBER, request));
    return peers.send(node.name, adminChannel, ByteBuffer.wrap(message));
  }

  @Override
  public void onReadComplete() {
    listener.endTurn();
  }

  @Override
  public void onDisconnected(PeerId peer) {
    Neighbor neighbor = Objects.requireNonNull(neighbors.remove(peer.name()));
    neighbor.isConnected = false;
    setUnsent(neighbor, 0);
    listener.disconnected(neighbor);
    listener.endTurn();
  }

  @Override
  public void onClosed() {
    listener.closed();
  }

  /** Ends all batches, and sets the epoch of the next ones. */
  public void setEpoch(long next) {
    endBatches();
    epoch = next;
  }

  @Override
  public ByteOutput to(String peer, Lane lane, int size) {
    Neighbor neighbor = neighbors.get(peer);
    if (neighbor == null) {
      discarded.clear();
      return size < FIRST_CAPACITY ? discarded : new ByteOutput(size);
    }
    return to(neighbor, lane, size);
  }

  /** Returns the batch for a message of about the given size. */
  @SuppressWarnings("EnumOrdinal") // an EnumMap would add a look-up to each message
  public ByteOutput to(Neighbor neighbor, Lane lane, int size) {
    ByteOutput batch = neighbor.batches[lane.ordinal()];
    if (batch != null && batch.size() + size <= BATCH_BYTES) {
      return batch;
    } else if (batch != null) {
      send(neighbor, batch);
    }
    // Growing a batch for large messages would copy them again.
    int capacity =
        size > FIRST_CAPACITY ? Math.max(size, BATCH_BYTES) + FIRST_CAPACITY : FIRST_CAPACITY;
    batch = size > BATCH_BYTES || spares.isEmpty() ? new ByteOutput(capacity) : spares.pop();
    Fields.writeEnum(batch, lane);
    batch.writeVarint(epoch);
    neighbor.batches[lane.ordinal()] = batch;
    if (!neighbor.hasBatches) {
      neighbor.hasBatches = true;
      withBatches.add(neighbor);
    }
    return batch;
  }

  /** May be called by any thread. */
  @Override
  public boolean isCongested(String peer) {
    Neighbor neighbor = neighbors.get(peer);
    return neighbor != null
        && (isCongested(neighbor) || (neighbor.isClient() && budget.hasLongQueues()));
  }

  public boolean isCongested(Neighbor neighbor) {
    long unsent = neighbor.unsentBytes;
    return unsent > 0
        && unsent
            > (self.isClient() || neighbor.isClient()
                ? MAX_CLIENT_QUEUE_BYTES
                : budget.maxQueueBytes());
  }

  private void send(Neighbor neighbor, ByteOutput batch) {
    if (neighbor.isSelf) {
      batchesToSelf.add(batch);
      setUnsent(self, self.unsentBytes + batch.size());
      return;
    }
    Channel open = channel;
    if (neighbor.isConnected && open != null) {
      peers.send(neighbor.name, open, ByteBuffer.wrap(batch.array(), 0, batch.size()));
      setUnsent(neighbor, peers.unsentBytes(neighbor.name, open));
    }
    recycle(batch);
  }

  private void recycle(ByteOutput batch) {
    if (batch.array().length <= 2 * BATCH_BYTES && spares.size() < MAX_SPARES) {
      batch.clear();
      spares.push(batch);
    }
  }

  private void setUnsent(Neighbor neighbor, long bytes) {
    if (bytes != neighbor.unsentBytes) {
      budget.addQueued(bytes - neighbor.unsentBytes);
      neighbor.unsentBytes = bytes;
    }
  }

  /**
   * Sends all open batches. The batch of the control lane goes first, so that a peer learns of a
   * topology before it receives the messages that depend on it.
   */
  private void endBatches() {
    for (int i = 0; i < withBatches.size(); i++) {
      Neighbor neighbor = withBatches.get(i);
      neighbor.hasBatches = false;
      for (int lane = 0; lane < LANES.length; lane++) {
        ByteOutput batch = neighbor.batches[lane];
        if (batch != null) {
          neighbor.batches[lane] = null;
          send(neighbor, batch);
        }
      }
    }
    withBatches.clear();
  }

  /**
   * Sends all batches. The batches for this node itself are handled after the others were sent,
   * while those are in transit.
   */
  public void flush() {
    do {
      endBatches();
      peers.flush();
      while (!batchesToSelf.isEmpty() || self.hasBatches) {
        deliverLocal();
      }
    } while (!withBatches.isEmpty());
  }

  private void deliverLocal() {
    if (batchesToSelf.isEmpty()) {
      endBatches();
      withBatches.add(self); // for another flush of the peers
    }
    ByteOutput batch = batchesToSelf.remove();
    setUnsent(self, self.unsentBytes - batch.size());
    deliver(self, new ByteInput(batch.array(), 0, batch.size()));
    recycle(batch);
  }

  /** Notices the peers whose queues have drained. */
  public void updateUnsent() {
    Channel open = channel;
    for (Neighbor neighbor : neighbors.values()) {
      if (open != null && !neighbor.isSelf && neighbor.unsentBytes > 0) {
        setUnsent(neighbor, peers.unsentBytes(neighbor.name, open));
      }
    }
  }
}
