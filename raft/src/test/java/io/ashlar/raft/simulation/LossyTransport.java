package io.ashlar.raft.simulation;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import io.ashlar.raft.wire.MessageKind;
import io.ashlar.testkit.simulation.LinkConditions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A transport that loses, duplicates and reorders the messages of the algorithm.
 *
 * <p>Real connections do that only around a reconnect, which a minute has too few of. The algorithm
 * must tolerate it at any time. So this transport cuts what arrives into the frames of {@code
 * docs/formats/peers.md}, and leaves alone all that are no such message.
 *
 * @param delegate carries the bytes
 * @param conditions the shares of messages that are affected at the moment
 * @param random decides about each message
 */
record LossyTransport(
    Transport delegate, Supplier<LinkConditions> conditions, RandomGenerator random)
    implements Transport {
  private static final int MAGIC_SIZE = 4;
  private static final int KIND_OFFSET = 8;
  private static final int HEADER_SIZE = 13;
  private static final byte WHOLE_MESSAGE = 9;

  @Override
  public Connection connect(InetSocketAddress address, HandlerFactory handlers) {
    return delegate.connect(address, connection -> new Reader(handlers.create(connection)));
  }

  @Override
  public Listener listen(InetSocketAddress address, HandlerFactory handlers) {
    return delegate.listen(address, connection -> new Reader(handlers.create(connection)));
  }

  @Override
  public ScheduledExecutorService executor() {
    return delegate.executor();
  }

  @Override
  public boolean isTransportThread() {
    return delegate.isTransportThread();
  }

  @Override
  public void close() {
    delegate.close();
  }

  private final class Reader implements ConnectionHandler {
    private static final byte PART = 10;

    private final ConnectionHandler handler;

    /** Messages that arrive after later ones. */
    private final List<ByteBuffer> held = new ArrayList<>();

    private boolean hasMagic;

    /** Whether the next frame of a message continues a long one. */
    private boolean isInMessage;

    Reader(ConnectionHandler handler) {
      this.handler = handler;
    }

    @Override
    public void onRead(ByteBuffer bytes) {
      if (!hasMagic && bytes.remaining() >= MAGIC_SIZE) {
        hasMagic = true;
        handler.onRead(take(bytes, MAGIC_SIZE));
      }
      while (hasMagic
          && bytes.remaining() >= HEADER_SIZE
          && bytes.remaining() >= HEADER_SIZE + bytes.getInt(bytes.position())) {
        deliver(take(bytes, HEADER_SIZE + bytes.getInt(bytes.position())));
      }
    }

    private static ByteBuffer take(ByteBuffer bytes, int length) {
      ByteBuffer part = bytes.slice(bytes.position(), length);
      bytes.position(bytes.position() + length);
      return part;
    }

    private void deliver(ByteBuffer frame) {
      byte kind = frame.get(KIND_OFFSET);
      boolean isWhole = kind == WHOLE_MESSAGE && !isInMessage;
      isInMessage = kind == PART || (isInMessage && kind != WHOLE_MESSAGE);
      if (!isWhole || frame.get(HEADER_SIZE) < MessageKind.FIRST_MESSAGE) {
        handler.onRead(frame);
        return;
      }
      LinkConditions shares = conditions.get();
      boolean late = happens(shares.reordering());
      if (late || happens(shares.duplication())) {
        held.add(ByteBuffer.allocate(frame.remaining()).put(frame.duplicate()).flip());
      }
      if (!late && !happens(shares.loss())) {
        handler.onRead(frame);
      }
      if (!held.isEmpty() && random.nextInt(4) == 0) {
        handler.onRead(held.remove(random.nextInt(held.size())));
      }
    }

    private boolean happens(double share) {
      return share > 0 && random.nextDouble() < share;
    }

    @Override
    public void onOpen() {
      handler.onOpen();
    }

    @Override
    public void onReadComplete() {
      handler.onReadComplete();
    }

    @Override
    public void onWritable() {
      handler.onWritable();
    }

    @Override
    public void onClosed(@Nullable IOException cause) {
      handler.onClosed(cause);
    }
  }
}
