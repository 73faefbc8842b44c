package io.ashlar.testkit.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.testkit.Eventually;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Sends an operator's commands to a server, so that the testkit needs no Redis client. */
final class Resp {
  private Resp() {}

  /**
   * Runs one command on a new connection, and returns the values of its reply. Nested arrays are
   * flattened, and the message of an error begins with a minus sign.
   *
   * @param command an inline command, whose arguments are separated by spaces
   */
  static List<String> call(RedisServer server, String command) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      socket.setSoTimeout((int) RedisServer.TIME_LIMIT.toMillis());
      socket.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
      List<String> values = new ArrayList<>();
      read(new BufferedInputStream(socket.getInputStream()), values);
      return values;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Repeats a command until its reply, joined with spaces, contains a text. */
  static void await(RedisServer server, String command, String text) {
    Eventually.eventually(() -> {
      String reply = String.join(" ", call(server, command));
      if (!reply.contains(text)) {
        throw new AssertionError(server + " responds to " + command + " with " + reply);
      }
    });
  }

  private static void read(InputStream in, List<String> values) throws IOException {
    String line = readLine(in);
    String rest = line.substring(1);
    switch (line.charAt(0)) {
      case '*' -> {
        for (int left = Integer.parseInt(rest); left > 0; left--) {
          read(in, values);
        }
      }
      case '$' -> {
        if (!rest.equals("-1")) {
          values.add(new String(in.readNBytes(Integer.parseInt(rest)), UTF_8));
          readLine(in);
        }
      }
      case '-' -> values.add(line);
      default -> values.add(rest);
    }
  }

  private static String readLine(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the server has closed the connection");
      }
      line.append((char) next);
    }
    return line.substring(0, line.length() - 1);
  }
}
