package io.ashlar.examples.redis;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** A blocking client that can pipeline. It also talks to a real Redis. */
final class Client implements AutoCloseable {
  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;

  Client(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream());
    out = new BufferedOutputStream(socket.getOutputStream());
  }

  /** Sends a command and returns its reply. */
  Object call(String... args) throws IOException {
    send(args);
    return read();
  }

  /** Adds a command to the pipeline. */
  void send(String... args) throws IOException {
    write("*" + args.length + "\r\n");
    for (String argument : args) {
      write("$" + argument.length() + "\r\n" + argument + "\r\n");
    }
  }

  void write(String bytes) throws IOException {
    out.write(Text.bytes(bytes));
  }

  /** Returns the next reply: a list, or a string that begins with its type, such as {@code :1}. */
  Object read() throws IOException {
    out.flush();
    String line = readLine();
    if (line.equals("$-1")) {
      return "nil";
    } else if (line.startsWith("$")) {
      String content = Text.of(in.readNBytes(Integer.parseInt(line.substring(1))));
      return "$" + content + readLine();
    } else if (line.startsWith("*")) {
      List<Object> elements = new ArrayList<>();
      for (int left = Integer.parseInt(line.substring(1)); left > 0; left--) {
        elements.add(read());
      }
      return elements;
    }
    return line;
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the server has closed the connection");
      }
      line.append((char) next);
    }
    return line.substring(0, line.length() - 1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
