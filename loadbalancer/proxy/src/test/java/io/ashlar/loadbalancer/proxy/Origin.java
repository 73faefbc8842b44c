package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** A server that reads whole requests and responds with prepared bytes. */
final class Origin implements AutoCloseable {
  /** Responds to a request. */
  @FunctionalInterface
  interface Handler {
    /** Returns whether the connection stays open. */
    boolean respond(String request, OutputStream out) throws IOException;
  }

  private final ServerSocket listener;
  private final Handler handler;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  /** The requests, with their bodies as they arrived. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  final AtomicInteger connections = new AtomicInteger();

  Origin(Handler handler) throws IOException {
    this(0, handler);
  }

  Origin(int port, Handler handler) throws IOException {
    this(new ServerSocket(port, 200, InetAddress.getLoopbackAddress()), handler);
  }

  Origin(ServerSocket listener, Handler handler) {
    this.listener = listener;
    this.handler = handler;
    start(this::accept);
  }

  /** Always sends the same response. */
  static Origin of(String response) throws IOException {
    return new Origin((request, out) -> {
      out.write(response.getBytes(ISO_8859_1));
      return true;
    });
  }

  /** Responds with its name. */
  static Origin named(String name) throws IOException {
    return responding(request -> response(200, name));
  }

  static Origin responding(UnaryOperator<String> responses) throws IOException {
    return new Origin((request, out) -> {
      out.write(responses.apply(request).getBytes(ISO_8859_1));
      return true;
    });
  }

  static String response(int status, String body) {
    return "HTTP/1.1 " + status + " Status\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
  }

  String lastRequest() {
    return requests.get(requests.size() - 1);
  }

  /** Returns the endpoint for a configuration. */
  @Override
  public String toString() {
    return "127.0.0.1:" + port();
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task, "origin");
    thread.setDaemon(true);
    thread.start();
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = listener.accept();
        connections.incrementAndGet();
        sockets.add(socket);
        if (listener.isClosed()) {
          socket.close(); // accept() may still return a connection that came during close()
          return;
        }
        start(() -> serve(socket));
      }
    } catch (IOException e) {
      // Closed.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      boolean open = true;
      while (open) {
        String request = Messages.read(socket.getInputStream(), false);
        if (request.isEmpty()) {
          return;
        }
        requests.add(request);
        open = handler.respond(request, socket.getOutputStream());
      }
    } catch (IOException e) {
      // The proxy has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    stop();
  }

  /** Closes all connections and accepts no more. */
  void stop() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
