package io.ashlar.raft.tool;

import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.network.Addresses;
import io.ashlar.raft.RaftNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves a member's {@code /ready} and {@code /health}. The responses have only a status. */
final class Probes implements AutoCloseable {
  private static final String MAX_REQUEST_SECONDS = "5";
  private static final int NO_BODY = -1;

  private final RaftNode node;
  private final HttpServer server;

  /** An incomplete request occupies a thread until its time limit, and must not delay a probe. */
  private final ExecutorService threads = Executors.newCachedThreadPool();

  Probes(RaftNode node, InetSocketAddress address) {
    this.node = node;
    System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", MAX_REQUEST_SECONDS);
    try {
      server =
          HttpServer.create(
              new InetSocketAddress(address.getHostString(), address.getPort()), /* backlog= */ 0);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot listen on " + Addresses.format(address) + ": " + e.getMessage(), e);
    }
    server.setExecutor(threads);
    server.createContext("/", this::respond);
    server.start();
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(statusOf(exchange.getRequestURI().getPath()), NO_BODY);
    }
  }

  private int statusOf(String path) {
    return switch (path) {
      case "/ready" -> node.isReady() ? HTTP_OK : HTTP_UNAVAILABLE;
      // A restart does not bring a leader back, so only the member's own failure counts.
      case "/health" -> node.failure().isEmpty() ? HTTP_OK : HTTP_UNAVAILABLE;
      default -> HTTP_NOT_FOUND;
    };
  }

  @Override
  public void close() {
    server.stop(/* delay= */ 0);
    threads.shutdown();
  }
}
