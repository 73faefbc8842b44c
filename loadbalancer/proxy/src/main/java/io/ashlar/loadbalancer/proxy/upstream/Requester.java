package io.ashlar.loadbalancer.proxy.upstream;

import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.netty.buffer.ByteBuf;

/**
 * Sends a request to a server and consumes the response: a client's exchange, or a health check.
 */
public interface Requester {
  RequestHead request();

  /** Returns path and query for the server. */
  String target();

  /** Returns the host for the server; empty for the server's own name. */
  String authority();

  /** Writes the header lines, except for those of the host, the framing and the connection. */
  void writeRequestFields(HeadBytes out, String authority);

  /** Returns whether the requester has ended, for example while it waited for a connection. */
  boolean isDone();

  /**
   * Reports that the request waits for a connection. If the requester ends before it gets one, it
   * must run {@code cancel}, so that the pool releases its reference to the request.
   */
  default void onConnecting(Runnable cancel) {}

  /** Called after the head has been written. */
  void onConnected(ServerStream stream, boolean isReused);

  /** Called when the server accepts more of the request. */
  void onServerWritable();

  boolean acceptsResponse();

  void onInterim(ResponseHead head);

  void onHead(ResponseHead head, BodyLength body);

  /** Consumes a part of the body at the beginning of the input. */
  void onBody(ByteBuf input, int length);

  void onEnd(Headers trailers);

  /** Called when the server of a tunnel has ended its data. It may still receive more. */
  default void onTunnelOutputEnd() {}

  /** Called when no more of the response is available for now. */
  void flushResponse();

  /** Called instead of {@link #onEnd} if the server cannot be reached or fails. */
  void onFailure(Cause cause, String detail);
}
