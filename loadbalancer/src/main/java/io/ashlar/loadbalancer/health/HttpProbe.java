package io.ashlar.loadbalancer.health;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ashlar.loadbalancer.Endpoint;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousSocketChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;

/**
 * Probes an endpoint with an HTTP GET request. By default, any status from 200 to 399 means that
 * the endpoint is healthy.
 *
 * <p>Each probe uses a new connection to the endpoint's own address, even if its host name has
 * other addresses. The {@code Host} header contains the name. Redirects are not followed, and the
 * body is not read. Thread-safe.
 */
public final class HttpProbe implements HealthProbe {
  private static final int MAX_BYTES = 16_384;

  /** {@code HTTP/1.1 200}. */
  private static final int STATUS_LENGTH = 12;

  private final String path;
  private final IntPredicate healthy;

  /**
   * Creates a probe that accepts any status from 200 to 399.
   *
   * @param path with a leading slash, such as {@code /health}; may have a query
   * @throws IllegalArgumentException if the path does not begin with a slash, or contains
   *     characters other than visible ASCII
   */
  public HttpProbe(String path) {
    this(path, status -> status >= 200 && status < 400);
  }

  /**
   * Creates a probe with its own condition.
   *
   * @param path with a leading slash; may have a query
   * @param healthy tests whether a status code counts as healthy
   * @throws IllegalArgumentException if the path does not begin with a slash, or contains
   *     characters other than visible ASCII
   */
  public HttpProbe(String path, IntPredicate healthy) {
    if (!path.startsWith("/")) {
      throw new IllegalArgumentException("path=" + path + ", must begin with a slash");
    }
    if (!path.chars().allMatch(character -> character > ' ' && character < 127)) {
      throw new IllegalArgumentException("path=" + path + ", must consist of visible ASCII");
    }
    this.path = path;
    this.healthy = healthy;
  }

  @Override
  public CompletionStage<Boolean> probe(Endpoint endpoint, Duration timeout) {
    String request =
        "GET "
            + path
            + " HTTP/1.1\r\nHost: "
            + host(endpoint.address())
            + "\r\nUser-Agent: ashlar-health\r\nAccept: */*\r\nConnection: close\r\n\r\n";
    return ProbeConnection.open(
        endpoint,
        timeout,
        (channel, result) ->
            new Exchange(channel, result).write(ByteBuffer.wrap(request.getBytes(ISO_8859_1))));
  }

  private static String host(InetSocketAddress address) {
    String host = address.getHostString();
    if (host.contains(":") && !host.startsWith("[")) {
      host = "[" + host.replaceFirst("%.*", "") + "]";
    }
    return address.getPort() == 80 ? host : host + ":" + address.getPort();
  }

  /** Sends the request and reads until the final status is known. */
  private final class Exchange {
    private final AsynchronousSocketChannel channel;
    private final CompletableFuture<Boolean> result;
    private final ByteBuffer received = ByteBuffer.allocate(MAX_BYTES);

    Exchange(AsynchronousSocketChannel channel, CompletableFuture<Boolean> result) {
      this.channel = channel;
      this.result = result;
    }

    void write(ByteBuffer request) {
      channel.write(
          request,
          null,
          new ProbeConnection.Step<Integer>(
              result,
              written -> {
                if (request.hasRemaining()) {
                  write(request);
                } else {
                  read();
                }
              }));
    }

    private void read() {
      channel.read(received, null, new ProbeConnection.Step<Integer>(result, this::parse));
    }

    private void parse(int read) throws IOException {
      if (read < 0) {
        throw new EOFException("connection closed after " + received.position() + " bytes");
      }
      String text = ISO_8859_1.decode(received.duplicate().flip()).toString();
      int start = 0;
      while (text.length() >= start + STATUS_LENGTH) {
        int status = status(text.substring(start, start + STATUS_LENGTH));
        if (status >= 200) {
          result.complete(healthy.test(status));
          return;
        }
        int end = text.indexOf("\r\n\r\n", start);
        if (end < 0) {
          break;
        }
        start = end + 4; // an informational response; the final one follows
      }
      if (!received.hasRemaining()) {
        throw new IOException("no final status in the first " + MAX_BYTES + " bytes");
      }
      read();
    }

    private static int status(String line) throws IOException {
      if (!line.matches("HTTP/1\\.\\d [1-5]\\d\\d")) {
        throw new IOException("not an HTTP/1.1 response: " + line.replaceAll("[^ -~]", "?"));
      }
      return Integer.parseInt(line.substring(line.length() - 3));
    }
  }
}
