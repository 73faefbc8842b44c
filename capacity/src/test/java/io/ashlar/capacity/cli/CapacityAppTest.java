package io.ashlar.capacity.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.model.CapacityModel;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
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

  /** Red when the width of a column may be 0, which no format accepts. */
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
        .hasSize(13)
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
                "--md",
                name + ".md",
                "--json",
                name + ".json",
                "--svg",
                name))
        .isZero();
    assertThat(folder.resolve("m.xlsx")).isNotEmptyFile();
    assertThat(folder.resolve("m.html")).content().contains("<svg");
    assertThat(folder.resolve("m.md")).content().startsWith("# Micro-blog");
    assertThat(folder.resolve("m.json")).content().contains("\"schemaVersion\": 1");
    assertThat(folder.resolve("m"))
        .isDirectoryContaining("glob:**/architecture.svg")
        .isDirectoryContaining("glob:**/costs-of-the-first-month.svg");
  }

  /** Red when the JDK's exception is printed: it names the file alone, as if it were missing. */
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
    assertThat(run("run", "e-commerce", "--md", folder.resolve("new/plan.md").toString())).isZero();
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
            file + ": loads=2, at least 3 different ones are needed (the load is \"load\")");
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
  void comparesScalingUpWithScalingOut() {
    assertThat(
            run(
                "scale",
                "--load",
                "9000/s",
                "--large",
                "12000/s@2.10USD/h",
                "--small",
                "1500/s@0.25 USD/h",
                "--contention",
                "3"))
        .isZero();
    assertThat(out.toString())
        .contains("9 small", "USD 1,533.00", "USD 1,642.50", "up to a load of 8,898.3/s");
    assertThat(run("scale", "--load", "9/s", "--large", "9/s", "--small", "9/s@1USD/h"))
        .isEqualTo(2);
    assertThat(run("scale", "--load", "9/s", "--large", "9/s@1 GB", "--small", "9/s@1USD/h"))
        .isEqualTo(2);
    assertThat(err.toString())
        .contains("--large=9/s must be a limit and a price")
        .contains("must be money for a time");
  }

  @Test
  void failedComparisonPrintsNoPartialOutput() {
    assertThat(run("scale", "--load", "9/s", "--large", "9/s@2USD/h", "--small", "9/s@1EUR/h"))
        .isEqualTo(1);
    assertThat(out.toString()).isEmpty();
    assertThat(err.toString()).contains("must have one currency");
  }

  /** A rounding error once made six small machines cost more than one at six times the price. */
  @Test
  void breakEvenIncludesMachinesThatCostExactlyTheSame() {
    run("scale", "--load=9/s", "--large=90/s@0.576USD/h", "--small=10/s@0.096USD/h", "--spares=0");

    assertThat(out.toString()).contains("up to a load of 60/s");
  }

  /** A rounding error once made the verdict "too little". */
  @Test
  void partsThatExactlyReachTheObjectiveAreEnough() {
    run("slo", "98.01", "--parts", "99,99");

    assertThat(out.toString()).contains("together: enough.");
  }

  @Test
  void printsErrorBudgets() {
    assertThat(run("slo", "99.9", "--parts", "99.95,99.9")).isZero();
    assertThat(out.toString()).contains("43.2 min", "99.85 % together: too little.");
    assertThat(run("slo", "99.9%")).isZero();
    assertThat(run("slo", "101")).isEqualTo(1);
    assertThat(run("slo", "many")).isEqualTo(2);
    assertThat(err.toString())
        .contains("percent=101.0, must be between 0 and 100", "'many' is not a percentage");
  }

  @Test
  void pointsToTheLinter() {
    run("run", "microblog-classic");

    assertThat(err.toString()).contains("12 likely mistakes, see: lint microblog-classic");
    run("run", "e-commerce", "--set", "peak_factor=0.5");
    assertThat(err.toString())
        .contains("1 likely mistake, see: lint e-commerce --set \"peak_factor=0.5\"");
  }

  @Test
  void exitsWithOneIfTheLinterFindsSomething() {
    assertThat(run("lint", "microblog")).isZero();
    assertThat(out.toString()).contains("no mistakes found by 16 rules");
    assertThat(run("lint", "microblog-classic")).isEqualTo(1);
    assertThat(out.toString()).contains("microblog-classic.yaml:").contains("12 found");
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
    assertThat(CapacityModel.load(file).lint()).isEmpty();
    assertThat(run("run", file.toString())).isZero();
    assertThat(run("init", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("exists already");
    assertThat(run("init", folder.resolve("b.yaml").toString(), "--from", "microblog")).isZero();
  }

  @Test
  void writesAPriceBookToFillIn() {
    String file = folder.resolve("p.yaml").toString();

    assertThat(run("init", file, "--from", "example-prices")).isZero();
    assertThat(out.toString()).contains("name it in a model, as `prices: p.yaml`");
    assertThat(run("run", file)).isEqualTo(1);
    assertThat(err.toString()).contains("this is a price book, not a model");
  }

  @Test
  void listsModelsAndLatencyNumbers() {
    assertThat(run("models")).isZero();
    assertThat(out.toString()).contains("microblog-classic", "e-commerce");
    assertThat(run("numbers")).isZero();
    assertThat(out.toString()).contains("0.5 ns", "100 ns", "16 us", "500 us");
  }

  @Test
  void findsServersForALatencyObjective() {
    assertThat(run("queue", "--rate", "900/s", "--time", "10 ms", "--servers", "10")).isZero();
    assertThat(out.toString()).contains("16.687 ms");
    assertThat(run("queue", "--rate", "900 rps", "--time", "10ms", "--within", "50ms")).isZero();
    assertThat(out.toString()).contains("servers                        11");
    assertThat(run("queue", "--rate", "900/s", "--time", "10ms", "--within", "5 ms")).isEqualTo(1);
    assertThat(err.toString())
        .contains("limit=5 ms is too short")
        .contains("serving 99 % of the requests takes up to 46.052 ms without any wait");
  }

  /** Red when a plain number is taken for seconds. */
  @Test
  void requiresUnitsForTimesAndRates() {
    assertThat(run("queue", "--rate", "900/s", "--time", "10", "--servers", "10")).isEqualTo(2);
    assertThat(run("queue", "--rate", "900", "--time", "10 ms", "--servers", "10")).isEqualTo(2);
    assertThat(run("queue", "--rate", "9/s", "--time", "1 s", "--within", "9 s", "--share", "100"))
        .isEqualTo(2);
    assertThat(err.toString())
        .contains("--time=10 has no unit; write it as 10 ms")
        .contains("--rate=900 has no unit; write it as 900/s")
        .contains("--share=100.0 must be above 0 and below 100");
  }

  @Test
  void exitsWithTwoOnWrongUsage() {
    assertThat(run()).isEqualTo(2);
    assertThat(run("fly")).isEqualTo(2);
    assertThat(run("queue", "--rate", "900/s", "--time", "10 ms")).isEqualTo(2);
    assertThat(run("queue", "--rate", "9 GB", "--time", "10 ms", "--servers", "1")).isEqualTo(2);
    assertThat(err.toString()).contains("--rate=9 GB must be a rate");
    assertThat(run("queue", "--rate", "9 x", "--time", "10 ms", "--servers", "1")).isEqualTo(2);
    assertThat(run("queue", "--rate", "-9/s", "--time", "1 s", "--servers", "1")).isEqualTo(2);
    assertThat(err.toString()).contains("--rate=-9/s: expected a number that is not negative");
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
            "processors,throughput\n1,64.9\n18,995.9\n36,1652.4\n72,1853.2\n108,1828.9\n"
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
    assertThat(run("slo", "0.999")).isEqualTo(2);
    assertThat(run("run", "microblog", "--set", "hit_ratio=0.95")).isEqualTo(1);

    assertThat(err.toString())
        .contains("write 99.9% or 0.999%", "write it with its unit, as in 95 %");
  }

  @Test
  void printsTheChosenColumnsTheQualityAndAPrediction() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("a.csv"), "name,vus,rps\na,1,10\na,2,19\na,4,33\nb,1,5\nb,2,9\n");

    assertThat(run("usl", file.toString(), "--where", "name=a", "--predict", "1k")).isZero();
    assertThat(run("usl", file.toString(), "--predict", "0")).isEqualTo(2);
    assertThat(out.toString())
        .contains(
            "the load is \"vus\", the throughput is \"rps\"",
            "R squared",
            "throughput at load 1,000")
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

    assertThat(run("run", file.toString(), "--md", file.toString())).isEqualTo(1);
    assertThat(run("usl", file.toString(), "--svg", file.toString())).isEqualTo(1);
    assertThat(file).hasContent("results: {a: 1}");
    assertThat(err.toString().lines())
        .hasSize(2)
        .allMatch(line -> line.endsWith("it is the input"));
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
