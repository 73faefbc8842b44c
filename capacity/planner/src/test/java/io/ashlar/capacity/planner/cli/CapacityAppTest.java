package io.ashlar.capacity.planner.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.planner.CapacityModel;
import io.ashlar.capacity.scalability.LoadPoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CapacityAppTest {
  @TempDir private Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @ParameterizedTest
  @ValueSource(strings = {"microblog", "microblog.yaml", "microblog-classic", "e-commerce", "cdn"})
  void printsAModelWithin80Columns(String model) {
    assertThat(run("run", model, "--trials", "200")).isZero();
    assertThat(out.toString().lines()).allMatch(line -> line.length() <= 80).hasSizeGreaterThan(5);
  }

  /** Fails if the width of a column may be 0, which no format accepts. */
  @Test
  void printsAModelWithoutUnits() throws IOException {
    Path file = Files.writeString(folder.resolve("plain.yaml"), "results: {a: 1}");

    assertThat(run("run", file.toString())).isZero();
    assertThat(out.toString()).contains("a  1");
  }

  @Test
  void printsTheSummary() {
    assertThat(run("run", "microblog", "--summary")).isZero();
    assertThat(out.toString().lines())
        .hasSize(12)
        .element(1)
        .asString()
        .startsWith("peak_reads")
        .contains("694,444 reads/s");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void overridesInputs() {
    assertThat(run("run", "e-commerce", "--set", "daily_users=300M", "-s", "peak_factor=2"))
        .isZero();
    assertThat(out.toString()).contains("138,889 requests/s");
  }

  @Test
  void writesFiles() throws IOException {
    String name = folder.resolve("m").toString();

    assertThat(
            run(
                "run",
                "microblog",
                "--xlsx",
                name + ".xlsx",
                "--html",
                name + ".html",
                "--json",
                name + ".json",
                "--svg",
                name))
        .isZero();
    assertThat(folder.resolve("m.xlsx")).isNotEmptyFile();
    assertThat(folder.resolve("m.html")).content().contains("<svg");
    assertThat(folder.resolve("m.json")).content().contains("\"schemaVersion\": 1");
    assertThat(folder.resolve("m"))
        .isDirectoryContaining("glob:**/architecture.svg")
        .isDirectoryContaining("glob:**/costs-of-the-first-month.svg");
  }

  /** Fails if the JDK's exception is printed: it names the file alone, as if it were missing. */
  @Test
  void explainsWhyAFileCannotBeWritten() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "");

    assertThat(run("run", "e-commerce", "--html", file.resolve("report.html").toString()))
        .isEqualTo(1);
    assertThat(run("run", "e-commerce", "--json", folder.toString())).isEqualTo(1);
    assertThat(run("run", "microblog", "--svg", file.toString())).isEqualTo(1);
    assertThat(run("init", file.toString())).isEqualTo(1);
    assertThat(err.toString().lines())
        .hasSize(4)
        .allMatch(line -> line.startsWith("cannot write " + folder))
        .noneMatch(line -> line.contains("Exception") || line.contains("there is no file"))
        .first()
        .asString()
        .endsWith("report.html: " + file + " is not a folder");
    assertThat(run("run", "e-commerce", "--json", folder.resolve("new/plan.json").toString()))
        .isZero();
  }

  @Test
  void explainsWhyAFileCannotBeRead() throws IOException {
    Path file = folder.resolve("latin.csv");
    Files.writeString(file, "load,throughput\n1,2 für alle\n", ISO_8859_1);

    assertThat(run("usl", file.toString())).isEqualTo(1);
    assertThat(run("run", folder.toString())).isEqualTo(1);
    Files.writeString(file, "load,throughput\n1,2\n2,4\n");
    assertThat(run("usl", file.toString())).isEqualTo(1);
    assertThat(err.toString().lines())
        .containsExactly(
            file + ":2: the text is not in UTF-8; save the file in this encoding",
            "cannot read " + folder + ": it is a folder",
            file + ": loads=2, at least 3 different ones are needed");
  }

  @Test
  void drawsChartsOfAModelWithoutAnArchitecture() throws IOException {
    Path file = Files.writeString(folder.resolve("a.yaml"), "results: {a: 1}\ncharts: {c: [a]}");

    assertThat(run("run", file.toString(), "--svg", folder.resolve("svg").toString())).isZero();
    assertThat(folder.resolve("svg")).isDirectoryContaining("glob:**/c.svg");
    assertThat(run("run", "e-commerce", "--svg", folder.resolve("svg").toString())).isEqualTo(1);
    assertThat(err.toString()).contains("has no `architecture` to draw");
  }

  @Test
  void explainsAResult() {
    assertThat(run("explain", "microblog", "app_servers")).isZero();
    assertThat(out.toString())
        .startsWith("app_servers = 1,518 servers")
        .contains("daily_users = 2");
    assertThat(run("explain", "microblog", "app_server")).isEqualTo(1);
    assertThat(err.toString()).contains("did you mean app_servers?");
  }

  @Test
  void writesAModelToStartFrom() throws IOException {
    Path file = folder.resolve("mine.yaml");

    assertThat(run("init", file.toString())).isZero();
    assertThat(CapacityModel.load(file).warnings()).isEmpty();
    assertThat(run("run", file.toString())).isZero();
    assertThat(run("init", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("already exists");
    assertThat(run("init", folder.resolve("b.yaml").toString(), "--from", "microblog")).isZero();
  }

  @Test
  void exitsWithTwoOnWrongUsage() {
    assertThat(run()).isEqualTo(2);
    assertThat(run("fly")).isEqualTo(2);
    assertThat(run("run", "cdn", "--trials", "many")).isEqualTo(2);
  }

  @Test
  void exitsWithOneIfAnInputCannotBeUsed() throws IOException {
    assertThat(run("run", "nothing.yaml")).isEqualTo(1);
    assertThat(err.toString()).contains("no file and no shipped model is called 'nothing'");
    Path file = Files.writeString(folder.resolve("bad.yaml"), "results:\n  a: 1 GB + 1 s");
    assertThat(run("run", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("bad.yaml:2:6: a = 1 GB + 1 s: cannot add a time");
    assertThat(run("usl", folder.resolve("none.csv").toString())).isEqualTo(1);
    assertThat(err.toString()).contains("there is no file");
    assertThat(run("usl", folder.toString())).isEqualTo(1);
  }

  @Test
  void fitsALoadTest() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("spec.csv"),
            "load,throughput\n1,64.9\n18,995.9\n36,1652.4\n72,1853.2\n108,1828.9\n"
                + "144,1775.0\n216,1702.2\n");

    assertThat(run("usl", file.toString())).isZero();
    assertThat(out.toString()).contains("Universal Scalability Law", "<- best", "1,883.9");
    Path picture = folder.resolve("spec.svg");
    assertThat(run("usl", file.toString(), "--law", "linear", "--svg", picture.toString()))
        .isZero();
    assertThat(picture).content().contains("spec: linear");
    assertThat(out.toString()).contains("<- chosen", "throughput fell after load 72");
  }

  @Test
  void rejectsNumbersThatCouldBeFractionsOrPercentages() {
    assertThat(run("run", "microblog", "--set", "hit_ratio=0.95")).isEqualTo(1);

    assertThat(err.toString()).contains("write it with its unit, as in 95 %");
  }

  @Test
  void printsTheQualityAndAPrediction() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("a.csv"), "# A comment\nload,throughput\n1,10\n\n2,19\n4,33\n");

    assertThat(run("usl", file.toString(), "--predict", "1k")).isZero();
    assertThat(run("usl", file.toString(), "--predict", "0")).isEqualTo(2);
    assertThat(out.toString())
        .contains("R squared", "throughput at load 1,000")
        .contains("The data allow no intervals", "Predictions beyond load 4");
  }

  @Test
  void forecastsNamedEntriesAndSaysIfThereIsNothingToForecast() {
    assertThat(run("forecast", "microblog", "app_servers", "--trials", "100", "--seed", "7"))
        .isZero();
    assertThat(run("forecast", "e-commerce")).isEqualTo(1);

    assertThat(out.toString()).contains("app_servers, in servers", "2029-12");
    assertThat(err.toString()).contains("give an input a `growth`");
  }

  @Test
  void neverOverwritesItsInput() throws IOException {
    Path file = Files.writeString(folder.resolve("m.yaml"), "results: {a: 1}");

    assertThat(run("run", file.toString(), "--json", file.toString())).isEqualTo(1);
    assertThat(run("usl", file.toString(), "--svg", file.toString())).isEqualTo(1);
    assertThat(file).hasContent("results: {a: 1}");
    assertThat(err.toString().lines())
        .hasSize(2)
        .allMatch(line -> line.endsWith("it is the input"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"4", "4,1,000", "4;9", "4,", "4,fast", "0,9", "4,-9", "4,NaN"})
  void namesTheLineOfABadRow(String row) throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), "load,throughput\n1,5\n\n" + row);

    assertThat(run("usl", file.toString())).isEqualTo(1);
    assertThat(err.toString()).startsWith(file + ":4: " + row + ": ");
  }

  @Test
  void namesANoBreakSpaceThatBreaksTheSyntax() throws IOException {
    Path file = Files.writeString(folder.resolve("a.yaml"), "# A copy\nmodel:\u00a0a\nabout: b\n");

    assertThat(run("run", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("a.yaml:2:7: ", "no-break space");
  }

  @Test
  void doesNotGuessWhatColumnsMean() throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), "a,b\n5,1\n9,2\n15,4\n");

    assertThat(run("usl", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains(":1: ", "write load,throughput above them");
  }

  /** Each | ends a line. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"load\",\"throughput\"\r|\"1\",\"100\"\r|\"2\",\"190.5\"\r|\"4\",\"1,340\"",
        "Test of 2 May;|;|Users;Throughput (1/s)|1;100|;|2;190,5|4;1.340",
        "rps\tnote\tthreads|100\t\t1|190.5\tslow, hot\t2|1,340\t\t4",
        "sep=,|load,throughput,|1,100,|  # warm|2,190.5,|4,1340,"
      })
  void readsALoadTestAsSpreadsheetsSaveIt(String saved) throws IOException {
    Path clean =
        Files.writeString(folder.resolve("a.csv"), "load,throughput\n1,100\n2,190.5\n4,1340");
    Path file = Files.writeString(folder.resolve("b.csv"), saved.replace('|', '\n'));

    assertThat(pointsOf(file)).isEqualTo(pointsOf(clean));
  }

  private static List<LoadPoint> pointsOf(Path file) throws IOException {
    return LoadTable.read(file, Optional.empty(), Optional.empty()).points();
  }

  @Test
  void readsTheColumnsThatOptionsNameAndSaysWhichItHasUsed() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("ab.csv"),
            "n,c,Req #/s,run\n1000,1,100,1\n2000,2,190,1\n4000,4,340,1\n4000,4,345,2\n");

    assertThat(run("usl", file.toString(), "--load", "C", "--throughput", "Req #/s")).isZero();

    assertThat(out.toString())
        .startsWith("Columns: \"c\" is the load, and \"Req #/s\" is the throughput.");
    assertThat(run("usl", file.toString(), "--load", "c", "--throughput", "c")).isOne();
  }

  @Test
  void callsALimitAMaximum() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("m.yaml"),
            "inputs: {uptime: 99 %}\nresults: {ratio: uptime}\nlimits: {uptime: 99.9 %}");

    assertThat(run("forecast", file.toString())).as(err::toString).isZero();

    assertThat(out.toString()).contains("a maximum is reached").doesNotContain("limit");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '>',
      value = {
        "load;throughput|1;100|2;1.340 > :3: 2;1.340: '1.340' could have decimals or thousands",
        "load,throughput|#DIV/0!,100|2,190 > :2: #DIV/0!,100: '#DIV/0!' is not a number",
        "load;throughput|1;100|#N/A;190 > :3: #N/A;190: '#N/A' is not a number",
        "load,throughput,|1,100,5 > :2: 1,100,5: the row has more cells than the header",
        "n,c,rps|1000,1,100 > :1: no row is a header",
        "users,reqs|1,100 > :1: no row is a header",
        "clients,tps,Load (1 min)|1,9,1 > :1: clients,tps,Load (1 min): several columns could be",
        "threads,conns,req/s|1,1,100 > :1: threads,conns,req/s: several columns could be the load",
        "mix,users,tps|r,1,5|r,2,9|w,1,1|w,2,2 > :1: mix,users,tps: the column mix divides",
        "mix,users,tps|r,1,5|,2,9|w,1,1|,2,2 > :1: mix,users,tps: the column mix divides",
        "users,threads,rps|1,1,100 > :1: users,threads,rps: several columns could be the load",
        "load,throughput,note|1,100,\"a|2,190,b > :2: 1,100,a: a quotation mark is not closed"
      })
  void rejectsAnAmbiguousLoadTest(String saved, String message) throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), saved.replace('|', '\n'));

    assertThat(run("usl", file.toString())).isEqualTo(1);
    assertThat(err.toString()).startsWith(file + message);
  }

  @Test
  void printsWarnings() throws IOException {
    Path file = Files.writeString(folder.resolve("m.yaml"), "{inputs: {a: 1}, results: {b: 2}}");

    assertThat(run("run", file.toString())).isZero();
    assertThat(err.toString()).contains("m.yaml:1: no result uses a");
  }

  @Test
  void printsHelpAndVersion() {
    assertThat(run("--help")).isZero();
    assertThat(run("--version")).isZero();
    assertThat(out.toString()).contains("Exit codes:", "Ashlar capacity");
  }

  private int run(String... arguments) {
    CommandLine command = CapacityApp.commandLine(arguments);
    command.setOut(new PrintWriter(out, true));
    command.setErr(new PrintWriter(err, true));
    return command.execute(arguments);
  }
}
