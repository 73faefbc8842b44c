package io.ashlar.examples.tuning;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.cache.Cache;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code GET /history/ID} lists the purchases of a customer, and records the visit. */
final class HistoryService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryService.class);
  private static final int THREADS = 32;

  static {
    // Otherwise Nagle's algorithm delays each response, which would hide all other costs.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final Step step;
  private final HikariDataSource pool = new HikariDataSource();
  private final Visits visits = new Visits(pool);
  private final Cache<Integer, byte[]> pages =
      Cache.builder()
          .maximumSize(10_000)
          .expireAfterWrite(Duration.ofSeconds(10))
          .build(this::render);
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final Semaphore idleThreads = new Semaphore(THREADS);
  private final LongAdder served = new LongAdder();
  private final ScheduledExecutorService flusher = Executors.newSingleThreadScheduledExecutor();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 2 * THREADS);

  HistoryService(Step step, Database database) throws IOException, SQLException {
    this.step = step;
    database.setIndexed(step.has(Step.INDEX));
    pool.setJdbcUrl(database.distantUrl());
    pool.setMaximumPoolSize(step.has(Step.POOL) ? 16 : 1);
    pool.setConnectionTimeout(TimeUnit.MINUTES.toMillis(5));
    Future<?> _ = flusher.scheduleWithFixedDelay(this::flush, 100, 100, TimeUnit.MILLISECONDS);
    server.setExecutor(threads);
    server.createContext("/history/", this::serve);
    server.start();
  }

  private byte[] history(int customer) throws SQLException {
    byte[] page = step.has(Step.CACHE) ? pages.get(customer) : null;
    if (page == null) {
      page = render(customer);
    }
    if (step.has(Step.CACHE)) {
      visits.addLater(customer);
    } else if (step.has(Step.NO_LOCK)) {
      visits.add(customer);
    } else {
      visits.addUnderLock(customer);
    }
    served.increment();
    return page;
  }

  private byte[] render(int customer) throws SQLException {
    List<Purchase> purchases;
    try (Connection connection = pool.getConnection()) {
      purchases =
          step.has(Step.JOIN)
              ? Purchases.joined(connection, customer)
              : Purchases.oneByOne(connection, customer);
    }
    return (step.has(Step.LESS_GARBAGE) ? Pages.lean(purchases) : Pages.wasteful(purchases))
        .getBytes(UTF_8);
  }

  private void serve(HttpExchange exchange) throws IOException {
    idleThreads.acquireUninterruptibly();
    try (exchange) {
      try {
        byte[] page =
            history(
                Integer.parseInt(
                    exchange.getRequestURI().getPath().substring("/history/".length())));
        exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
        exchange.sendResponseHeaders(200, page.length);
        exchange.getResponseBody().write(page);
      } catch (NumberFormatException e) {
        exchange.sendResponseHeaders(404, -1);
      } catch (SQLException e) {
        LOG.warn("A request has failed", e);
        exchange.sendResponseHeaders(503, -1);
      }
    } finally {
      idleThreads.release();
    }
  }

  private void flush() {
    try {
      visits.flush();
    } catch (SQLException e) {
      LOG.warn("Visits may be lost", e);
    }
  }

  /** Returns the address to which a customer's id is appended. */
  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/history/");
  }

  /** Returns the number of pages served, including those whose client has left. */
  long served() {
    return served.sum();
  }

  /** Waits until no request is running. */
  void awaitIdle() {
    idleThreads.acquireUninterruptibly(THREADS);
    idleThreads.release(THREADS);
  }

  /** Waits for the running requests, and writes the queued visits. */
  @Override
  public void close() {
    server.stop(0);
    threads.shutdown();
    awaitIdle();
    CompletableFuture.runAsync(this::flush, flusher).join();
    flusher.shutdown();
    pool.close();
  }
}
