package io.ashlar.rpc.stream;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.FrameSource;
import io.ashlar.rpc.wire.FramedConnection;
import io.ashlar.rpc.wire.ProtocolException;
import io.ashlar.rpc.wire.StreamCarrier;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The streams of one call on one side: at most one {@link Inbound} and one {@link Outbound}.
 *
 * <h2>Flow control</h2>
 *
 * <p>A stream is a sequence of bytes: each message follows its length. The receiver grants credit
 * in bytes, and the sender never exceeds it. Credit returns when the application has consumed a
 * message, not when the message has arrived. So the connection never stops reading because of a
 * slow consumer: the bytes fit its window, and then its sender stops asking the source for more.
 * {@link ReceiveWindows} divides the memory of a connection among its streams.
 *
 * <h2>Idleness</h2>
 *
 * <p>A stream is idle while no byte is sent, received or consumed. A slow consumer may need hours
 * for one window, so each check of the timeout also sends the credit that has accrued. That tells
 * the sender that the stream is alive.
 *
 * <p>The two ends are created before the call is shared. Everything else is confined to the
 * connection's thread.
 */
public final class Duplex implements FrameSource {
  /** A stream times out after this many consecutive checks without progress. */
  private static final int CHECKS_PER_TIMEOUT = 4;

  /** Whether the connection will call {@link #transmit}. Set by any thread. */
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /** Null until the request is sent. Read by any thread. */
  private volatile @Nullable Route route;

  private final BufferQuota quota;
  private @Nullable Inbound inbound;
  private @Nullable Outbound outbound;
  private @Nullable ScheduledFuture<?> timer;
  private long transmitted;
  private long lastProgress;
  private int idleChecks;
  private boolean isHeartbeatDue;
  private boolean closed;

  /**
   * Where the frames go.
   *
   * @param stream the number of the call
   */
  public record Route(StreamCarrier connection, int stream, ReceiveWindows windows) {}

  public Duplex(BufferQuota quota) {
    this.quota = quota;
  }

  /** Creates the receiving end. */
  public Inbound receive(Inbound.Receiver receiver, int maxMessageBytes, StatusCode malformed) {
    inbound = new Inbound(receiver, quota, this::wake, maxMessageBytes, malformed);
    return inbound;
  }

  /** Creates the sending end. */
  public Outbound send(
      Format<Object> format, Executor executor, Consumer<@Nullable Throwable> onEnd) {
    outbound = new Outbound(format, quota, executor, this::wake, onEnd);
    return outbound;
  }

  /**
   * Begins to exchange frames.
   *
   * @param credit the initial window of the other side
   * @param onIdle ends the call
   */
  public void open(Route to, int credit, long idleNanos, Runnable onIdle) {
    route = to;
    if (inbound != null) {
      to.windows.open();
    }
    long period = Math.max(idleNanos / CHECKS_PER_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(1));
    timer =
        to.connection
            .executor()
            .scheduleWithFixedDelay(() -> check(onIdle), period, period, TimeUnit.NANOSECONDS);
    if (outbound != null) {
      outbound.grant(credit);
      wake();
    }
  }

  private void check(Runnable onIdle) {
    long progress = transmitted + (inbound == null ? 0 : inbound.progress());
    if (progress != lastProgress) {
      lastProgress = progress;
      idleChecks = 0;
      isHeartbeatDue = true;
      wake();
    } else if (++idleChecks == CHECKS_PER_TIMEOUT) {
      onIdle.run();
    }
  }

  private void wake() {
    Route to = route;
    if (to != null && !scheduled.get() && scheduled.compareAndSet(false, true)) {
      to.connection.schedule(this);
    }
  }

  @Override
  public void transmit() {
    Route to = Objects.requireNonNull(route);
    if (closed) {
      return;
    }
    scheduled.getAndSet(false);
    long credit = inbound == null ? 0 : inbound.takeCredit(to.windows, isHeartbeatDue);
    isHeartbeatDue = false;
    if (credit > 0) {
      to.connection.writeCredit(to.stream, credit);
    }
    if (outbound != null) {
      ByteInput piece =
          to.connection.splitsMessages() ? outbound.poll() : outbound.pollWholeMessages();
      if (piece == null) {
        outbound.endIfDrained();
      } else {
        transmitted += piece.remaining();
        to.connection.writeMessages(to.stream, piece);
        wake();
      }
    }
  }

  /** Signals the end of the client's stream to the server. */
  public void writeEnd() {
    Route to = Objects.requireNonNull(route);
    FramedConnection<?> client = (FramedConnection<?>) to.connection;
    client.beginFrame();
    client.endFrame(FrameLayout.END, 0, to.stream);
  }

  /** Receives the body of a MESSAGES frame, and owns it from now on. */
  public void onMessages(ByteInput bytes, Decoder<Object> decoder) throws ProtocolException {
    if (inbound == null) {
      throw new ProtocolException("received stream messages for a call without an inbound stream");
    }
    if (Objects.requireNonNull(route).connection.splitsMessages()) {
      inbound.requireCredit(bytes.remaining());
    }
    inbound.add(bytes, decoder);
  }

  /** Handles a CREDIT frame. */
  public void onCredit(ByteInput body) throws ProtocolException {
    long credit = body.readVarint();
    if (outbound == null || credit < 1 || credit > Integer.MAX_VALUE) {
      throw new ProtocolException(
          "credit=" + credit + ", must be from 1 to 2147483647, for a call that sends a stream");
    }
    idleChecks = 0;
    outbound.grant(credit);
    wake();
  }

  /** Stops exchanging frames, and returns the window to the connection. */
  public void close() {
    Route to = route;
    if (to != null && !closed) {
      closed = true;
      Objects.requireNonNull(timer).cancel(false);
      if (inbound != null) {
        to.windows.close(inbound.window());
      }
    }
  }
}
