package io.ashlar.network;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Creates the handler of a new connection. */
@FunctionalInterface
public interface HandlerFactory {
  /**
   * Returns the handler of one side of a connection.
   *
   * @param connection this side; it is not open yet
   * @return a handler that belongs to this connection alone
   */
  ConnectionHandler create(Connection connection);

  /**
   * Returns the responder for plaintext HTTP GET and HEAD requests that arrive on a TLS port. Such
   * a connection never opens, so its handler gets no unencrypted bytes.
   *
   * @return null, unless overridden, so that these connections fail their handshake
   */
  default @Nullable HttpResponder plainHttp() {
    return null;
  }

  /** Answers health probes. */
  @FunctionalInterface
  interface HttpResponder {
    /**
     * Returns the response to a request, after which the connection is closed.
     *
     * @param request up to 16 KiB that have arrived, in a buffer with an array
     * @return the bytes of the response, or null if the request is incomplete
     */
    byte @Nullable [] respond(ByteBuffer request);
  }
}
