package io.ashlar.benchmarks.simulators.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    assertThat(err.toString()).contains("tiny.trace: lru, 2 entries: 0.00 %, ");
  }

  @Test
  void printsCommaSeparatedValuesForPrograms() {
    run("--csv", "--policies=arc", "--sizes=3", trace);

    assertThat(out).hasToString("trace,requests,size,arc\ntiny.trace,6,3,50.00\n");
  }

  @Test
  void playsEveryRule() {
    int exit = run("--sizes=3", trace);

    assertThat(exit).isZero();
    assertThat(out.toString().lines().findFirst().orElse(""))
        .endsWith("adaptive    lru    lfu     2q    arc  sieve  s3-fifo  w-tinylfu  optimal");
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
    "--policies=mru, 'policy=mru, must be one of adaptive, lru'",
    "--format=tape, 'format=tape, must be arc'",
  })
  void rejectsWrongUsageWithTheValue(String option, String message) {
    assertThat(run(option, trace)).isEqualTo(2);
    assertThat(err.toString()).contains(message);
  }

  private int run(String... arguments) {
    return new CommandLine(new CacheSimulator())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }
}
