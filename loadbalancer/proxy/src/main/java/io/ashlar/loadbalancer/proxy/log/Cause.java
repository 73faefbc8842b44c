package io.ashlar.loadbalancer.proxy.log;

import java.util.Locale;

/** The reason why a request did not get the complete response of a server or of its route. */
public enum Cause {
  NONE(0, ""),
  MALFORMED_REQUEST(400, "the request is malformed"),
  NTLM(400, "NTLM is not supported: use a scheme that authenticates each request"),
  ADDRESS_DENIED(403, "the address is not allowed"),
  NO_ROUTE(404, "no route"),
  REQUEST_TIMEOUT(408, "the request takes too long"),
  BODY_TOO_LARGE(413, "the body is too large"),
  HEADERS_TOO_LARGE(431, "the headers are too large for the server"),
  RATE_LIMITED(429, "too many requests from this client"),
  CLIENT_CONNECTION_LIMIT(429, "too many connections from this client"),
  /** 499 is not a standard status. nginx logs it for the same event. */
  CLIENT_CLOSED(499, "the client closed the connection or the stream"),
  CLIENT_READ_TIMEOUT(499, "the client does not read the response"),
  TUNNEL_TIMEOUT(499, "the tunnel was idle"),
  CLIENT_TLS(400, "the TLS handshake with the client failed"),
  PROXY_PROTOCOL(400, "no valid PROXY header from a trusted proxy"),
  HTTP2_ERROR(400, "the client violates HTTP/2"),
  HTTP2_FLOOD(429, "the client sends too many control frames"),
  CONNECT_FAILED(502, "cannot connect to the server"),
  SERVER_TLS(502, "the TLS handshake with the server failed"),
  SERVER_CLOSED(502, "the server closed the connection without a response"),
  STREAM_REFUSED(502, "the server refused the stream"),
  SERVER_GOING_AWAY(502, "the server ended the connection before it read the request"),
  STREAM_RESET(502, "the server reset the stream"),
  INVALID_RESPONSE(502, "the response of the server is invalid"),
  TRUNCATED_RESPONSE(502, "the response of the server is incomplete"),
  TOO_MANY_CLIENTS(503, "too many clients"),
  MEMORY_BUDGET(503, "the connection was closed to free its memory"),
  QUEUE_FULL(503, "too many requests"),
  QUEUE_TIMEOUT(503, "no server is free in time"),
  NO_SERVER(503, "no server available"),
  SHUTDOWN(503, "the proxy was stopped"),
  CONNECT_TIMEOUT(504, "the server does not accept the connection in time"),
  RESPONSE_TIMEOUT(504, "the server does not respond in time"),
  STREAM_TIMEOUT(504, "the server paused too long within its response"),
  LOOP(508, "the request has passed this proxy before");

  private final int status;
  private final String description;
  private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

  Cause(int status, String description) {
    this.status = status;
    this.description = description;
  }

  public int status() {
    return status;
  }

  /** Returns the explanation for clients. It reveals nothing about the servers. */
  public String description() {
    return description;
  }

  /** Returns the name in logs and metrics. */
  public String label() {
    return label;
  }

  /** Returns whether the server has certainly not processed the request. */
  public boolean isUnprocessed() {
    return isUnreachable() || this == STREAM_REFUSED || this == SERVER_GOING_AWAY;
  }

  /**
   * Returns whether no connection was established. This is always the server's fault, because it
   * does not depend on the request.
   */
  public boolean isUnreachable() {
    return this == CONNECT_FAILED || this == CONNECT_TIMEOUT || this == SERVER_TLS;
  }
}
