package io.ashlar.capacity.planner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the language of models means, and what it rejects. */
class ModelLanguageTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        // numbers and units
        "1,000 users                                  | 1,000 users",
        "300M                                         | 300 M",
        "2 million users                              | 2,000,000 users",
        "3e9 users in M users                         | 3,000 M users",
        "1_000 * 2e3                                  | 2,000,000",
        "1 Gbps                                       | 1 Gbps",
        "1 Gbps / 1 MB in images/s                    | 125 images/s",
        "256 GiB in GB                                | 274.88 GB",
        "8 Gbit                                       | 8 Gbit",
        "90 min                                       | 90 min",
        "1 year + 0 s                                 | 1 year",
        "1.5 h/user/day                               | 1.5 h/user/day",
        "90 min + 0 s                                 | 90 min",
        "3 h + 0 s                                    | 3 h",
        "5 days + 0 s                                 | 5 days",
        "12 s + 0 s                                   | 12 s",
        "0.5 ns + 0 s                                 | 0.5 ns",
        "16 us + 0 s                                  | 16 us",
        "1 B * 1 s                                    | 1 B*s",
        "2 s ^ 2 / 1 s                                | 4 s",
        "1 / 4 s in rps                               | 0.25 rps",
        "1 replica * 3                                | 3 replicas",
        "100/s                                        | 100/s",
        "5 M/day in /s                                | 57.87/s",
        "60/min + 1 rps                               | 2 requests/s",
        "12/min(3, 4)                                 | 4",
        "10/load                                      | 2 s",
        // A quotient counts something only if a unit names it.
        "ceil(900 requests/s * 2 kB * 2 years / 20 GB) | 5,677",
        "ceil(900 requests/s / 100/s)                 | 9",
        "ceil(900 requests/s / 100/s/server)          | 9 servers",
        "2 people                                     | 2 people",
        "6 USD/month * 12 months                      | 72.00 USD",
        "731 USD/month / 731                          | 1.00 USD/month",
        "5 GB * 2 USD/GB                              | 10.00 USD",
        "4 vCPU * 3x                                  | 12 vCPUs",
        "3x                                           | 3x",
        "2 × 3                                        | 6",
        "3000 IOPS * 4 KB                             | 12 MB/s",
        "500 req/s + 1 rps                            | 501 requests/s",
        "2 hr in min                                  | 120 min",
        "800 Kbps in kB/s                             | 100 kB/s",
        "512Mi + 512Mi in GiB                         | 1 GiB",
        "5 \u00b5s + 5 \u03bcs                        | 10 us",
        "2亿 users / 4万 users                         | 5,000",
        "1.2 million requests per day in /h           | 50,000/h",
        "3 M calls * 0.20 USD per million calls       | 0.6000 USD",
        "3 M calls * 0.20 USD/million calls           | 0.6000 USD",
        "5000 requests * 2 USD per 1,000 requests     | 10.00 USD",
        "2 GB * 1 h in GB-seconds                     | 7,200 GB-seconds",
        "0.00001667 USD/GB-second                     | 0.00001667 USD/GB-second",
        "min(25,000 connections, 10,000) | 10,000 connections",
        "100 megabytes / 10 megabits per second       | 80 s",
        "1 KiB in bytes                               | 1,024 bytes",
        // operators
        "2 + 3 * 4                                    | 14",
        "(2 + 3) * 4                                  | 20",
        "2 - 3 - 4                                    | -5",
        "24 / 4 / 2                                   | 3",
        "2 ^ 3 * -1                                   | -8",
        "-2 ^ 2                                       | -4",
        "2 ^ -1                                       | 0.5",
        "--2                                          | 2",
        // functions
        "ceil(2e9) + floor(2e9) - 4e9                 | 0",
        "ceil(1.5 GiB) in GiB                         | 2 GiB",
        "floor(150 min) in h                          | 2 h",
        "round(1 / 3) in %                            | 33 %",
        "significant(1234 MiB, 2) in MiB              | 1,200 MiB",
        "ceil(130 min, 1 h) * 2 USD/h                 | 6.00 USD",
        "round(5.6 USD)                               | 6.00 USD",
        "with_spare_zone(7 servers, 3)                | 12 servers",
        "accumulated(load, 1 min)                     | 300 requests",
        "waiting_probability(900 rps, 10 ms, 11)      | 43.047 %",
        "queue_wait(900 rps, 10 ms, 11)               | 2.1524 ms",
        "queue_response(900 rps, 10 ms, 11, 99 %)     | 49.611 ms",
        "queue_servers(900 rps, 10 ms, 50 ms, 99 %)   | 11 servers",
        "series(99 %, 99 %)                           | 98.01 %",
        "parallel(2, 99.9 %, 100 %)                   | 99.9999 %",
        "parallel(9, 99.9 %, 100 %)                   | 99.9999999999 %",
        "at_least(2, 3, 99 %, 100 %)                  | 99.9702 %",
        "downtime(99.9 %, 30 days)                    | 43.2 min",
        "lru_hit_ratio(1000, 0, 250)                  | 25 %",
        "ttl_hit_ratio(10, 0, 10/s, 3 s)              | 75 %",
        "top_share(2, 1, 1)                           | 66.667 %",
        "ceil(700.0000000001)                         | 700",
        "floor(2.9999999999)                          | 3",
        "round(2.5)                                   | 3",
        "significant(231481.48, 3)                    | 231,000",
        "min(3 GB, 2 GB)                              | 2 GB",
        "max(1, 5, 3)                                 | 5",
        "average_rate(1 M, 20)                        | 231.48 requests/s",
        "peak_rate(1 M, 20, 3)                        | 694.44 requests/s",
        "transactions(900 qps, 3)                     | 300 transactions/s",
        "in_flight(1000 rps, 100 ms)                  | 100",
        "throughput(100, 100 ms)                      | 1,000 requests/s",
        "response_time(100, 1000 rps)                 | 100 ms",
        "bandwidth(125 images/s, 1 MB) in bps         | 1 Gbps",
        "storage(200 GB/day, 5 years, 3)              | 1.095 PB",
        "storage(200 GB/day, 3 years, 1, 50 %)        | 346.75 TB",
        "servers(7000 rps, 1000 rps, 70 %)            | 10 servers",
        "servers(70 TB, 10 TB)                        | 7 servers",
        "database_replicas(694444 rps, 80 %, 5000 rps) | 28 replicas",
        "database_primaries(13889 rps, 1500 rps)      | 10 primaries",
        "cache_size(365 TB, 20 %)                     | 73 TB",
        "cache_nodes(365 TB, 20 %, 256 GB)            | 286 nodes",
        "percentile_nearest_rank(50 %, 3 ms, 1 ms, 2 ms) | 2 ms",
        "percentile_r6(90 %, 10, 20, 30, 40)          | 40",
        "percentile_r7(90 %, 10, 20, 30, 40)          | 37"
      })
  void evaluatesFormulas(String formula, String text) {
    assertThat(result(formula)).hasToString(text);
  }

  /** Each message names file, line and value. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1 GB + 1 s            | cannot add a time (s) to a size (B)",
        "1 GB/s - 3            | cannot subtract a plain number from a bandwidth (B/s)",
        "1 USD + 1 EUR         | cannot add an amount of money (EUR) to an amount of money (USD)",
        "1 GB in s             | the value is a size (B), which cannot be shown in s",
        "1 GB * 1 GB + 1       | cannot add a plain number to a quantity (B^2)",
        "5 / (3 - 3)           | division by zero",
        "servers(5 rps, 0 rps) | division by zero: limit is 0",
        "servers(5 rps, 1 GB)  | servers: limit must be a rate (1/s), not a size (B)",
        "servers(5 rps, 1 rps, 100 %) | target_utilization is 100.0 %",
        "servers(5 rps)        | servers(load, limit, [target_utilization]) is called with 1 argument",
        "servers(1 rps - 5 rps, 1 rps) | servers: load is -4.0, must be finite and at least 0",
        "database_replicas(5 rps, 120 %, 1 rps) | hit_ratio is 120.0 %, must be at most 100 %",
        "storage(5 GB, 1 day, 1)        | written must be a bandwidth (B/s), not a size (B)",
        "peak_rate(1, 1, 0.1)  | peak_factor is 0.1, must be at least 1",
        "significant(5, 0)     | digits is 0.0, must be 1 to 15",
        "percentile_r7(50 %, 1 s, 1 B) | needs values of one kind",
        "serves(1, 2)          | unknown function 'serves'; did you mean servers?",
        "lode * 2              | there is no entry 'lode'; did you mean load?",
        "max(100,200)          | could be one argument or several: write 100_200 or 100, 200",
        "min(1, 0,05)          | write decimals with a point",
        "0,023 USD             | write decimals with a point",
        "1B users              | B is a byte: write billion",
        "500m                  | write min for minutes",
        "5 k M users           | unexpected 'M'",
        "5 USD per 0 calls     | division by zero",
        "5 rps / s             | without blanks around its slashes",
        "1 GB to 2 GB          | only the whole value of an input can be a range",
        "ceil(1.5 GiB) * 2     | name the unit to round in, as in ceil(x, 1 GiB)",
        "significant(100 min, 1) | name the unit to round in",
        "accumulated(5 rps)    | rate must be the name of an entry",
        "with_spare_zone(5, 1) | zones=1, must be at least 2",
        "queue_wait(900 rps, 10 ms, 9) | the queue of 9 grows without bound",
        "queue_response(900 rps, 10 ms, 8, 99 %) | grows without bound",
        "queue_wait(1 rps, 1 ms, 1.5)  | must be a whole number",
        "queue_servers(9 rps, 10 ms, 20 ms, 99 %) | the service alone takes 46.052 ms",
        "queue_servers(0 rps, 1 ms, 20 ms, 99 %)  | must be above 0",
        "lru_hit_ratio(10, 1, 5, 1 rps) | a rate needs a ttl",
        "100 servers + 20 %    | write * (1 + 20 %)",
        "2^3^2                 | write a^(b^c) or (a^b)^c",
        "5 GBB                 | unknown unit 'GBB'; did you mean GB",
        "5 Gb                  | unknown unit 'Gb': write GB for bytes or Gbit for bits",
        "5 tweets              | add `counts: [tweets]` at the top",
        "2 ^ 1 s               | an exponent is a plain number, not a time (s)",
        "1 s ^ 0.5             | a time (s) can only be raised to an integer, not to 0.5",
        "10 ^ 400              | the value is Infinity, must be finite",
        "(1 + 2                | ')' expected at the end of",
        "servers(1, 2 3        | ')' expected before '3'",
        "1 + * 2               | unexpected '* 2'",
        "1 +                   | ends where a value is expected",
        "1 2                   | unexpected '2'",
        "$5                    | unexpected '$5'; write money as 5 USD or 5 EUR",
        "5€                    | write money as 5 USD",
        "5 rps/load            | write ' / load' to divide by the entry"
      })
  void rejectsInvalidFormulas(String formula, String problem) {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> result(formula))
        .withMessageMatching("test.yaml:6:\\d+: .*")
        .withMessageContaining(problem);
  }

  @Test
  void showsThePathOfACycle() {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse("results:\n  a: b + 1\n  b: c * 2\n  c: a\n  d: a"))
        .withMessage("test.yaml:2:6: the formulas form a cycle: a -> b -> c -> a");
  }

  /** Fails if aliases of collections are allowed: this is 10^9 values. */
  @Test
  void rejectsAnAliasBomb() {
    StringBuilder bomb = new StringBuilder("a0: &a0 [x, x]\n");
    for (int i = 1; i < 30; i++) {
      bomb.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
    }

    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse(bomb.toString()))
        .withMessage("test.yaml:2:10: aliases of lists and maps are not supported");
  }

  @Test
  void rejectsDeepAndEndlessFormulas() {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> result("(".repeat(50_000) + "1"))
        .withMessageContaining("nested parentheses");
    StringBuilder many = new StringBuilder("results:\n");
    for (int i = 0; i < 2_001; i++) {
      many.append("  r").append(i).append(": 1\n");
    }
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse(many.toString()))
        .withMessageContaining("more than 2000 entries");
  }

  @Test
  void requiresAnExplicitMonthLength() {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse("results:\n  cost: 5 USD/month"))
        .withMessageContaining("test.yaml:2")
        .withMessageContaining("a month has no fixed length")
        .withMessageContaining("730 h");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse("month: 30 h\nresults:\n  cost: 5 USD/month"))
        .withMessage("test.yaml:1:8: month is '30 h', must be 28 to 31 days, such as 730 h");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse("month: 30 dais\nresults:\n  cost: 5 USD/month"))
        .withMessageContaining("did you mean days?");
    for (String month : new String[] {"30 days", "730 h", "31 days"}) {
      assertThat(parse("month: " + month + "\nresults:\n  year: 12 months in h").value("year"))
          .extracting(ModelValue::number)
          .isEqualTo(month.equals("730 h") ? 8_760.0 : month.equals("30 days") ? 8_640.0 : 8_928.0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-5 users", "-3 GB"})
  void rejectsNegativeInputs(String value) {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse("inputs:\n  size: " + value + "\nresults:\n  r: size"))
        .withMessage("test.yaml:2:9: size = " + value + ": an input must not be negative");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "inputs: {a: 1}                       | the model has no `results`",
        "results: {}                          | the model has no `results`",
        "result: {a: 1}                       | unknown section 'result'; did you mean results?",
        "results: {a: {formula: 1, nota: x}}  | unknown attribute 'nota'; did you mean note?",
        "results: {a: {note: x}}              | a has no `formula`",
        "results: {a: }                       | a has no value",
        "results: {a: {formula: 1,000 B}}     | within braces a comma ends the value",
        "results: {a-b: 1}                    | 'a-b' is not a name",
        "results: {in: 1}                     | 'in' is not a name",
        "results: [1]                         | a map (name: value) is expected here",
        "results: 5                           | a map (name: value) is expected here, not '5'",
        "results: {a: [1]}                    | a single value is expected here, not a list",
        "results: {a: 1, a: 2}                | 'a' is already defined in line 1",
        "results: {x: {a: 1}, y: {a: 2}}      | 'a' is already defined in line 1",
        "results: {a: {formula: 1, context: 1}} | '1' must be true or false",
        "results: {a: {formula: 1, allow: x}} | unknown rule 'x'",
        "inputs: {b: 1, a: b}                 | there is no",
        "{summary: [b], results: {a: 1}}      | unknown entry 'b'",
        "{model: {a: 1},  results: {a: 1}}    | a single value is expected here, not a map",
        "{counts: {a: 1}, results: {a: 1}}    | a list is expected here",
        "{architecture: {x: {calls: y}}, results: {a: 1}} | unknown box 'y'",
        "results: {a: 1                       | test.yaml"
      })
  void rejectsFilesThatAreNotModels(String yaml, String problem) {
    String text = yaml.contains("b: 1, a: b") ? yaml + "\nresults: {c: a}" : yaml;
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse(text))
        .withMessageMatching("test.yaml:1:\\d+: .*")
        .withMessageContaining(problem.equals("there is no") ? "write formulas under" : problem);
  }

  @Test
  void acceptsAModelOfCostsAlone() {
    assertThat(parse("month: 730 h\ncosts: {server: 100 USD/month}").value("monthly_cost"))
        .hasToString("100.00 USD/month");
  }

  @Test
  void namesTheLineOfATextInAnotherEncoding(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("latin.yaml");
    Files.writeString(file, "results:\n  a: {formula: 1, note: für alle}", ISO_8859_1);

    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> CapacityModel.load(file))
        .withMessage(file + ":2: the text is not in UTF-8; save the file in this encoding");
  }

  @Test
  void rejectsTwoDocumentsInOneFile() {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse("results: {a: 1}\n---\nresults: {a: 2}"))
        .withMessage(
            "test.yaml:2:1: expected a single document in the stream, but found another document");
  }

  @Test
  void rejectsAnEmptyFile() {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse(""))
        .withMessage("test.yaml:1:1: the file is empty");
  }

  @Test
  void changesInputs() {
    CapacityModel model =
        parse("inputs:\n  size: 5 GB\n  time: {value: 2}\nresults:\n  double: size * time");

    assertThat(model.with("size", "7").value("double")).hasToString("14 GB");
    assertThat(model.with("size", "7 TB").value("double")).hasToString("14 TB");
    assertThat(model.with("time", "2 * 3").value("double")).hasToString("30 GB");
  }

  @Test
  void rejectsInvalidOverrides() {
    CapacityModel model = parse("inputs:\n  size: 5 GB\nresults:\n  double: size * 2");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> model.with("siz", "7"))
        .withMessage("test.yaml has no entry 'siz'; did you mean size?");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> model.with("double", "7"))
        .withMessage("'double' is a result, computed as size * 2; only inputs can be set");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> model.with("size", "7 s"))
        .withMessage("size=7 s: must be a size (B), as 5 GB is, not a time (s)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> model.with("size", "double"))
        .withMessageContaining("an input cannot refer to others");
  }

  @Test
  void bandwidthInheritsTheDisplayUnitOfItsOperands() {
    CapacityModel model =
        parse("inputs: {film: 6 Mbps, log: 3 GB/day}\nresults: {a: film * 1000, b: log * 1000}");

    assertThat(model.value("a")).hasToString("6 Gbps");
    assertThat(model.value("b")).hasToString("3 TB/day");
  }

  @Test
  void explainsAResultDownToItsInputs() {
    CapacityModel model =
        parse(
            """
            inputs:
              users: {value: 2 M users, note: on a day, source: analytics}
              requests: 20 requests/user/day
            results:
              load: (users * requests) in requests/s
              both: (load + load) / 2 - (load - load)
            """);

    assertThat(model.explain("both"))
        .isEqualTo(
            """
            both = 462.96 requests/s  (test.yaml:6)
              = (load + load) / 2 - (load - load)
              = (462.96 requests/s + 462.96 requests/s) / 2 - (462.96 requests/s - 462.96 requests/s)
                load = 462.96 requests/s  (test.yaml:5)
                  = users * requests
                  = 2,000,000 users * 20 requests/user/day
                    users = 2,000,000 users  (test.yaml:2, input)
                      on a day
                      source: analytics
                    requests = 20 requests/user/day  (test.yaml:3, input)
            """);
  }

  @Test
  void readsFilesAndFindsShippedModelsByName(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("mine.yaml"), "results: {a: 1}");

    assertThat(CapacityModel.load(file).value("a").number()).isEqualTo(1);
    assertThat(CapacityModel.load(file).title()).isEqualTo(file.toString());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CapacityModel.named("../model/microblog"))
        .withMessageContaining("the shipped models are microblog");
  }

  @Test
  void listsAllValuesInTheOrderOfTheFile() {
    assertThat(parse("results: {b: a * 2, a: 1}").values())
        .extracting(ModelValue::name)
        .containsExactly("b", "a");
  }

  private static ModelValue result(String formula) {
    String quoted = "\"" + formula + "\"";
    return parse("month: 730 h\nmodel: Test\ninputs:\n  load: 5 rps\nresults:\n  result: " + quoted)
        .value("result");
  }

  private static CapacityModel parse(String text) {
    return CapacityModel.parse("test.yaml", text);
  }
}
