package io.ashlar.examples.shop.observe;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** Ships log files in the background, and serves its meters and a search page. */
final class Shipper implements AutoCloseable {
  private final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
  private final HttpServer server;

  Shipper(int port) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(threads);
    server.createContext(
        "/metrics", exchange -> respond(exchange, "text/plain; version=0.0.4", meters.scrape()));
    server.start();
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  LogIndex shipLogs(Path logs, URI openSearch) throws IOException {
    LogIndex index = new LogIndex(openSearch, meters);
    index.create();
    follow(new LogTail(logs, "*.log*"), index::add);
    server.createContext(
        "/",
        exchange -> {
          String parameters = String.valueOf(exchange.getRequestURI().getRawQuery());
          String query =
              parameters.matches("q=[^&]+")
                  ? URLDecoder.decode(parameters.substring(2), UTF_8)
                  : "log.level:(WARN OR ERROR)";
          respond(exchange, "text/html; charset=utf-8", LogPage.render(index, query));
        });
    return index;
  }

  void shipSpansOfProxy(Path logs, SpanCollectors collectors) {
    follow(new LogTail(logs, "requests-proxy.log"), collectors::sendSpansOfProxy);
  }

  private void follow(LogTail tail, LogTail.Destination destination) {
    AtomicBoolean isFailing = new AtomicBoolean();
    Runnable poll =
        () -> {
          try {
            tail.poll(destination);
            isFailing.set(false);
          } catch (IOException | RuntimeException e) {
            if (!isFailing.getAndSet(true) && !threads.isShutdown()) {
              LoggerFactory.getLogger(Shipper.class)
                  .warn("Log lines wait in their files: {}", e.toString());
            }
          }
        };
    Future<?> _ = threads.scheduleWithFixedDelay(poll, 0, 2, TimeUnit.SECONDS);
  }

  private static void respond(HttpExchange exchange, String type, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", type);
      exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
