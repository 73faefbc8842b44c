package io.ashlar.coordination;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** A relay on loopback. While it is cut, it resets all connections. */
final class Cable implements AutoCloseable {
  private final ServerSocket listener =
      Clients.unchecked(() -> new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
  private final int target;

  // Guarded by this.
  private final List<Socket> sockets = new ArrayList<>();
  private boolean isCut;

  Cable(int target) {
    this.target = target;
    start(() -> {
      while (true) {
        relay(listener.accept());
      }
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  private synchronized void relay(Socket client) throws IOException {
    if (isCut) {
      client.close();
      return;
    }
    Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
    sockets.addAll(List.of(client, server));
    copy(client, server);
    copy(server, client);
  }

  private static void copy(Socket from, Socket to) {
    start(() -> {
      try (from;
          to) {
        to.setTcpNoDelay(true);
        return from.getInputStream().transferTo(to.getOutputStream());
      }
    });
  }

  private static void start(Callable<Long> untilClosed) {
    Thread thread = new Thread(new FutureTask<>(untilClosed), "cable");
    thread.setDaemon(true);
    thread.start();
  }

  synchronized void cut() {
    isCut = true;
    sockets.forEach(Clients::close);
    sockets.clear();
  }

  synchronized void heal() {
    isCut = false;
  }

  @Override
  public void close() {
    Clients.close(listener);
    cut();
  }
}
