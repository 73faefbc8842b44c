package io.ashlar.capacity.planner.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.capacity.planner.CapacityModel;
import io.ashlar.capacity.planner.ModelValue;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets Gnumeric open a workbook and recalculate it: its numbers must be Java's. Skipped without the
 * program.
 */
@Tag("long")
class RecalculationTest {
  private static final double SAME = 1e-7; // per cent, so 1e-9

  /** Each function of the language once. */
  private static final String EVERYTHING =
      """
      month: 730 h
      inputs: {log: {value: 2 TB/day, growth: 3 %/month}, load: 7000 requests/s, limit: 900 requests/s, data: 95 TB, hot: 20 %, q: 3 ms}
      results:
        ceil: ceil(load / limit)
        floor: floor(load / limit)
        round: round(load / limit)
        significant: significant(load / 3, 2)
        none: significant(load - load, 2)
        min: min(data, 3 PB, 99 TB)
        max: max(data, 3 PB)
        average: average_rate(1 M, 20)
        peak: peak_rate(1 M, 20, 3)
        transactions: transactions(load, 3)
        flight: in_flight(load, q)
        throughput: throughput(21, q)
        response: response_time(21, load)
        bandwidth: bandwidth(load, 5 KB) in bps
        storage: storage(200 GB/day, 5 years, 3)
        growing: storage(200 GB/day, 5 years, 3, 40 %)
        steady: storage(200 GB/day, 5 years, 3, 0 %)
        servers: servers(load, limit)
        calm: servers(load, limit, 70 %)
        replicas: database_replicas(load, 80 %, limit)
        primaries: database_primaries(load, limit)
        cache: cache_size(data, hot)
        nodes: cache_nodes(data, hot, 256 GB)
        nearest: percentile_nearest_rank(95 %, q, 8 ms, 1 ms, 12 ms, 2 ms)
        p6: percentile_r6(60 %, q, 8 ms, 1 ms, 12 ms, 2 ms)
        p7: percentile_r7(95 %, q, 8 ms, 1 ms, 12 ms, 2 ms)
        step: ceil(data) in TiB
        zoned: with_spare_zone(servers, 3)
        retained: accumulated(log, 100 days)
        counted: accumulated(load, 2 years) + accumulated(load)
        waiting: waiting_probability(load, q, 25)
        wait: queue_wait(load, q, 25)
        tail: queue_response(load, q, 25, 99 %)
        chain: series(99 %, 99.9 %, hot)
        pair: parallel(2, 99 %, 99.99 %)
        quorum: at_least(2, 3, 99 %, 99.99 %)
        down: downtime(pair, 30 days)
        binary: data * 2 - 3 GiB / (1 + hot) in GiB
        power: (2 * (1 + hot)) ^ 3 - -5
      costs:
        Machines: {servers_cost: servers * 0.68 USD/h}
        Storage: {disk: retained * 0.02 USD/GB/month}
        Traffic: {net: 90 GB/day * 0.09 USD/GB, count: counted * 1e-9 USD/month}
        Once: {move: 5000 USD}
      """;

  @TempDir private Path folder;

  @Test
  void matchesJavaForTheWorkedExample() throws IOException, InterruptedException {
    assertRecalculated(CapacityModel.named("microblog"));
    assertRecalculated(CapacityModel.named("microblog-classic"));
    assertRecalculated(CapacityModel.named("cdn").withTrials(100));
  }

  @Test
  void matchesJavaForEachFunction() throws IOException, InterruptedException {
    assertRecalculated(CapacityModel.parse("everything.yaml", EVERYTHING));
  }

  @Seeds(value = 8, quick = 1)
  void matchesJavaForARandomModel(SeededRandom random) throws IOException, InterruptedException {
    assertRecalculated(new RandomModel(random).generate());
  }

  /** Proof that results are formulas: one input is changed in the file, and all of them follow. */
  @Test
  void followsAnInputThatIsChangedInTheWorkbook() throws IOException, InterruptedException {
    CapacityModel model = CapacityModel.named("microblog");
    Path workbook = write(model);
    try (FileSystem zip = FileSystems.newFileSystem(workbook)) {
      Path inputs = zip.getPath("xl/worksheets/sheet2.xml");
      String sheet = Files.readString(inputs);
      assertThat(sheet).contains("<v>200.0</v>");
      Files.writeString(inputs, sheet.replaceFirst("<v>200\\.0</v>", "<v>300</v>"));
    }

    assertSame(model.with("daily_users", "300 M"), recalculate(workbook));
  }

  private void assertRecalculated(CapacityModel model) throws IOException, InterruptedException {
    assertSame(model, recalculate(write(model)));
  }

  private static void assertSame(CapacityModel model, Map<String, Cell> cells) {
    for (ModelValue value : model.values()) {
      Cell cell = cells.get(value.name());
      assertThat(cell).as(value.name()).isNotNull();
      // The workbook's unit is that of the model it was written from.
      double factor = value.unit().equals(cell.unit()) ? 1 : scale(cell.unit(), value.unit());
      if (value.number() == 0) {
        assertThat(cell.value()).as(value.name()).isZero();
      } else {
        assertThat(cell.value() * factor)
            .as(value.name())
            .isCloseTo(value.number(), withinPercentage(SAME));
      }
    }
  }

  /** Returns 1000 for TB and GB, by the place of their prefixes. */
  private static double scale(String from, String to) {
    String prefixes = " kMGTPE";
    int before = Math.max(0, prefixes.indexOf(from.charAt(0)));
    int after = Math.max(0, prefixes.indexOf(to.charAt(0)));
    return Math.pow(1_000, before - after);
  }

  private Path write(CapacityModel model) throws IOException {
    Path workbook = Files.write(folder.resolve("model.xlsx"), WorkbookTest.bytes(model));
    assumeTrue(
        isInstalled("ssconvert"),
        "ssconvert is not installed; it comes with the Debian package gnumeric");
    return workbook;
  }

  private static boolean isInstalled(String program) {
    String path = System.getenv().getOrDefault("PATH", "");
    return Stream.of(path.split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }

  /** A cell of a result, with the unit next to it. */
  private record Cell(double value, String unit) {}

  private Map<String, Cell> recalculate(Path workbook) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("ssconvert", "--recalc", "-S", workbook.toString(), folder + "/%n.csv")
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("ssconvert ended").isTrue();
    Map<String, Cell> cells = new HashMap<>();
    List<Path> sheets;
    try (Stream<Path> files = Files.list(folder)) {
      sheets = files.filter(file -> file.toString().endsWith(".csv")).sorted().toList();
    }
    assertThat(sheets).hasSizeGreaterThanOrEqualTo(2);
    for (int i = 0; i < sheets.size(); i++) {
      String text = Files.readString(sheets.get(i));
      assertThat(text).doesNotContain("#NAME", "#VALUE", "#REF", "#DIV", "#NUM", "#N/A");
      if (i < 2) { // results and inputs
        text.lines()
            .skip(4)
            .map(RecalculationTest::split)
            .filter(row -> !row.get(1).isEmpty())
            .forEach(
                row -> cells.put(row.get(0), new Cell(Double.parseDouble(row.get(1)), row.get(2))));
      }
      Files.delete(sheets.get(i));
    }
    return cells;
  }

  /** Splits the first three cells, which hold no comma. */
  private static List<String> split(String line) {
    List<String> cells = new ArrayList<>(List.of(line.replace("\"", "").split(",", 4)));
    while (cells.size() < 3) {
      cells.add("");
    }
    return cells;
  }
}
