package io.ashlar.rpc.client;

import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.Connection;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.FramedConnection;
import io.ashlar.rpc.wire.Preface;
import io.ashlar.rpc.wire.ProtocolException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A connection that carries nothing but pings. The server responds to them in their order. */
public final class ProbeConnection extends FramedConnection<ProbeConnection.Ping> {
  private static final int MAX_MESSAGE_BYTES = 1_024;

  private final ArrayDeque<Ping> sent = new ArrayDeque<>();
  private volatile boolean lost;

  /** The pings that are queued or sent, and have no response yet. */
  private final AtomicInteger unanswered = new AtomicInteger();

  /** Set by each response, and by a ping that ends an idle period. */
  private final AtomicBoolean hasProgressed = new AtomicBoolean();

  /** The longest timeout of a ping so far. Confined to the thread that calls {@link #ping}. */
  private long maxTimeoutNanos;

  /** A server's response to a ping. */
  public record Pong(boolean healthy, LoadReport load) {}

  /**
   * A ping. Its callback is called once, in any thread, and gets null if the connection ends first.
   */
  record Ping(long id, Consumer<@Nullable Pong> callback) {}

  public ProbeConnection(Connection connection, LongSupplier ticker) {
    super(
        connection,
        ticker,
        Preface.of(MAX_MESSAGE_BYTES, /* maxCalls= */ 1),
        /* checksums= */ false);
  }

  public boolean isLost() {
    return lost;
  }

  /** Sends a ping. Only one thread may call this. */
  public void ping(long timeoutNanos, Consumer<@Nullable Pong> callback) {
    maxTimeoutNanos = Math.max(maxTimeoutNanos, timeoutNanos);
    if (unanswered.getAndIncrement() == 0) {
      hasProgressed.set(true);
    }
    enqueue(new Ping(ticker.getAsLong(), callback));
  }

  public int unanswered() {
    return unanswered.get();
  }

  public long maxTimeoutNanos() {
    return maxTimeoutNanos;
  }

  /**
   * Returns false if the connection has been unused, or its server silent, since the previous call.
   */
  public boolean takeProgress() {
    return hasProgressed.getAndSet(false);
  }

  public void shutDown() {
    runInThread(connection::close);
  }

  @Override
  public void onOpen() {
    sendPreface();
  }

  @Override
  protected void replyToPreface() {}

  @Override
  protected void onPreface() {}

  @Override
  protected int lastReceivedStream() {
    return 0;
  }

  @Override
  protected void transmitQueued() {
    while (peer != null && connection.isWritable()) {
      Ping next = poll();
      if (next == null) {
        return;
      }
      transmit(next);
    }
  }

  @Override
  protected void transmit(Ping ping) {
    sent.add(ping);
    beginFrame().writeLong(ping.id);
    endFrame(FrameLayout.PING, 0, 0);
  }

  @Override
  public void onFrame(int type, int flags, int codec, int stream, ByteInput body)
      throws ProtocolException {
    if (type == FrameLayout.GOAWAY) {
      lost = true;
      connection.close(); // a server that shuts down waits for it
      return;
    }
    Ping ping = type == FrameLayout.PONG ? sent.poll() : null;
    if (ping == null) {
      onCommonFrame(type, flags, body);
      return;
    }
    if (body.readLong() != ping.id) {
      throw new ProtocolException("received the response to a different ping");
    }
    boolean healthy = body.readByte() == 1;
    int inFlight = Math.clamp(body.readVarint(), 0, Integer.MAX_VALUE);
    long latency = Math.max(body.readVarint(), 0);
    hasProgressed.set(true);
    unanswered.decrementAndGet();
    ping.callback.accept(new Pong(healthy, new LoadReport(inFlight, latency)));
  }

  @Override
  protected void onPing(ByteInput body) {}

  @Override
  protected void onEnd(@Nullable IOException cause) {
    lost = true;
    for (Ping each = sent.poll(); each != null; each = sent.poll()) {
      each.callback.accept(null);
    }
    for (Ping each = poll(); each != null; each = poll()) {
      each.callback.accept(null);
    }
  }

  @Override
  protected void onRejected(Ping ping) {
    ping.callback.accept(null);
  }
}
