package io.ashlar.network.simulation;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.buffer.UnreadBytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One side of a connection within a process. Both sides have the same thread, so that one may
 * change the state of the other.
 */
final class InProcessConnection implements Connection {
  private static final Logger LOG = LoggerFactory.getLogger(InProcessConnection.class);
  private static final int HIGH_WATER = 1 << 16;

  private enum State {
    CONNECTING,
    OPEN,
    CLOSED
  }

  private final ScheduledExecutorService executor;
  private final InetSocketAddress remoteAddress;
  private final Set<InProcessConnection> registry;
  private final UnreadBytes unread = new UnreadBytes();
  private final ByteArrayOutputStream batch = new ByteArrayOutputStream();

  /** Set before the connection is shared with its thread. */
  private @Nullable ConnectionHandler handler;

  private State state = State.CONNECTING;
  private @Nullable InProcessConnection other;
  private boolean paused;

  /** Whether {@link #readAgain} is scheduled. The end of the stream must not overtake it. */
  private boolean resuming;

  private boolean writable = true;

  /** The bytes that this side has sent and the other side has not read. */
  private int unsent;

  /** Flushed by the other side while this side has paused. */
  private int waiting;

  private boolean ended;

  InProcessConnection(
      ScheduledExecutorService executor,
      InetSocketAddress remoteAddress,
      Set<InProcessConnection> registry) {
    this.executor = executor;
    this.remoteAddress = remoteAddress;
    this.registry = registry;
  }

  void begin(ConnectionHandler newHandler) {
    handler = newHandler;
    registry.add(this);
  }

  /** Opens both sides, unless this one was closed meanwhile. */
  void open(InProcessConnection accepted) {
    if (state != State.CONNECTING) {
      accepted.end(null);
      return;
    }
    other = accepted;
    accepted.other = this;
    state = State.OPEN;
    accepted.state = State.OPEN;
    // Both in this task: whatever they send arrives in a later one.
    act(handler()::onOpen);
    accepted.act(accepted.handler()::onOpen);
  }

  void failed(IOException cause) {
    if (state == State.CONNECTING) {
      end(cause);
    }
  }

  @Override
  public ScheduledExecutorService executor() {
    return executor;
  }

  @Override
  public InetSocketAddress remoteAddress() {
    return remoteAddress;
  }

  @Override
  public boolean isOpen() {
    return state == State.OPEN;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    if (state == State.OPEN) {
      batch.write(bytes, offset, length);
      sent(length);
    }
  }

  @Override
  public void send(Runnable release, ByteBuffer... buffers) {
    for (ByteBuffer buffer : buffers) {
      byte[] copy = new byte[buffer.remaining()];
      buffer.duplicate().get(copy);
      write(copy, 0, copy.length);
    }
    release.run();
  }

  private void sent(int length) {
    unsent += length;
    writable &= unsent <= HIGH_WATER;
  }

  @Override
  public void flush() {
    InProcessConnection receiver = other;
    if (state == State.OPEN && receiver != null && batch.size() > 0) {
      byte[] bytes = batch.toByteArray();
      batch.reset();
      executor.execute(() -> receiver.receive(ByteBuffer.wrap(bytes)));
    }
  }

  private void receive(ByteBuffer bytes) {
    int length = bytes.remaining();
    if (state != State.OPEN) {
      return;
    }
    if (paused) {
      unread.append(bytes);
      waiting += length;
      return;
    }
    act(() -> unread.read(bytes, handler()::onRead));
    completeRead(length);
  }

  private void completeRead(int length) {
    if (state == State.OPEN) {
      act(handler()::onReadComplete);
    } else {
      unread.clear();
    }
    if (other != null) {
      other.taken(length);
    }
  }

  private void taken(int length) {
    unsent -= length;
    if (!writable && unsent <= HIGH_WATER / 2) {
      writable = true;
      if (state == State.OPEN) {
        act(handler()::onWritable);
      }
    }
  }

  @Override
  public boolean isWritable() {
    return writable && state == State.OPEN;
  }

  @Override
  public void pauseReading() {
    paused = true;
  }

  @Override
  public void resumeReading() {
    if (paused) {
      paused = false;
      resuming = true;
      executor.execute(this::readAgain);
    }
  }

  private void readAgain() {
    resuming = false;
    if (paused || state != State.OPEN) {
      return;
    }
    int length = waiting;
    waiting = 0;
    act(() -> unread.readAgain(handler()::onRead));
    completeRead(length);
    if (ended) {
      endInOrder();
    }
  }

  @Override
  public void close() {
    flush();
    InProcessConnection receiver = other;
    if (state == State.OPEN && receiver != null) {
      executor.execute(receiver::endInOrder);
    }
    end(null);
  }

  /** The other side has closed the connection; a paused reader learns it after the last bytes. */
  private void endInOrder() {
    if (paused || resuming) {
      ended = true;
    } else {
      end(null);
    }
  }

  @Override
  public void reset() {
    reset(null);
  }

  private void reset(@Nullable IOException cause) {
    if (state == State.OPEN && other != null) {
      other.end(new SocketException("connection reset by " + other.remoteAddress));
    }
    end(cause);
  }

  private void end(@Nullable IOException cause) {
    if (state != State.CLOSED) {
      state = State.CLOSED;
      unread.clear();
      batch.reset();
      registry.remove(this);
      executor.execute(() -> handler().onClosed(cause));
    }
  }

  private void act(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      LOG.atError()
          .addKeyValue("peer", remoteAddress)
          .setCause(e)
          .log("the handler of the connection with {} failed", remoteAddress);
      reset(new IOException("the handler failed", e));
    }
  }

  private ConnectionHandler handler() {
    if (handler == null) {
      throw new IllegalStateException("the connection with " + remoteAddress + " has no handler");
    }
    return handler;
  }

  @Override
  public String toString() {
    return "InProcessConnection[" + remoteAddress + "]";
  }
}
