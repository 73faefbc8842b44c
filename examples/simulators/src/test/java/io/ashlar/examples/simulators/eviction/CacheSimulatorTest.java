package io.ashlar.examples.simulators.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CacheSimulatorTest {
  @TempDir private Path folder;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private String trace = "";

  @BeforeEach
  void writeATrace() throws IOException {
    trace = Files.writeString(folder.resolve("tiny.trace"), "1\n2\n3\n1\n2\n3\n").toString();
  }

  @Test
  void reportsTheHitRatioOfEachPolicy() {
    int exit = run("--policies=lru,optimal", "--sizes=3,2", trace);

    assertThat(exit).isZero();
    assertThat(out)
        .hasToString(
            """
            trace       requests  size    lru  optimal
            tiny.trace         6     2   0.00    33.33
            tiny.trace         6     3  50.00    50.00
            """);
    assertThat(err.toString().lines()).containsExactly("tiny.trace: read as lirs; see --format");
  }

  @Test
  void printsCommaSeparatedValuesForPrograms() {
    run("--csv", "--policies=arc", "--sizes=3", trace);

    assertThat(out).hasToString("trace,requests,size,arc\ntiny.trace,6,3,50.00\n");
  }

  @Test
  void replaysEverySimulatedPolicyByDefault() {
    int exit = run("--sizes=3", trace);

    assertThat(exit).isZero();
    assertThat(out.toString().lines().findFirst().orElse(""))
        .endsWith("ashlar    lru    lfu    arc  sieve  s3-fifo  optimal");
  }

  @Test
  void drawsTheCurvesOfEachTrace() throws IOException {
    Path page = folder.resolve("curves.html");
    String loop =
        IntStream.range(0, 3_000).mapToObj(i -> "" + i % 700).collect(Collectors.joining("\n"));
    Path other = Files.writeString(folder.resolve("a<b.trace"), loop);

    int exit = run("--html=" + page, "--sizes=64,256,1024", trace, other.toString());

    assertThat(exit).isZero();
    assertThat(Files.readString(page))
        .startsWith("<!doctype html>")
        .contains("<h2>tiny.trace</h2>", "<h2>a&lt;b.trace</h2>", "optimal, 1,024 entries: 76.67 %")
        .doesNotContain("http");
  }

  @Test
  void goesOnAfterATraceThatCannotBeRead() {
    int exit = run("--policies=lru", "--sizes=3", folder.resolve("missing").toString(), trace);

    assertThat(exit).isEqualTo(1);
    assertThat(err.toString()).contains("missing: no such file");
    assertThat(out.toString()).contains("tiny.trace");
  }

  @Test
  void saysThatThePageCannotBeWritten() {
    int exit = run("--policies=lru", "--html=" + folder, trace);

    assertThat(exit).isEqualTo(1);
    assertThat(err.toString()).contains("--html=" + folder);
  }

  @ParameterizedTest
  @CsvSource({
    "--sizes=0, '--sizes=0, must be from 1 to 2^28'",
    "--policies=mru, 'policy=mru, must be one of lru, lfu, arc'",
    "--format=tape, 'format=tape, must be arc'",
  })
  void rejectsWrongUsageWithTheValue(String option, String message) {
    assertThat(run(option, trace)).isEqualTo(2);
    assertThat(err.toString()).contains(message);
  }

  @Test
  void printsMarkdown() {
    int exit = run("--policies=lru", "--sizes=2", "--markdown", "--format=lirs", trace);

    assertThat(exit).isZero();
    assertThat(out)
        .hasToString(
            """
            | trace      | requests | size |  lru |
            | ---------- | -------: | ---: | ---: |
            | tiny.trace |        6 |    2 | 0.00 |
            """);
  }

  @Test
  void printsCsvAndQuotesALabelThatNeedsIt() throws IOException {
    String odd = Files.writeString(folder.resolve("a,\"b\".trace"), "1\n1\n").toString();

    int exit = run("--policies=optimal", "--sizes=1", "--csv", odd);

    assertThat(exit).isZero();
    assertThat(out).hasToString("trace,requests,size,optimal\n\"a,\"\"b\"\".trace\",2,1,50.00\n");
  }

  @Test
  void runsTheSyntheticTracesWithoutAFile() {
    int exit = run("--policies", "lru", "--sizes", "100", "--requests", "5000", "--csv");

    assertThat(exit).isZero();
    assertThat(out.toString().lines())
        .extracting(line -> line.substring(0, line.indexOf(',')))
        .containsExactly("trace", "zipf", "scan", "loop", "zipf-scan", "zipf-shift");
  }

  @Test
  void runsChosenSyntheticTracesAlongsideFiles() {
    int exit =
        run("--policies", "lru", "--sizes", "9", "--requests", "10", "--synthetic", "loop", trace);

    assertThat(exit).isZero();
    assertThat(out.toString()).contains("loop ").contains("tiny.trace").doesNotContain("scan");
  }

  @Test
  void goesOnAfterABadFileAndExitsWithOne() throws IOException {
    String bad = Files.writeString(folder.resolve("bad.trace"), "1\ntwo\n").toString();
    String missing = folder.resolve("missing.trace").toString();

    int exit = run("--policies", "lru", "--sizes", "2", bad, missing, trace);

    assertThat(exit).isEqualTo(1);
    assertThat(err.toString())
        .contains(bad + ":2: \"two\", expected one block number")
        .contains(missing);
    assertThat(out.toString()).contains("tiny.trace");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--sizes=0",
        "--sizes=many",
        "--policies=clock",
        "--format=pdf",
        "--synthetic=waltz",
        "--requests=0",
        "--csv --markdown",
        "--unknown"
      })
  void rejectsAWrongCommandLineWithTwo(String arguments) {
    assertThat(run(arguments.split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains("Usage: cache");
    assertThat(out.toString()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"arc", "lirs", "address", "ints", "LONGS"})
  void takesEveryFormatByName(String format) throws IOException {
    String empty = Files.createFile(folder.resolve("empty." + format)).toString();

    assertThat(run("--policies=optimal", "--sizes=1", "--format=" + format, empty)).isZero();
  }

  @Test
  void explainsItself() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString())
        .contains("zipf-shift")
        .contains("Exit codes:")
        .contains("--markdown");
  }

  @Test
  void aLongTraceShowsItsProgress() {
    AtomicLong now = new AtomicLong();
    Progress progress = new Progress("long", new PrintWriter(err), now::get);

    for (long second : List.of(1L, 2L, 3L, 4L)) {
      now.set(second * 1_000_000_000L);
      progress.accept(second * 3_000_000);
    }

    assertThat(err.toString().lines())
        .containsExactly("long: 6,000,000 requests, 3.0 M/s", "long: 12,000,000 requests, 3.0 M/s");
  }

  @Test
  void escapesALabelInMarkdown() throws IOException {
    Path odd = Files.writeString(folder.resolve("a|b"), "1\n");

    run("--policies=lru", "--markdown", odd.toString());

    assertThat(out.toString()).contains("| a\\|b ");
  }

  @Test
  void failsIfTheTableCannotBeWritten() {
    PrintWriter closed = new PrintWriter(out);
    closed.close();
    CommandLine command = new CommandLine(new CacheSimulator()).setErr(new PrintWriter(err));

    assertThat(command.setOut(closed).execute("--policies=lru", trace)).isOne();
  }

  @Test
  void replaysRealCaches() {
    assertThat(run("--policies=ashlar", "--sizes=3", "--csv", trace)).isZero();
    assertThat(out).hasToString("trace,requests,size,ashlar\ntiny.trace,6,3,50.00\n");
  }

  private int run(String... arguments) {
    return new CommandLine(new CacheSimulator())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }

  @Test
  void reportsTheSkippedTitlesOfATable() throws IOException {
    Path titled = Files.writeString(folder.resolve("titled.csv"), "My trace\nkey\n1\n2\n1\n");

    run("--policies=lru", "--sizes=1", "--format=csv", trace, titled.toString());

    assertThat(err.toString().lines())
        .containsExactly("titled.csv: lines skipped as titles or a header: 2");
  }

  @Test
  void csvMarksANameThatLooksLikeAFormulaAsText() throws IOException {
    Path file = Files.writeString(folder.resolve("=1+1"), "1\n2\n1\n");

    run("--policies=lru", "--sizes=1", "--csv", "--format=lirs", file.toString());

    assertThat(out.toString()).contains("\n'=1+1,3,1,");
  }
}
