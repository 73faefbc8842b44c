package io.ashlar.benchmarks.suites.echo;

import io.ashlar.benchmarks.harness.load.generator.HttpClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** The behaviour that all echo servers share: one path and one response of thirteen bytes. */
public final class Echo {
  static final String PATH = "/echo";
  static final String TEXT = "Hello, world!";
  private static final int TIMEOUT_MILLIS = 2_000;

  private Echo() {}

  static byte[] body() {
    return TEXT.getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns a complete response for the physical limit, without optional headers. */
  static byte[] response() {
    String head =
        "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: "
            + TEXT.length()
            + "\r\n\r\n";
    return (head + TEXT).getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Checks that a server returns status 200, the correct length and the text over a keep-alive
   * connection.
   */
  public static String check(InetSocketAddress server) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(server, TIMEOUT_MILLIS);
      for (int request = 0; request < 2; request++) {
        socket.getOutputStream().write(HttpClient.request(PATH));
        String response = read(socket.getInputStream());
        if (!response.startsWith("HTTP/1.1 200 ") || !response.contains("\r\n\r\n" + TEXT)) {
          return "\"" + response + "\"";
        }
      }
      return "";
    }
  }

  private static String read(InputStream in) throws IOException {
    byte[] bytes = new byte[4096];
    int length = 0;
    String text = "";
    while (!text.endsWith(TEXT) && length < bytes.length) {
      int more = in.read(bytes, length, bytes.length - length);
      if (more < 0) {
        return text;
      }
      length += more;
      text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
    }
    return text;
  }
}
