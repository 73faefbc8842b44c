package io.ashlar.rpc.server;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code GET /health} over HTTP, for orchestrators.
 *
 * <p>The connection is closed after one response.
 */
final class HealthPage {
  private static final int MAX_REQUEST = 8_192;

  private HealthPage() {}

  /**
   * Returns whether the first byte is the initial of an HTTP method, such as G for GET. The RPC
   * preface begins with an A, which no such method does.
   */
  static boolean isHttp(ByteBuffer bytes) {
    return bytes.hasRemaining() && "CDGHOPT".indexOf(bytes.get(bytes.position())) >= 0;
  }

  /**
   * Returns the response to a request.
   *
   * @param bytes consumed if the request is complete
   * @param healthy whether the server takes calls
   * @return an HTTP response, or null if the request is incomplete
   */
  static byte @Nullable [] respond(ByteBuffer bytes, boolean healthy) {
    String request =
        new String(
            bytes.array(),
            bytes.arrayOffset() + bytes.position(),
            bytes.remaining(),
            StandardCharsets.ISO_8859_1);
    if (!request.contains("\r\n\r\n")) {
      return bytes.remaining() > MAX_REQUEST ? response("431 Request Too Large", "", true) : null;
    }
    bytes.position(bytes.limit());
    String[] words = request.substring(0, request.indexOf('\r')).split(" ", 3);
    boolean withBody = words[0].equals("GET");
    if (words.length < 3 || !(withBody || words[0].equals("HEAD"))) {
      return response("405 Method Not Allowed", "", true);
    }
    if (!words[1].split("\\?", 2)[0].equals("/health")) {
      return response("404 Not Found", "only /health is served\n", withBody);
    }
    return healthy
        ? response("200 OK", "serving\n", withBody)
        : response("503 Service Unavailable", "not serving\n", withBody);
  }

  private static byte[] response(String status, String body, boolean withBody) {
    String head =
        "HTTP/1.1 "
            + status
            + "\r\nContent-Type: text/plain\r\nContent-Length: "
            + body.length()
            + "\r\nConnection: close\r\n\r\n";
    return (withBody ? head + body : head).getBytes(StandardCharsets.ISO_8859_1);
  }
}
