package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The parsed head of a request. The request to the server is built from it, never from the client's
 * bytes.
 *
 * @param method for example {@code GET}
 * @param target path and query, beginning with a slash, or an asterisk
 * @param authority host and port for the {@code Host} header; empty if an HTTP/1.0 client sent none
 * @param isHttp11 false for HTTP/1.0
 * @param headers all fields
 * @param body the length of the body
 * @param keepAlive whether the client accepts further responses on the connection
 * @param upgrade the protocol to which the client wants to switch, or null; always null if the
 *     request has a body
 */
public record RequestHead(
    String method,
    String target,
    String authority,
    boolean isHttp11,
    Headers headers,
    BodyLength body,
    boolean keepAlive,
    @Nullable String upgrade) {

  /** The log of a rejected request shows at most this many bytes of its first line. */
  public static final int MAX_LOGGED_BYTES = 256;

  /**
   * Returns a placeholder for a head that cannot be parsed, with its method and target for the log.
   */
  public static RequestHead unparsed(byte[] head) {
    String start = new String(head, 0, Math.min(head.length, MAX_LOGGED_BYTES), ISO_8859_1);
    String[] words = start.split("[ \r\n]", 3);
    return new RequestHead(
        words[0],
        words.length > 1 ? words[1] : "",
        "",
        true,
        Headers.NONE,
        BodyLength.NONE,
        false,
        null);
  }

  /** Returns the {@linkplain RequestTarget#normalPath normal form} of the path. */
  public String path() {
    return RequestTarget.normalPath(target);
  }

  /** Returns the host in lower case, without its port and without a trailing dot. */
  public String host() {
    int colon = authority.lastIndexOf(':');
    int end = colon > authority.lastIndexOf(']') ? colon : authority.length();
    while (end > 0 && authority.charAt(end - 1) == '.') {
      end--;
    }
    return authority.substring(0, end).toLowerCase(Locale.ROOT);
  }

  /** Returns whether the proxy can safely resend the request, even if a server has processed it. */
  public boolean isRetryable() {
    return isIdempotent() && body.isEmpty();
  }

  /** Returns whether the request has an idempotent method. */
  public boolean isIdempotent() {
    return switch (method) {
      case "GET", "HEAD", "OPTIONS", "PUT", "DELETE", "TRACE" -> true;
      default -> false;
    };
  }

  /** Returns false if this is a placeholder from {@link #unparsed}. */
  public boolean isParsed() {
    return !headers.equals(Headers.NONE);
  }

  /**
   * Returns how often this request may still be forwarded, or -1 if it has no such limit. Only
   * OPTIONS and TRACE can have one (RFC 9110, section 7.6.2).
   */
  public int maxForwards() {
    boolean mayHaveLimit = method.equals("OPTIONS") || method.equals("TRACE");
    String value = mayHaveLimit ? headers.get(HeaderName.MAX_FORWARDS) : null;
    return value != null && value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : -1;
  }
}
