package io.ashlar.contracts.traffic;

import io.ashlar.loadbalancer.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Relays connections to a server, so that a test can make it die without a graceful shutdown. */
final class Cable implements AutoCloseable {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final int serverPort;
  private ServerSocket listener;

  Cable(int serverPort) throws IOException {
    this.serverPort = serverPort;
    listen(0);
  }

  Endpoint endpoint() {
    return Endpoint.of("server-" + serverPort, "127.0.0.1", listener.getLocalPort());
  }

  /** Breaks all connections, and refuses new ones. */
  void cut() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  void repair() throws IOException {
    if (listener.isClosed()) {
      listen(listener.getLocalPort());
    }
  }

  private void listen(int port) throws IOException {
    ServerSocket accepting = new ServerSocket(port, 1_000, InetAddress.getLoopbackAddress());
    listener = accepting;
    threads.submit(() -> {
      while (true) { // until closing the listener throws
        Socket near = accepting.accept();
        Socket far = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        relay(near, far);
        relay(far, near);
      }
    });
  }

  private void relay(Socket from, Socket to) throws IOException {
    from.setTcpNoDelay(true);
    sockets.add(from);
    threads.submit(() -> {
      try (from;
          to) {
        return from.getInputStream().transferTo(to.getOutputStream());
      } finally {
        sockets.remove(from);
      }
    });
  }

  @Override
  public void close() throws IOException {
    cut();
    threads.shutdown();
  }
}
