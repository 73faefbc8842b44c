package io.ashlar.examples.tuning;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ashlar.conventions.MarkdownLinks;
import io.ashlar.testkit.postgres.PostgresServer;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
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
import org.junit.jupiter.api.io.TempDir;

class TuningTest {
  private static Database database() throws IOException, SQLException {
    return new Database(PostgresServer.shared().createDatabase(), 10);
  }

  private static String get(HistoryService service, String customer) throws IOException {
    try (InputStream page = service.url().resolve(customer).toURL().openStream()) {
      return new String(page.readAllBytes(), UTF_8);
    }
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
  @Tag("ci")
  void labReportsEachStepWithItsEvidence(@TempDir Path report) throws IOException, SQLException {
    try (Database database = database()) {
      String results =
          new Lab(
                  database,
                  new Threads(),
                  new Lab.Plan(10, 2, 1, Duration.ZERO, Duration.ofMillis(50)),
                  report)
              .run(step -> {});

      assertThat(results)
          .contains(
              "| 6 | a cache",
              "EXPLAIN ANALYZE in step 0",
              "Seq Scan on purchase",
              "The GC log in step 4");
      assertThat(report.resolve("step-1.svg"))
          .content()
          .contains("Purchases.productName", "[Socket Read]");
    }
  }

  @Test
  void readmeHasNoBrokenLinks() {
    MarkdownLinks.assertValid("README.md");
  }
}
