package io.ashlar.kv.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.kv.KvMetrics;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.NodeState;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The HTTP endpoints of a server. */
final class Probes implements AutoCloseable {
  private static final int MAX_EXCHANGES = 256;

  private final HttpServer server;

  /** The pool needs spare threads, because an aborted exchange keeps its thread for a moment. */
  private final ExecutorService threads =
      new ThreadPoolExecutor(0, 2 * MAX_EXCHANGES, 1, TimeUnit.MINUTES, new SynchronousQueue<>());

  /** The exchanges in progress, oldest first. Confined to the server's dispatcher thread. */
  private final Queue<Future<?>> exchanges = new ArrayDeque<>();

  Probes(KvNode node, InetSocketAddress address) throws IOException {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    new KvMetrics(node).bindTo(registry);
    server = HttpServer.create(address, 0);
    server.setExecutor(this::start);
    server.createContext(
        "/",
        exchange -> {
          switch (exchange.getRequestURI().getPath()) {
            case "/metrics" -> respond(exchange, 200, registry.scrape());
            // Losing the quorum does not fail this check, or the orchestrator would restart all
            // nodes at once.
            case "/health" ->
                respond(
                    exchange, node.state() == NodeState.FAILED ? 503 : 200, node.describe() + "\n");
            case "/ready" -> respond(exchange, node.isReady() ? 200 : 503, node.state() + "\n");
            default ->
                respond(exchange, 404, "Not found. Available paths: /metrics, /health, /ready\n");
          }
        });
    server.start();
  }

  /**
   * Starts an exchange, and aborts the oldest one if there are too many. A client that does not
   * complete its request or read the response occupies a thread, and must not block the probes.
   */
  private void start(Runnable exchange) {
    exchanges.removeIf(Future::isDone);
    if (exchanges.size() == MAX_EXCHANGES) {
      exchanges.remove().cancel(true); // The interrupt closes the connection.
    }
    exchanges.add(threads.submit(exchange));
  }

  private static void respond(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdown();
  }
}
