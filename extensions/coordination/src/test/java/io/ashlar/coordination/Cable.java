package io.ashlar.coordination;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A relay on loopback. While it is cut, it resets all connections. A message is whatever one read
 * returns.
 */
final class Cable implements AutoCloseable {
  private final ServerSocket listener =
      Clients.unchecked(() -> new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
  private final int target;
  private final AtomicInteger messages = new AtomicInteger();
  private final Set<Socket> silenced = ConcurrentHashMap.newKeySet();
  private volatile int messageToLose;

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

  private void copy(Socket from, Socket to) {
    start(() -> {
      try (from;
          to) {
        to.setTcpNoDelay(true);
        byte[] message = new byte[65_536];
        while (true) {
          int length = from.getInputStream().read(message);
          if (length < 0 || messages.incrementAndGet() == messageToLose) {
            return 0L;
          } else if (!silenced.contains(from)) {
            to.getOutputStream().write(message, 0, length);
          }
        }
      }
    });
  }

  private static void start(Callable<Long> untilClosed) {
    Thread thread = new Thread(new FutureTask<>(untilClosed), "cable");
    thread.setDaemon(true);
    thread.start();
  }

  int messages() {
    return messages.get();
  }

  /**
   * Drops one of the next messages, counted from 1 in both directions, and closes its connection.
   */
  void lose(int position) {
    messageToLose = messages.get() + position;
  }

  /** Drops all further data of the open connections without closing them, as a firewall does. */
  synchronized void silence() {
    silenced.addAll(sockets);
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
