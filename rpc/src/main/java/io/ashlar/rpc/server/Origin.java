package io.ashlar.rpc.server;

import io.ashlar.network.codec.Format;
import java.net.InetSocketAddress;
import java.security.Principal;
import org.jspecify.annotations.Nullable;

/** The connection that a call has come from, in either protocol. Thread-safe. */
interface Origin {
  InetSocketAddress remoteAddress();

  /** Returns the subject of the caller's certificate, or null. */
  @Nullable Principal peerPrincipal();

  /** Sends the response of a completed call. */
  void enqueue(ServedCall call);

  /**
   * Writes a result immediately. Returns false if the call has to be {@linkplain #enqueue queued}.
   */
  default boolean respondNow(
      ServedCall call, int codec, Format<Object> format, @Nullable Object value) {
    return false;
  }
}
