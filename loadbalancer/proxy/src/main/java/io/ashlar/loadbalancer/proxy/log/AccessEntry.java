package io.ashlar.loadbalancer.proxy.log;

import io.ashlar.loadbalancer.proxy.message.HeaderName;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import java.math.BigDecimal;
import java.time.Instant;

/**
 * A line of the access log.
 *
 * @param client the client's address
 * @param protocol for example {@code HTTP/2}
 * @param request the request's head
 * @param requestId the value of {@code X-Request-Id}
 * @param traceparent the trace that the client has sent or the proxy has created; may be empty
 * @param cluster the cluster's name; empty if there was none
 * @param endpoint the id of the last server that was tried; empty if there was none
 * @param status the status of the response, or of the cause if it has cut the response short
 * @param bytes the length of the response's body
 * @param nanos the duration
 * @param attempts the number of servers that were tried
 * @param cause the reason for an error
 * @param detail further information about the cause, or about the failure before a retry
 */
public record AccessEntry(
    String client,
    String protocol,
    RequestHead request,
    String requestId,
    String traceparent,
    String cluster,
    String endpoint,
    int status,
    long bytes,
    long nanos,
    int attempts,
    Cause cause,
    String detail) {
  /** The approximate size of an entry without its strings of variable length. */
  private static final int OVERHEAD_BYTES = 512;

  /** Returns the entry of a connection that has failed outside of a request. */
  public static AccessEntry ofConnection(String client, Cause cause, String detail) {
    return new AccessEntry(
        client,
        "",
        RequestHead.unparsed(new byte[0]),
        "",
        "",
        "",
        "",
        cause.status(),
        0,
        0,
        0,
        cause,
        detail);
  }

  /** Returns an estimate of the memory that the entry retains. */
  int retainedBytes() {
    return OVERHEAD_BYTES
        + request.headers().headBytes()
        + request.target().length()
        + detail.length();
  }

  /** Returns the entry as a JSON object without a line end. */
  public String toJson(Instant time) {
    String userAgent = request.headers().get(HeaderName.USER_AGENT);
    Json json =
        new Json()
            .string("time", time.toString())
            .string("client", client)
            .string("method", request.method())
            .string("target", request.target())
            .string("cluster", cluster)
            .string("endpoint", endpoint)
            .value("status", status)
            .value("bytes", bytes)
            .value("millis", BigDecimal.valueOf(nanos / 1_000, /* scale= */ 3))
            .value("attempts", attempts)
            .string("protocol", protocol)
            .string("host", request.authority())
            .string("userAgent", userAgent == null ? "" : userAgent)
            .string("requestId", requestId);
    if (!traceparent.isEmpty()) {
      json.string("traceparent", traceparent);
    }
    if (cause != Cause.NONE) {
      json.string("cause", cause.label());
    }
    return (detail.isEmpty() ? json : json.string("detail", detail)).toString();
  }
}
