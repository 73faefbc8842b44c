package io.ashlar.kv.node;

import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.kv.protocol.Handshake;
import io.ashlar.kv.protocol.MessageFormat;
import io.ashlar.kv.protocol.Messages;
import io.ashlar.kv.protocol.Page;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.replica.Neighbours;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.PeerHandler;
import io.ashlar.network.peer.PeerId;
import io.ashlar.network.peer.PeerStatus;
import io.ashlar.network.peer.Peers;
import io.ashlar.resilience.ResilienceException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The channel of this node to the others. Confined to the node's thread.
 *
 * <p>Messages collect in a batch for each node until the end of the turn, and a batch travels as
 * one message of the channel.
 */
final class Links implements Messages, PeerHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);
  private static final String CHANNEL = "kv";
  private static final int FIRST_CAPACITY = 1 << 10;

  /** A batch of this size is sent before it takes a further message. */
  private static final int FULL = 1 << 16;

  /** The memory of a larger batch is not kept for the next one. */
  private static final int MAX_KEPT = 1 << 20;

  /** A node that is so far behind gets no cells in responses. */
  private static final long CONGESTED = 32 << 20;

  private final Peers peers;
  private final Neighbours neighbours;
  private final Map<String, Integer> numbers = new HashMap<>();

  /** Null for a node that is not connected. */
  private final @Nullable ByteOutput[] batches;

  /** The last handshake of each node, and that of its last connection. */
  private final @Nullable Handshake[] offered;

  private final @Nullable Handshake[] known;

  /** Completed by the thread that builds the node, which the first connection might overtake. */
  private final CompletableFuture<Channel> channel = new CompletableFuture<>();

  private Handshake own;
  private @Nullable Node local;
  private Runnable endOfTurn = () -> {};
  private Runnable onClosed = () -> {};

  Links(Peers peers, Neighbours neighbours, Handshake own) {
    this.peers = peers;
    this.neighbours = neighbours;
    this.own = own;
    this.batches = new ByteOutput[neighbours.size()];
    this.offered = new Handshake[neighbours.size()];
    this.known = new Handshake[neighbours.size()];
    neighbours.names.forEach(name -> numbers.put(name, numbers.size()));
  }

  /**
   * Opens the channel.
   *
   * @param node receives the messages
   * @param directory the identity of its directory, or 0
   * @param endOfTurn runs after each batch of events
   * @param onClosed runs if the connections are closed before the node
   */
  void open(Node node, long directory, Runnable endOfTurn, Runnable onClosed) {
    this.own = own.withDirectory(directory);
    this.onClosed = onClosed;
    this.local = node;
    this.endOfTurn = endOfTurn;
    channel.complete(peers.register(CHANNEL, Audience.MEMBERS, this));
  }

  private Node local() {
    return Objects.requireNonNull(local, "the node has not begun");
  }

  /** Returns the state of the channel with each other node. Called by any thread. */
  List<PeerStatus> status() {
    return peers.status(channel.join());
  }

  // Connections

  @Override
  public byte[] handshake(PeerId peer) {
    return own.encode();
  }

  @Override
  public void admit(PeerId peer, byte[] bytes, PeerHandler.Admission admission) {
    Handshake other;
    try {
      other = Handshake.decode(bytes);
    } catch (CodecException e) {
      admission.reject(String.valueOf(e.getMessage())); // Other channels keep the connection.
      return;
    }
    if (other.fingerprint() != own.fingerprint() || !numbers.containsKey(peer.name())) {
      admission.reject(
          "%s has %s, %s has %s"
              .formatted(neighbours.ownName(), own.placement(), peer.name(), other.placement()));
    } else {
      offered[numberOf(peer)] = other;
      admission.accept();
    }
  }

  private int numberOf(PeerId peer) {
    return Objects.requireNonNull(numbers.get(peer.name()), "an admitted node");
  }

  @Override
  public void onConnected(PeerId peer) {
    int node = numberOf(peer);
    batches[node] = new ByteOutput(FIRST_CAPACITY);
    Handshake last = known[node];
    Handshake next = Objects.requireNonNull(offered[node], "an admitted node");
    known[node] = next;
    if (last != null && last.directory() != 0 && last.directory() != next.directory()) {
      LOG.warn(
          "{}: {} has returned with another directory or with none. The writes that it"
              + " acknowledged before have one replica fewer until it has caught up",
          neighbours.ownName(),
          peer.name());
    }
    local().connected(node, last == null || last.incarnation() != next.incarnation());
    endOfTurn.run();
  }

  @Override
  public void onMessage(PeerId peer, ByteBuffer message) {
    ByteInput batch =
        new ByteInput(
            message.array(), message.arrayOffset() + message.position(), message.remaining());
    local().prefetch(batch);
    MessageFormat.read(batch, numberOf(peer), local());
  }

  @Override
  public void onReadComplete() {
    endOfTurn.run();
  }

  @Override
  public void onDisconnected(PeerId peer) {
    int node = numberOf(peer);
    batches[node] = null;
    local().disconnected(node);
    endOfTurn.run();
  }

  @Override
  public void onClosed() {
    onClosed.run();
  }

  /** Closes the channel after what was sent. */
  void close() {
    channel.join().close();
  }

  // Messages

  /** Sends all batches. */
  void flush() {
    for (int node = 0; node < batches.length; node++) {
      ByteOutput batch = batches[node];
      if (batch != null && batch.size() > 0) {
        send(node, batch);
      }
    }
    peers.flush();
  }

  /** Sends a batch and returns the empty next one. */
  private ByteOutput send(int node, ByteOutput batch) {
    ByteBuffer bytes = ByteBuffer.wrap(batch.array(), 0, batch.size());
    peers.send(neighbours.names.get(node), channel.join(), bytes);
    ByteOutput next = batch.size() > MAX_KEPT ? new ByteOutput(FIRST_CAPACITY) : batch;
    next.clear();
    batches[node] = next;
    return next;
  }

  private boolean isCongested(int node) {
    return peers.unsentBytes(neighbours.names.get(node), channel.join()) > CONGESTED;
  }

  /** Returns where to write a message to another node, or null if it is not connected. */
  private @Nullable ByteOutput to(int node, int type) {
    ByteOutput batch = batches[node];
    if (batch == null) {
      return null;
    }
    ByteOutput out = batch.size() < FULL ? batch : send(node, batch);
    out.writeByte(type);
    return out;
  }

  private @Nullable ByteOutput to(int node, int type, long number) {
    ByteOutput out = to(node, type);
    if (out != null) {
      out.writeVarint(number);
    }
    return out;
  }

  @Override
  public void store(int node, long call, byte[] key, byte[] cell) {
    if (node == neighbours.self) {
      local().store(node, call, key, cell);
      return;
    }
    ByteOutput out = to(node, MessageFormat.STORE, call);
    if (out != null) {
      out.writeArray(key);
      out.writeArray(cell);
    }
  }

  @Override
  public void stored(int node, long call, long newer) {
    if (node == neighbours.self) {
      local().stored(node, call, newer);
      return;
    }
    ByteOutput out = to(node, MessageFormat.STORED, call);
    if (out != null) {
      out.writeVarint(newer);
    }
  }

  @Override
  public void fetch(int node, long call, byte[] key, long digest) {
    if (node == neighbours.self) {
      local().fetch(node, call, key, digest);
      return;
    }
    ByteOutput out = to(node, MessageFormat.FETCH, call);
    if (out != null) {
      out.writeArray(key);
      out.writeLong(digest);
    }
  }

  @Override
  public void fetched(int node, long call, boolean same, byte @Nullable [] cell) {
    if (node == neighbours.self) {
      local().fetched(node, call, same, cell);
      return;
    }
    if (cell != null && isCongested(node)) {
      rejected(node, call, Rejection.OVERLOADED); // The other node asks again.
      return;
    }
    ByteOutput out = to(node, MessageFormat.FETCHED, call);
    if (out != null) {
      out.writeByte(same ? 1 : 0);
      out.writeArray(cell);
    }
  }

  @Override
  public void rejected(int node, long call, Rejection reason) {
    if (node == neighbours.self) {
      local().rejected(node, call, reason);
      return;
    }
    ByteOutput out = to(node, MessageFormat.REJECTED, call);
    if (out != null) {
      out.writeByte(reason.code);
    }
  }

  @Override
  public void write(int node, long call, WriteRequest request) {
    ByteOutput out = to(node, MessageFormat.WRITE, call);
    if (out != null) {
      MessageFormat.writeRequest(out, request);
    }
  }

  @Override
  public void written(int node, long call, @Nullable ResilienceException failure) {
    ByteOutput out = to(node, MessageFormat.WRITTEN, call);
    if (out != null) {
      MessageFormat.writeFailure(out, failure);
    }
  }

  @Override
  public void compare(int node, long[] sums) {
    ByteOutput out = to(node, MessageFormat.COMPARE);
    if (out != null) {
      MessageFormat.writeSums(out, sums);
    }
  }

  @Override
  public void differ(int node, int[] partitions) {
    ByteOutput out = to(node, MessageFormat.DIFFER);
    if (out != null) {
      MessageFormat.writeNumbers(out, partitions);
    }
  }

  @Override
  public void scan(int node, int partition, byte[] after) {
    ByteOutput out = to(node, MessageFormat.SCAN, partition);
    if (out != null) {
      out.writeArray(after);
    }
  }

  @Override
  public void page(int node, int partition, Page page) {
    ByteOutput out = to(node, MessageFormat.PAGE, partition);
    if (out != null) {
      MessageFormat.writePage(out, page);
    }
  }

  @Override
  public void define(int node, BucketSpec spec) {
    ByteOutput out = to(node, MessageFormat.DEFINE);
    if (out != null) {
      MessageFormat.writeSpec(out, spec);
    }
  }

  @Override
  public void beat(int node, long millis, boolean readable) {
    ByteOutput out = to(node, MessageFormat.BEAT, millis);
    if (out != null) {
      out.writeByte(readable ? 1 : 0);
    }
  }
}
