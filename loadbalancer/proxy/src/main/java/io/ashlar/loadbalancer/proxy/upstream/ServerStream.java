package io.ashlar.loadbalancer.proxy.upstream;

import io.ashlar.loadbalancer.proxy.message.Headers;
import io.netty.buffer.ByteBuf;

/**
 * The server's side of one request: an HTTP/1.1 connection for one request, or an HTTP/2 stream.
 */
public interface ServerStream {
  /** Returns the memory that this side holds for the request, in both directions. */
  long heldBytes();

  /** Returns whether the server accepts more of the request. */
  boolean isWritable();

  /** Writes a part of the body, and removes it from the beginning of the input. */
  void writeBody(ByteBuf input, int length);

  /** Completes and flushes the request. */
  void end(Headers trailers);

  void flush();

  /** Ends the data that a tunnel carries to the server. Only HTTP/1.1 has tunnels. */
  default void shutdownOutput() {}

  /** Passes on more of the response, because the requester accepts it again. */
  void resumeResponse();

  /** Abandons the request. The requester gets no further calls. */
  void abort();
}
