package io.ashlar.examples.tuning;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ashlar.testkit.postgres.PostgresServer;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalDate;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TuningTest {
  private static final byte[] REQUEST =
      "GET /history/7 HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8);

  private static Database database() throws IOException, SQLException {
    return new Database(PostgresServer.shared().createDatabase(), 10);
  }

  private static String get(HistoryService service, String customer) throws IOException {
    try (InputStream page = service.url().resolve(customer).toURL().openStream()) {
      return new String(page.readAllBytes(), UTF_8);
    }
  }

  /** Ends as {@code wrk} does: it closes its connections while requests are in flight. */
  private static double abandoningLoad(URI service, int customers, int connections, Duration time)
      throws IOException {
    double p99Millis = new Threads().run(service, customers, connections, time);
    try (Socket first = new Socket(service.getHost(), service.getPort());
        Socket second = new Socket(service.getHost(), service.getPort());
        Socket third = new Socket(service.getHost(), service.getPort())) {
      for (Socket socket : List.of(first, second, third)) {
        socket.getOutputStream().write(REQUEST);
      }
      assertThat(first.getInputStream().read()).isNotNegative();
    }
    return p99Millis;
  }

  private static double roundTripsPerRequest(String results, Step step) {
    String row =
        results
            .lines()
            .filter(line -> line.startsWith("| " + step.number))
            .findFirst()
            .orElseThrow();
    return Double.parseDouble(row.replaceAll(".* (\\S+) \\|", "$1"));
  }

  @Test
  void bothRenderersGiveTheSamePage() {
    List<Purchase> purchases =
        IntStream.of(0, 5, 99, 100, 1_234_567)
            .mapToObj(cents -> new Purchase(LocalDate.of(2026, 1, 2), "a;b", cents))
            .toList();

    assertThat(Pages.lean(purchases))
        .startsWith("2026-01-02;a,b;$0.00\n")
        .isEqualTo(Pages.wasteful(purchases));
  }

  @Test
  void frameIsAsWideAsItsShare() {
    FlameGraph graph = new FlameGraph();
    graph.add(List.of("io.ashlar.examples.tuning.A.serve", "java.B.<init>"), 750);
    graph.add(List.of("io.ashlar.examples.tuning.A.serve", "[Socket Read]"), 249);
    graph.add(List.of("java.C.rare"), 1);

    assertThat(graph.toSvg("title"))
        .contains("A.serve 100 %", "B.&lt;init> 75 %", "width=\"749.0\"", "[Socket Read] 25 %")
        .doesNotContain("rare");
  }

  @Test
  void garbageIsTheSumOfWhatCollectionsFree() {
    assertThat(
            GcLog.freedBytes(
                List.of(
                    "GC(0) Pause Young 51M->1M(505M) 1ms",
                    "other",
                    "GC(1) Pause Young 52M->2M(505M) 1ms")))
        .isEqualTo(100 << 20);
  }

  @Test
  void noStepChangesThePageOrLosesAVisit() throws IOException, SQLException {
    Set<String> pages = new HashSet<>();
    try (Database database = database()) {
      for (Step step : Step.values()) {
        try (HistoryService service = new HistoryService(step, database)) {
          pages.add(get(service, "7"));
          pages.add(get(service, "7"));
          assertThatIOException()
              .isThrownBy(() -> get(service, "x"))
              .isInstanceOf(FileNotFoundException.class);
        }
      }

      assertThat(pages)
          .singleElement()
          .asString()
          .hasLineCount(50)
          .startsWith("2020-01-01;Brick no. 7, red clay;$0.12\n");
      assertThat(database.run("SELECT count(DISTINCT number) || ' ' || count(*) FROM visit"))
          .containsExactly("2 14");
    }
  }

  @Test
  @Tag("long")
  @Timeout(60)
  void closeWaitsForAnAbandonedRequest() throws IOException, SQLException {
    try (Database database = database()) {
      try (HistoryService service = new HistoryService(Step.BASELINE, database);
          Socket client = new Socket(service.url().getHost(), service.url().getPort())) {
        client.getOutputStream().write(REQUEST);
        while (database.roundTrips() == 0 && !Thread.interrupted()) {
          Thread.yield();
        }
      }

      assertThat(database.run("SELECT customer_id FROM visit")).containsExactly("7");
    }
  }

  @Test
  @Tag("long")
  void labReportsEachStepWithItsEvidence(@TempDir Path report) throws IOException, SQLException {
    try (Database database = database()) {
      String results =
          new Lab(
                  database,
                  TuningTest::abandoningLoad,
                  new Lab.Plan(10, 2, 1, Duration.ZERO, Duration.ofMillis(50)),
                  report)
              .run(step -> {});

      assertThat(results)
          .contains(
              "| 6 | a cache",
              "EXPLAIN ANALYZE in step 0",
              "Seq Scan on purchase",
              "The GC log in step 4");
      // The pool adds a round trip when it validates a connection that has been idle.
      assertThat(roundTripsPerRequest(results, Step.BASELINE)).isBetween(52.0, 53.0);
      assertThat(roundTripsPerRequest(results, Step.INDEX)).isBetween(52.0, 53.0);
      assertThat(report.resolve("step-1.svg"))
          .content()
          .contains("Purchases.productName", "[Socket Read]");
    }
  }
}
