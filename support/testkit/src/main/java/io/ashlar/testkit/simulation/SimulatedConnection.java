package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeededRandom;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One side of a connection between two nodes: an ordered stream of bytes each way.
 *
 * <p>Like a TCP socket it keeps the order of bytes and loses none while it is open, but it does not
 * keep the boundaries between writes, and when it ends, the writer cannot tell how much the other
 * side has read. Written bytes are copied. If the process ends after {@link #close}, its machine
 * still sends them; after a power loss, only those that are in flight arrive.
 *
 * <p><b>Back-pressure.</b> A slow reader pauses ({@link #pauseReading}). Its machine then keeps up
 * to {@value #WINDOW} bytes, and further ones stay with the writer. {@link #send} never blocks, so
 * a writer that ignores {@link #unsent} fills its memory, as a real one would. {@link
 * ConnectionHandler#onWritable} tells it when to continue.
 *
 * <p>Opening times out after 3 seconds without a response. A writer times out when its bytes cannot
 * reach the other side for some 20 seconds. Acknowledgements are not modeled: if only the return
 * path is cut, bytes arrive and their writer sees no timeout.
 */
public final class SimulatedConnection {
  /** The receive window: the number of unread bytes at which the sender has to wait. */
  static final int WINDOW = 1 << 16;

  /** A connection with more unsent bytes is not writable. */
  private static final int HIGH_WATER = 1 << 16;

  /** The connection becomes writable again once at most this many bytes are pending. */
  private static final int LOW_WATER = 1 << 15;

  /** The longest wait between two pieces of one arrival. */
  private static final int MAX_GAP_NANOS = 100_000;

  private final Simulation simulation;
  private final SimulatedNode node;
  private final SimulatedNode peerNode;
  private final SeededRandom random;
  private final Pipe out;
  private final Reader reader = new Reader();
  private @Nullable SimulatedConnection peer;
  private @Nullable ConnectionHandler handler;
  private boolean ended;
  private byte[] arrived = new byte[64];
  private int available;
  private boolean readerScheduled;
  private boolean readingPaused;
  private boolean writable = true;
  private @Nullable Event pendingTimeout;

  private SimulatedConnection(
      Simulation simulation, SimulatedNode node, SimulatedNode peerNode, SeededRandom random) {
    this.simulation = simulation;
    this.node = node;
    this.peerNode = peerNode;
    this.random = random;
    this.out = new Pipe(simulation, node.linkTo(peerNode), this, random);
    reader.node = node;
  }

  /** Creates one side of a new connection, known to the network. */
  static SimulatedConnection between(
      Simulation simulation, SimulatedNode node, SimulatedNode peerNode) {
    SeededRandom random = node.linkTo(peerNode).nextConnection(simulation.now());
    SimulatedConnection connection = new SimulatedConnection(simulation, node, peerNode, random);
    simulation.network().register(connection);
    return connection;
  }

  /** Creates the result of connecting from a dead process: it has ended, without a callback. */
  static SimulatedConnection ended(
      Simulation simulation, SimulatedNode node, SimulatedNode peerNode) {
    SimulatedConnection connection =
        new SimulatedConnection(simulation, node, peerNode, SeededRandom.of(0));
    connection.ended = true;
    return connection;
  }

  /** {@return the name of the node at the other end} */
  public String peerName() {
    return peerNode.name();
  }

  /**
   * Returns whether this side may write: true while connecting and while open.
   *
   * @return false once the connection was closed or has ended, as far as this side knows
   */
  public boolean isOpen() {
    return !ended;
  }

  /**
   * Writes bytes. They arrive after all bytes written before.
   *
   * @param bytes copied immediately
   * @throws IllegalStateException if the connection was closed or has ended
   */
  public void send(byte[] bytes) {
    simulation.requireOwner();
    if (ended) {
      throw new IllegalStateException("the connection to " + peerName() + " is closed");
    }
    if (bytes.length > 0) {
      simulation.trace().sent(TraceKind.WRITE, out.link(), 0, bytes);
      out.send(Pipe.Kind.DATA, bytes.clone());
      writable &= out.unsent() <= HIGH_WATER;
    }
  }

  /**
   * Returns how many written bytes the other machine has not taken yet: those in flight, and those
   * that wait for a slow reader or a broken network.
   *
   * @return a number of bytes, at least 0
   */
  public long unsent() {
    return out.unsent();
  }

  /**
   * Returns whether the caller should keep writing. The result becomes false when more than 64 KiB
   * are {@linkplain #unsent unsent}, and true again when at most 32 KiB are left. At that point,
   * the handler's {@link ConnectionHandler#onWritable} is called.
   *
   * @return whether there is capacity, or false if the connection has ended
   */
  public boolean isWritable() {
    return writable && !ended;
  }

  /**
   * Stops reading: the handler gets no bytes until {@link #resumeReading}, and does not learn that
   * the other side has closed. A reset and a timeout are still reported.
   */
  public void pauseReading() {
    simulation.requireOwner();
    readingPaused = true;
  }

  /** Continues to read, beginning with the bytes that have arrived meanwhile. */
  public void resumeReading() {
    simulation.requireOwner();
    if (readingPaused) {
      readingPaused = false;
      if (available > 0) {
        scheduleReader();
      }
      maybeResumePeer();
    }
  }

  /** Closes this side: written bytes still arrive, further bytes are not received. */
  public void close() {
    simulation.requireOwner();
    if (!ended) {
      simulation.trace().link(TraceKind.CLOSE, out.link(), 0, 0);
      out.send(Pipe.Kind.FIN);
      finish();
    }
  }

  /** Ends the connection immediately; the other side sees a reset and may miss bytes. */
  public void reset() {
    simulation.requireOwner();
    if (!ended) {
      out.abort();
      finish();
    }
  }

  SimulatedNode node() {
    return node;
  }

  SimulatedNode peerNode() {
    return peerNode;
  }

  void open(int port, ConnectionHandler newHandler) {
    handler = newHandler;
    simulation.trace().link(TraceKind.CONNECT, out.link(), port, 0);
    out.connect(port);
    Event end = new ConnectTimeout();
    pendingTimeout = end;
    simulation.schedule(simulation.now() + Pipe.CONNECT_TIMEOUT_NANOS, end);
  }

  /** Creates the accepting side for a connection request that has arrived. */
  static void accept(Simulation simulation, SimulatedConnection client, int port) {
    SimulatedNode server = client.peerNode;
    ConnectionAcceptor acceptor = server.acceptor(port);
    SimulatedConnection accepted = between(simulation, server, client.node);
    accepted.peer = client;
    client.peer = accepted;
    if (acceptor == null) {
      accepted.out.send(Pipe.Kind.REFUSE);
      accepted.finish();
      return;
    }
    accepted.out.send(Pipe.Kind.ACCEPT);
    accepted.handler = acceptor.accept(accepted);
    if (accepted.isOpen()) {
      accepted.established();
    }
  }

  void established() {
    cancelConnectTimeout();
    simulation.trace().link(TraceKind.OPEN, out.link(), 0, 0);
    handler().onOpen(this);
  }

  @Nullable SimulatedConnection peer() {
    return peer;
  }

  /** Responds to a segment for a connection this side does not know any more. */
  void rejectSegment() {
    out.plugIn();
    simulation.network().register(this);
    out.send(Pipe.Kind.RESET);
  }

  void received(byte[] bytes) {
    if (available + bytes.length > arrived.length) {
      arrived = Arrays.copyOf(arrived, Math.max(arrived.length * 2, available + bytes.length));
    }
    System.arraycopy(bytes, 0, arrived, available, bytes.length);
    available += bytes.length;
    if (!readerScheduled && !readingPaused) {
      if (random.nextDouble() < splitting()) {
        scheduleReader();
      } else {
        read(available);
      }
    }
  }

  /**
   * Returns whether the sender must hold back a segment: data while the receive window is full, or
   * a FIN while reading is paused.
   */
  boolean isFull(Pipe.Kind kind) {
    return !ended
        && ((kind == Pipe.Kind.DATA && available >= WINDOW)
            || (kind == Pipe.Kind.FIN && readingPaused));
  }

  /** The other side has ended the connection: hands over the remaining bytes first. */
  void receivedEnd(ConnectionHandler.End end) {
    if (end == ConnectionHandler.End.CLOSED_BY_PEER && available > 0) {
      read(available);
    }
    end(end);
  }

  void end(ConnectionHandler.End end) {
    if (!ended) {
      finish();
      simulation.trace().add(TraceKind.CLOSED, node.index(), peerNode.index(), 0, 0, end.name());
      // Not always an event of this node: the network may have ended it.
      node.act(() -> handler().onEnd(this, end));
    }
  }

  void endPeer(ConnectionHandler.End end) {
    if (peer != null) {
      peer.end(end);
    }
  }

  /**
   * Handles a crash of this side. After a process kill, the machine resets an open connection.
   * After a power loss, only segments that are already in flight arrive.
   */
  void crash(CrashKind kind) {
    if (kind != CrashKind.PROCESS_KILL) {
      out.unplug();
    } else if (!ended) {
      out.abort();
    }
    finish();
  }

  private void finish() {
    ended = true;
    available = 0;
    cancelConnectTimeout();
    drained();
    maybeResumePeer();
  }

  /** Resumes the other side's machine if this one has capacity again. */
  private void maybeResumePeer() {
    if (peer != null && (!readingPaused || ended)) {
      peer.out.resume();
    }
  }

  /**
   * Called when bytes have left this side's machine. Makes the connection writable again at the
   * low-water mark, and unregisters a closed connection once nothing is left to send.
   */
  void drained() {
    if (!writable && !ended && out.unsent() <= LOW_WATER) {
      writable = true;
      Latency back = simulation.network().effective(peerNode.linkTo(node)).latency();
      simulation.schedule(simulation.now() + Durations.clamp(back.nanos(random)), new Writable());
    }
    if (ended && out.isEmpty()) {
      simulation.network().forget(this);
    }
  }

  private void cancelConnectTimeout() {
    if (pendingTimeout != null) {
      simulation.cancel(pendingTimeout);
      pendingTimeout = null;
    }
  }

  private void read(int length) {
    byte[] piece = Arrays.copyOf(arrived, length);
    System.arraycopy(arrived, length, arrived, 0, available - length);
    available -= length;
    simulation.trace().link(TraceKind.READ, peerNode.linkTo(node), 0, length);
    maybeResumePeer();
    handler().onBytes(this, piece);
  }

  private void scheduleReader() {
    if (readerScheduled) {
      return;
    }
    readerScheduled = true;
    simulation.schedule(simulation.now() + random.nextInt(MAX_GAP_NANOS), reader);
  }

  private double splitting() {
    return simulation.network().effective(peerNode.linkTo(node)).splitting();
  }

  private ConnectionHandler handler() {
    return Objects.requireNonNull(handler);
  }

  /** The timeout of a connection attempt. */
  private final class ConnectTimeout extends Event {
    ConnectTimeout() {
      this.node = SimulatedConnection.this.node;
    }

    @Override
    public void run() {
      pendingTimeout = null;
      out.dropSegments();
      end(ConnectionHandler.End.TIMED_OUT);
    }
  }

  /** Notifies the writer that the connection is writable again. */
  private final class Writable extends Event {
    Writable() {
      this.node = SimulatedConnection.this.node;
    }

    @Override
    public void run() {
      if (!ended) {
        handler().onWritable(SimulatedConnection.this);
      }
    }
  }

  /** Hands over the bytes that have arrived, or a first part of them. */
  private final class Reader extends Event {
    @Override
    public void run() {
      readerScheduled = false;
      if (available == 0 || ended || readingPaused) {
        return;
      }
      boolean split = random.nextDouble() < splitting();
      read(split ? 1 + random.nextInt(available) : available);
      if (available > 0 && !readingPaused) {
        scheduleReader();
      }
    }
  }
}
