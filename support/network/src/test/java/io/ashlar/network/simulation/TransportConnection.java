package io.ashlar.network.simulation;

import io.ashlar.network.Connection;
import io.ashlar.network.buffer.UnreadBytes;
import io.ashlar.testkit.simulation.ConnectionHandler;
import io.ashlar.testkit.simulation.SimulatedConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** A simulated connection as the layers above a transport see it. */
final class TransportConnection implements Connection, ConnectionHandler {
  private enum State {
    CONNECTING,
    OPEN,
    CLOSED
  }

  private final ScheduledExecutorService executor;
  private final InetSocketAddress remoteAddress;
  private final UnreadBytes unread = new UnreadBytes();
  private final ByteArrayOutputStream batch = new ByteArrayOutputStream();
  private io.ashlar.network.@Nullable ConnectionHandler handler;
  private @Nullable SimulatedConnection simulated;
  private State state = State.CONNECTING;
  private boolean paused;

  /** Whether {@link #readAgain} is scheduled. The end of the stream must not overtake it. */
  private boolean resuming;

  TransportConnection(ScheduledExecutorService executor, InetSocketAddress remoteAddress) {
    this.executor = executor;
    this.remoteAddress = remoteAddress;
  }

  void begin(io.ashlar.network.ConnectionHandler newHandler) {
    handler = newHandler;
  }

  void attach(SimulatedConnection connection) {
    simulated = connection;
  }

  void fail(IOException cause) {
    end(cause);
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

  @Override
  public void flush() {
    if (state == State.OPEN && batch.size() > 0) {
      byte[] bytes = batch.toByteArray();
      batch.reset();
      simulated().send(bytes);
    }
  }

  @Override
  public boolean isWritable() {
    return state == State.OPEN && simulated().isWritable();
  }

  @Override
  public void pauseReading() {
    if (!paused) {
      paused = true;
      if (state == State.OPEN) {
        simulated().pauseReading();
      }
    }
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
    if (!unread.isEmpty()) {
      unread.readAgain(handler()::onRead);
      completeRead();
    }
    if (!paused && !resuming && state == State.OPEN) {
      simulated().resumeReading();
    }
  }

  private void completeRead() {
    if (state == State.OPEN) {
      handler().onReadComplete();
    } else {
      unread.clear();
    }
  }

  @Override
  public void close() {
    flush();
    if (state != State.CLOSED) {
      simulated().close();
      end(null);
    }
  }

  @Override
  public void reset() {
    if (state != State.CLOSED) {
      simulated().reset();
      end(null);
    }
  }

  @Override
  public void onOpen(SimulatedConnection connection) {
    if (state == State.CONNECTING) {
      state = State.OPEN;
      if (paused) {
        connection.pauseReading();
      }
      handler().onOpen();
    }
  }

  @Override
  public void onBytes(SimulatedConnection connection, byte[] bytes) {
    if (state != State.OPEN) {
      return;
    }
    if (paused) {
      unread.append(ByteBuffer.wrap(bytes));
    } else {
      unread.read(ByteBuffer.wrap(bytes), handler()::onRead);
      completeRead();
    }
  }

  @Override
  public void onWritable(SimulatedConnection connection) {
    if (state == State.OPEN) {
      handler().onWritable();
    }
  }

  @Override
  public void onEnd(SimulatedConnection connection, End end) {
    end(
        switch (end) {
          case CLOSED_BY_PEER -> null;
          case RESET -> new SocketException("connection reset by " + remoteAddress);
          case REFUSED -> new ConnectException("connection refused: " + remoteAddress);
          case TIMED_OUT -> new SocketTimeoutException("no response from " + remoteAddress);
        });
  }

  private void end(@Nullable IOException cause) {
    if (state != State.CLOSED) {
      state = State.CLOSED;
      unread.clear();
      batch.reset();
      executor.execute(() -> handler().onClosed(cause));
    }
  }

  private SimulatedConnection simulated() {
    if (simulated == null) {
      throw new IllegalStateException("the connection with " + remoteAddress + " has not begun");
    }
    return simulated;
  }

  private io.ashlar.network.ConnectionHandler handler() {
    if (handler == null) {
      throw new IllegalStateException("the connection with " + remoteAddress + " has no handler");
    }
    return handler;
  }

  @Override
  public String toString() {
    return "SimulatedConnection[" + remoteAddress + "]";
  }
}
