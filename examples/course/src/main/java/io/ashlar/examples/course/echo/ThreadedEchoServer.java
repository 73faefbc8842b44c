package io.ashlar.examples.course.echo;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * An echo server with one thread for each connection, to compare with the event loop of {@link
 * RawEchoServer}. Both send the same bytes.
 *
 * <h2>One thread for each connection</h2>
 *
 * The code reads like a conversation: read a request, write the response, repeat. While a client is
 * silent, its thread blocks in {@code read}, and the operating system runs another one. The price
 * is a stack for each connection, and two switches between threads for each request: one when the
 * thread blocks, one when data arrives. Ten connections do not notice this. Ten thousand idle ones
 * reserve ten thousand stacks, and busy ones spend more time on switches than on requests.
 *
 * <h2>An event loop</h2>
 *
 * {@link RawEchoServer} has a single thread for all connections. It never blocks in {@code read}.
 * Instead, it asks a <em>selector</em> which connections have data, and serves them one after
 * another. If a hundred requests arrive at the same time, it wakes up once and not a hundred times.
 * The price is in the code: a request may arrive in pieces, so the state of each conversation is
 * stored in an object, not in the position of a thread. And no handler may block, because all other
 * clients would wait for it.
 *
 * <h2>Which one to use</h2>
 *
 * Use threads if handlers call databases or other blocking services, and the number of connections
 * is limited; virtual threads remove most of their costs. Use an event loop for many connections
 * with short work, as proxies, caches and Netty do.
 */
public final class ThreadedEchoServer implements Closeable {
  /** CR LF CR LF: the empty line that ends a request. */
  private static final int END = 0x0D0A0D0A;

  private final ServerSocket server;

  ThreadedEchoServer(int port) throws IOException {
    server = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
  }

  /** Serves on the given port until the process ends. */
  public static void main(String[] arguments) throws IOException {
    try (ThreadedEchoServer server = new ThreadedEchoServer(Integer.parseInt(arguments[0]))) {
      server.serve();
    }
  }

  InetSocketAddress address() {
    return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
  }

  /** Accepts connections until the server is closed. */
  void serve() throws IOException {
    while (!server.isClosed()) {
      Socket client = server.accept();
      Thread thread = new Thread(() -> converse(client), "echo-" + client.getPort());
      thread.setDaemon(true);
      thread.start();
    }
  }

  private static void converse(Socket client) {
    try (client) {
      client.setTcpNoDelay(true);
      InputStream in = client.getInputStream();
      byte[] buffer = new byte[1 << 14];
      int lastBytes = 0;
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        for (int i = 0; i < length; i++) {
          lastBytes = (lastBytes << 8) | (buffer[i] & 0xFF);
          if (lastBytes == END) {
            client.getOutputStream().write(Echo.response());
          }
        }
      }
    } catch (IOException clientLeft) {
      // The connection is closed, and so is this conversation.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
