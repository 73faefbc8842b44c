package io.ashlar.rpc.server;

import io.ashlar.network.codec.Format;
import io.ashlar.rpc.call.Failure;
import java.net.InetSocketAddress;
import java.security.Principal;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** The connection that a call has come from, in either protocol. Thread-safe. */
public interface Origin {
  /** Returns the connection's thread. */
  ScheduledExecutorService executor();

  /** Returns whether the current thread serves connections, so that it must not block. */
  boolean isIoThread();

  /** Discards the body of a call that was rejected. Called by the connection's thread. */
  default void dropBody(ServedCall call) {}

  /** Returns a reservation within the connection's share of the memory. */
  MemoryBudget.Reservation newReservation();

  /**
   * Drops what is unsent of a call, and tells its caller why. The handler may still be running.
   * Called by the connection's thread.
   */
  void abort(ServedCall call, Failure reason);

  InetSocketAddress remoteAddress();

  /** Returns the subject of the caller's certificate, or null. */
  @Nullable Principal peerPrincipal();

  /** Returns the size of the largest result that the caller accepts. */
  default int maxResultBytes() {
    return Integer.MAX_VALUE;
  }

  /** Sends the response of a finished call. */
  void enqueue(ServedCall call);

  /**
   * Writes a result immediately, and closes the call. Returns false if the call has to be
   * {@linkplain #enqueue queued}.
   */
  default boolean respondNow(
      ServedCall call, int codec, Format<Object> format, @Nullable Object value) {
    return false;
  }
}
