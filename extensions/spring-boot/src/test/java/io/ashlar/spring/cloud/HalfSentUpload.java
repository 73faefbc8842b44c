package io.ashlar.spring.cloud;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;

/** A POST whose client has sent half of the body. Closing it aborts the upload. */
final class HalfSentUpload implements AutoCloseable {
  private static final byte[] HALF = new byte[20_000];

  private final Socket socket;

  HalfSentUpload(URI uri) throws IOException {
    socket = new Socket(uri.getHost(), uri.getPort());
    socket.setSoTimeout(30_000);
    String head = "POST %s HTTP/1.1\r\nHost: gateway\r\nContent-Length: %d\r\n\r\n";
    socket
        .getOutputStream()
        .write(head.formatted(uri.getPath(), 2 * HALF.length).getBytes(US_ASCII));
    socket.getOutputStream().write(HALF);
  }

  /** Sends the rest of the body, and returns the status line of the response. */
  String finish() throws IOException {
    socket.getOutputStream().write(HALF);
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
  }

  /** Lets {@link #close} reset the connection instead of ending it in order. */
  void resetOnClose() throws IOException {
    socket.setSoLinger(true, 0);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
