package io.ashlar.benchmarks.suites.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.loop.OpenLoop;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Redirects through the proxy on a fixed schedule. Every response must name the right target. */
final class RedirectsCase extends ExampleCase {
  private static final int PER_SECOND = 3_000;
  private static final int CONNECTIONS = 20;
  private static final int LINKS = 1_000;
  private static final int WARM_UP_SECONDS = 12;
  private static final int MEASURED_SECONDS = 6;

  private interface Work {
    void run(Connection connection, int number) throws IOException;
  }

  RedirectsCase(Path folder) {
    super(folder);
  }

  @Override
  public String name() {
    return "redirects";
  }

  @Override
  public String title() {
    return "3,000 redirects per second of 1,000 links through the proxy, open loop, with click counts";
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.lowerIsBetter("p99", "ms"), Metric.lowerIsBetter("p50", "ms"), ExamplesSuite.START);
  }

  @Override
  Map<String, Double> run(Subject subject, Session session) throws IOException {
    try (Prompt service = start(session, Map.of())) {
      Object unused = service.await("is ready");
      try (Connection first = new Connection()) {
        first.follow(first.create(0), 0);
      }
      double start = service.secondsSinceStart();
      String[] paths = new String[LINKS];
      onAllConnections((connection, number) -> {
        for (int link = number; link < LINKS; link += CONNECTIONS) {
          paths[link] = connection.create(link);
        }
      });
      // The backlog of the cold start is not carried into the measurement.
      unused = visit(paths, WARM_UP_SECONDS);
      Histogram latencies = visit(paths, MEASURED_SECONDS);
      return Map.of(
          "p99",
          latencies.getValueAtPercentile(99) / 1e6,
          "p50",
          latencies.getValueAtPercentile(50) / 1e6,
          "start",
          start);
    }
  }

  private static Histogram visit(String[] paths, int seconds) {
    Histogram latencies = new ConcurrentHistogram(3);
    int rate = PER_SECOND / CONNECTIONS;
    onAllConnections((connection, number) -> {
      LockSupport.parkNanos(number * 1_000_000_000L / PER_SECOND);
      new OpenLoop(rate, LockSupport::parkNanos)
          .run(
              count -> count < (long) rate * seconds,
              due -> {
                // Zipf's law with the exponent 1.
                int link = (int) Math.pow(LINKS + 1, ThreadLocalRandom.current().nextDouble()) - 1;
                connection.follow(paths[link], link);
                latencies.recordValue(System.nanoTime() - due);
              });
    });
    return latencies;
  }

  private static void onAllConnections(Work work) {
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      int number = i;
      Runnable task =
          () -> {
            try (Connection connection = new Connection()) {
              work.run(connection, number);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          };
      threads.add(CompletableFuture.runAsync(task, command -> new Thread(command).start()));
    }
    threads.forEach(CompletableFuture::join);
  }

  /** Just enough HTTP/1.1, because the client shares the cores with the system. */
  private static final class Connection implements AutoCloseable {
    private final Socket socket = new Socket(InetAddress.getLoopbackAddress(), PORT);
    private final BufferedReader in =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));

    Connection() throws IOException {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(60_000);
    }

    private static String target(int link) {
      return "https://example.org/articles/" + link;
    }

    String create(int link) throws IOException {
      return URI.create(exchange("POST /links", target(link), "201")).getPath();
    }

    void follow(String path, int link) throws IOException {
      String location = exchange("GET " + path, "", "302");
      if (!location.equals(target(link))) {
        throw new IOException(path + " leads to " + location + " instead of " + target(link));
      }
    }

    /** Returns the header {@code Location} of the response. */
    private String exchange(String request, String body, String status) throws IOException {
      String length = body.isEmpty() ? "" : "Content-Length: " + body.length() + "\r\n";
      socket
          .getOutputStream()
          .write(
              (request + " HTTP/1.1\r\nHost: localhost\r\n" + length + "\r\n" + body)
                  .getBytes(UTF_8));
      String line = in.readLine();
      if (line == null || !line.startsWith("HTTP/1.1 " + status)) {
        throw new IOException(request + " has got " + line);
      }
      String location = "";
      long bodyLength = 0;
      while ((line = in.readLine()) != null && !line.isEmpty()) {
        String value = line.substring(line.indexOf(':') + 1).strip();
        if (line.regionMatches(true, 0, "Location:", 0, 9)) {
          location = value;
        } else if (line.regionMatches(true, 0, "Content-Length:", 0, 15)) {
          bodyLength = Long.parseLong(value);
        }
      }
      if (in.skip(bodyLength) != bodyLength) {
        throw new EOFException("the response to " + request + " is truncated");
      }
      return location;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
