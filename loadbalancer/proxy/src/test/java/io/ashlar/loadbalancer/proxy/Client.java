package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A client that sends and receives raw bytes. */
final class Client implements AutoCloseable {
  static final Pattern DATE =
      Pattern.compile("Date: \\w{3}, \\d\\d \\w{3} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT\r\n");

  private static final int TIMEOUT_MILLIS = 60_000;

  final Socket socket;

  Client(InetSocketAddress address) throws IOException {
    this(new Socket(address.getAddress(), address.getPort()));
  }

  Client(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(TIMEOUT_MILLIS);
  }

  Client send(String bytes) throws IOException {
    socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    return this;
  }

  /** Sends a GET request. */
  Client get(String path) throws IOException {
    return send("GET " + path + " HTTP/1.1\r\nHost: shop.example\r\n\r\n");
  }

  /** Sends a request without a body. The host is {@code shop.example} unless a field names it. */
  Client request(String methodAndTarget, String... fields) throws IOException {
    String lines = Stream.of(fields).map(field -> field + "\r\n").collect(Collectors.joining());
    return send(
        methodAndTarget
            + " HTTP/1.1\r\n"
            + (lines.startsWith("Host:") ? "" : "Host: shop.example\r\n")
            + lines
            + "\r\n");
  }

  /** Returns a response without the date that the proxy adds, as the next two methods do. */
  String response() throws IOException {
    return withoutDate(responseWithDate());
  }

  /** Returns a response that has no body whatever its head says. */
  String head() throws IOException {
    return withoutDate(Messages.read(socket.getInputStream(), true));
  }

  String rest() throws IOException {
    return withoutDate(Messages.rest(socket.getInputStream()));
  }

  String responseWithDate() throws IOException {
    return Messages.read(socket.getInputStream(), false);
  }

  private static String withoutDate(String response) {
    return response == null ? null : DATE.matcher(response).replaceAll("");
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
