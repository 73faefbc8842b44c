package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.netty.buffer.ByteBuf;

/**
 * The client's side of one {@link Exchange}: an HTTP/1.1 connection for one request, or an HTTP/2
 * stream.
 */
public interface ClientStream {
  ClientConnection session();

  /** Returns the protocol for the log. */
  String protocol();

  /** Returns whether other requests share the connection at the same time. */
  boolean isMultiplexed();

  /** Passes on the waiting part of the request, as far as the exchange accepts it. */
  void resumeRequest();

  /** Returns whether the client accepts more of the response. */
  boolean isWritable();

  /**
   * Writes an interim or final head.
   *
   * @param body the body that follows
   * @param isLast whether an HTTP/1.1 connection ends with this response
   */
  void writeHead(ResponseHead head, BodyLength body, boolean isLast);

  /** Writes a part of the body, and removes it from the beginning of the input. */
  void writeBody(ByteBuf input, int length);

  /** Completes and flushes the response. */
  void end(Headers trailers);

  void flush();

  /** Ends the data that a tunnel carries to the client. Only HTTP/1.1 has tunnels. */
  default void shutdownOutput() {}

  /** Aborts the response, so that the client cannot mistake it for a complete one. */
  void reset();
}
