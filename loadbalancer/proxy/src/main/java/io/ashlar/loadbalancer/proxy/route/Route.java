package io.ashlar.loadbalancer.proxy.route;

import io.ashlar.loadbalancer.proxy.message.RequestTarget;
import io.ashlar.resilience.limiter.Limit;
import org.jspecify.annotations.Nullable;

/**
 * A rule for requests. Immutable.
 *
 * @param match the requests to which it applies
 * @param action what to do with them
 * @param stripPrefix whether the matched prefix is removed from the path
 * @param rewriteHost the {@code Host} for servers; null for the client's
 * @param requestHeaders changes of requests
 * @param responseHeaders changes of responses, including those of the proxy itself
 * @param timeoutNanos the maximum pause within a request or response
 * @param responseTimeoutNanos the maximum wait for the head of a response; 0 for the cluster's
 *     timeout
 * @param retries the maximum number of attempts after the first one
 * @param maxBodyBytes the maximum length of a request's body
 * @param addresses the clients that may use the route
 * @param rateLimit the limit for each client, or null
 */
public record Route(
    RouteMatch match,
    Action action,
    boolean stripPrefix,
    @Nullable String rewriteHost,
    HeaderEdits requestHeaders,
    HeaderEdits responseHeaders,
    long timeoutNanos,
    long responseTimeoutNanos,
    int retries,
    long maxBodyBytes,
    AddressFilter addresses,
    @Nullable Limit rateLimit) {
  /** Returns the prefix without a trailing slash, percent-encoded for a header. */
  public String prefix() {
    StringBuilder prefix = new StringBuilder();
    String path = match.path();
    for (int at = 0; at < path.length() - (path.endsWith("/") ? 1 : 0); at++) {
      char c = path.charAt(at);
      prefix.append(c <= ' ' || c > '~' ? String.format("%%%02X", (int) c) : String.valueOf(c));
    }
    return prefix.toString();
  }

  /** Returns the target that the server gets. */
  public String target(String original) {
    if (!stripPrefix || original.equals("*")) {
      return original;
    }
    return RequestTarget.withoutPrefix(
        original, match.path().endsWith("/") ? match.path() : match.path() + "/");
  }
}
