package io.ashlar.benchmarks.suites.kv;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * The least that a call to another node can cost: an entry's bytes there and back over loopback,
 * with a blocked thread at each end.
 *
 * @param connection the side of the caller
 */
record TcpRoundTrip(SocketChannel connection) implements AutoCloseable {
  private static final int SIZE = 116;

  /** Connects with a thread that returns all bytes. */
  static TcpRoundTrip open() {
    try (ServerSocketChannel listener = ServerSocketChannel.open()) {
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      SocketChannel connection = SocketChannel.open(listener.getLocalAddress());
      connection.setOption(StandardSocketOptions.TCP_NODELAY, true);
      SocketChannel accepted = listener.accept();
      accepted.setOption(StandardSocketOptions.TCP_NODELAY, true);
      Thread echo = new Thread(() -> echo(accepted), "echo");
      echo.setDaemon(true);
      echo.start();
      return new TcpRoundTrip(connection);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void echo(SocketChannel accepted) {
    ByteBuffer buffer = ByteBuffer.allocateDirect(SIZE);
    try (accepted) {
      while (accepted.read(buffer) >= 0) {
        send(accepted, buffer.flip());
        buffer.clear();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void send(SocketChannel to, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      to.write(bytes);
    }
  }

  /** Sends the bytes and waits until they are back. */
  void make() {
    ByteBuffer buffer = ByteBuffer.allocate(SIZE);
    try {
      send(connection, buffer);
      buffer.clear();
      while (buffer.hasRemaining()) {
        if (connection.read(buffer) < 0) {
          throw new IOException("the connection has ended");
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
