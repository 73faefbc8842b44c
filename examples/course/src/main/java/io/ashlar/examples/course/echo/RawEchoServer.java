package io.ashlar.examples.course.echo;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * A minimal event-loop server, as an upper bound for HTTP throughput: one thread, one selector, and
 * almost no HTTP parsing. It searches for the empty line that ends a request without a body, and
 * writes a prepared response. This costs two system calls and two wake-ups. {@link
 * ThreadedEchoServer} explains how such an event loop differs from a thread for each connection.
 */
public final class RawEchoServer implements Closeable {
  /** CR LF CR LF: the empty line that ends the request headers. */
  private static final int HEAD_END = 0x0D0A0D0A;

  private final Selector selector = Selector.open();
  private final ServerSocketChannel server = ServerSocketChannel.open();

  /** Listens on a port of the loopback interface; 0 takes a free one. */
  public RawEchoServer(int port) throws IOException {
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    server.configureBlocking(false);
    server.register(selector, SelectionKey.OP_ACCEPT);
  }

  /** Serves on the given port until the process ends. */
  public static void main(String[] arguments) throws IOException {
    try (RawEchoServer server = new RawEchoServer(Integer.parseInt(arguments[0]))) {
      server.serve();
    }
  }

  /** Returns the address that it listens on. */
  public InetSocketAddress address() {
    return new InetSocketAddress(server.socket().getInetAddress(), server.socket().getLocalPort());
  }

  /** Serves in the calling thread until it is interrupted. */
  public void serve() throws IOException {
    while (!Thread.currentThread().isInterrupted()) {
      selector.select();
      for (SelectionKey key : selector.selectedKeys()) {
        if (key.isAcceptable()) {
          accept();
        } else if (key.attachment() instanceof Connection connection) {
          connection.respond();
        }
      }
      selector.selectedKeys().clear();
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    selector.close();
  }

  private void accept() throws IOException {
    SocketChannel channel = server.accept();
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.register(selector, SelectionKey.OP_READ, new Connection(channel));
  }

  private static final class Connection {
    private final SocketChannel channel;
    private final ByteBuffer incoming = ByteBuffer.allocateDirect(1 << 14);
    private final ByteBuffer response = ByteBuffer.allocateDirect(Echo.response().length);
    private int lastBytes;

    Connection(SocketChannel channel) {
      this.channel = channel;
      response.put(Echo.response());
    }

    void respond() throws IOException {
      incoming.clear();
      try {
        int length = channel.read(incoming);
        if (length < 0) {
          channel.close();
          return;
        }
        for (int i = 0; i < length; i++) {
          lastBytes = (lastBytes << 8) | (incoming.get(i) & 0xFF);
          if (lastBytes == HEAD_END) {
            response.flip();
            channel.write(response);
            response.position(response.limit());
          }
        }
      } catch (IOException peerLeft) {
        channel.close();
      }
    }
  }
}
