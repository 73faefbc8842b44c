package io.ashlar.benchmarks.harness.load.generator;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * An HTTP/1.1 client with one keep-alive connection for each line. It repeats the same GET request.
 * The correct response has status 200 and the expected body. It uses plain NIO in the calling
 * thread, which may spin: one selector, no library that could also be a peer, and no garbage.
 */
public class HttpClient implements LoadClient {
  private static final int MAX_RESPONSE = 1 << 16;

  private final byte[] request;
  private final byte[] body;
  private final Selector selector;
  private InetSocketAddress server = new InetSocketAddress(0);
  private Connection[] connections = {};

  /**
   * Creates a client that is not open yet.
   *
   * @param path path of the request
   * @param body the correct response
   */
  public HttpClient(String path, byte[] body) throws IOException {
    request = request(path);
    this.body = body.clone();
    selector = Selector.open();
  }

  /** Returns the bytes of a request for the path. They do not depend on the port of the server. */
  public static byte[] request(String path) {
    String text = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void open(InetSocketAddress address, int lines) throws IOException {
    server = address;
    connections = new Connection[lines];
    for (int line = 0; line < lines; line++) {
      connections[line] = connect(line);
    }
  }

  @Override
  public void send(int line) throws IOException {
    Connection connection = connections[line];
    connection.underWay = true;
    connection.request.rewind();
    connection.flush();
  }

  @Override
  public void abandon(int line) throws IOException {
    if (connections[line].underWay) {
      connections[line].channel.close();
      connections[line] = connect(line);
    }
  }

  @Override
  public void poll(long waitMillis, Listener callback) throws IOException {
    int ready = waitMillis > 0 ? selector.select(waitMillis) : selector.selectNow();
    if (ready > 0) {
      for (SelectionKey key : selector.selectedKeys()) {
        if (key.attachment() instanceof Connection connection) {
          receive(connection, callback);
        }
      }
      selector.selectedKeys().clear();
    }
  }

  @Override
  public void close() throws IOException {
    for (Connection connection : connections) {
      connection.channel.close();
    }
    selector.close();
  }

  private Connection connect(int line) throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.connect(server);
      channel.configureBlocking(false);
      Connection connection = new Connection(line, channel);
      connection.key = channel.register(selector, SelectionKey.OP_READ, connection);
      return connection;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private void receive(Connection connection, Listener callback) throws IOException {
    Outcome response;
    try {
      if (connection.request.hasRemaining() && connection.underWay) {
        connection.flush();
      }
      response = connection.read();
    } catch (IOException broken) {
      response = Outcome.BROKEN;
    }
    if (response == Outcome.PART) {
      return;
    }
    boolean underWay = connection.underWay;
    connection.underWay = false;
    if (response == Outcome.BROKEN) {
      connection.channel.close();
      connections[connection.line] = connect(connection.line);
    }
    if (underWay) {
      callback.completed(connection.line, response == Outcome.RIGHT);
    }
  }

  private enum Outcome {
    PART,
    RIGHT,
    WRONG,
    /** Closed or not HTTP: the connection cannot be used any more. */
    BROKEN
  }

  /**
   * One line: its socket, the unsent part of the request, and the received part of the response.
   */
  private final class Connection {
    private final int line;
    private final SocketChannel channel;
    private final ByteBuffer request = ByteBuffer.wrap(HttpClient.this.request);
    private final ByteBuffer response = ByteBuffer.allocate(MAX_RESPONSE);
    private @org.jspecify.annotations.Nullable SelectionKey key;
    private boolean underWay;

    Connection(int line, SocketChannel channel) {
      this.line = line;
      this.channel = channel;
    }

    void flush() throws IOException {
      channel.write(request);
      if (key != null) {
        int interest =
            request.hasRemaining()
                ? SelectionKey.OP_READ | SelectionKey.OP_WRITE
                : SelectionKey.OP_READ;
        if (key.interestOps() != interest) {
          key.interestOps(interest);
        }
      }
    }

    Outcome read() throws IOException {
      int length = channel.read(response);
      if (length < 0 || !response.hasRemaining() || (length > 0 && !underWay)) {
        return Outcome.BROKEN;
      }
      HttpResponse head = HttpResponse.parse(response.array(), response.position());
      if (!head.isComplete()) {
        return head.isMalformed() ? Outcome.BROKEN : Outcome.PART;
      }
      boolean right =
          head.status() == 200
              && java.util.Arrays.equals(
                  response.array(), head.bodyStart(), response.position(), body, 0, body.length);
      response.clear();
      return right ? Outcome.RIGHT : Outcome.WRONG;
    }
  }
}
