package io.ashlar.rpc.server;

import io.ashlar.network.Connection;
import io.ashlar.rpc.call.Failure;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of a connection that belongs to no call: an incomplete frame, unsent bytes and
 * the announced methods. The only way to free it is to reset the connection. Confined to the
 * connection's thread.
 */
final class ConnectionBuffers {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionBuffers.class);

  /** Buffers up to this size are not counted, because the connection limit bounds their total. */
  private static final int SMALL_BYTES = 16 << 10;

  private final Connection connection;
  private final LongSupplier ticker;
  private final long frameTimeoutNanos;
  private final MemoryBudget.Reservation reservation;
  private long retainedBytes;
  private int unreadBytes;
  private long reservedBytes;

  /** When the incomplete frame began to arrive. */
  private long frameStartNanos;

  private boolean isPaused;
  private @Nullable ScheduledFuture<?> timer;

  ConnectionBuffers(Connection connection, Admission admission, ServerSettings settings) {
    this.connection = connection;
    this.ticker = settings.ticker();
    this.frameTimeoutNanos = settings.requestTimeout().toNanos();
    this.reservation = admission.newReservation();
  }

  /** Counts memory that the connection keeps until it ends. */
  void addRetainedBytes(int bytes) {
    retainedBytes += bytes;
    update();
  }

  void onFrame(long now) {
    frameStartNanos = now;
  }

  void setUnreadBytes(int bytes, long now) {
    if (unreadBytes == 0) {
      frameStartNanos = now;
    }
    unreadBytes = bytes;
    if (bytes > 0 && timer == null) {
      checkFrame();
    }
  }

  /**
   * Pauses or resumes the frame timeout, and restarts it. A client is not to blame for a delay
   * while the server is not reading.
   */
  void setPaused(boolean paused) {
    isPaused = paused;
    frameStartNanos = ticker.getAsLong();
  }

  private void checkFrame() {
    timer = null;
    if (unreadBytes == 0 || !connection.isOpen()) {
      return;
    }
    long left =
        isPaused ? frameTimeoutNanos : frameStartNanos + frameTimeoutNanos - ticker.getAsLong();
    if (left > 0) {
      timer = connection.executor().schedule(this::checkFrame, left, TimeUnit.NANOSECONDS);
    } else {
      reset("a frame was not complete within requestTimeout");
    }
  }

  /** Adjusts the reservation. */
  void update() {
    long total = retainedBytes + unreadBytes + connection.unsentBytes();
    long wanted = total > SMALL_BYTES ? total : 0;
    long delta = wanted - reservedBytes;
    reservedBytes = wanted;
    if (delta < 0) {
      reservation.release(-delta);
    } else if (delta > 0 && !reservation.tryOverdraw(delta)) {
      reset(Failure.OVER_BUDGET.message());
    }
  }

  private void reset(String reason) {
    if (connection.isOpen()) {
      LOG.info("resetting the connection with {}: {}", connection.remoteAddress(), reason);

      close();
      connection.reset();
    }
  }

  void close() {
    reservation.close();
    if (timer != null) {
      timer.cancel(false);
    }
  }
}
