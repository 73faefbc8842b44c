package io.ashlar.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.capacity.model.CapacityModel;
import io.ashlar.capacity.scalability.LoadPoint;
import io.ashlar.capacity.scalability.LoadTestFile;
import io.ashlar.capacity.scalability.Selection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.YearMonth;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Inputs that once gave a wrong number without an error. */
class SilentMistakesTest {
  @TempDir Path folder;

  private CapacityModel model(String... lines) throws IOException {
    Files.writeString(
        folder.resolve("prices.yaml"),
"""
month: 720 h
prices:
  traffic: {on_demand: 1 USD/GB, free: 100 GB, date: 2026-12-01, region: r, source: s}
  license: {on_demand: 120000 USD/year, date: 2026-12-01, region: r, source: s}
""");
    return CapacityModel.load(
        Files.writeString(
            folder.resolve("model.yaml"), "prices: prices.yaml\n" + String.join("\n", lines)));
  }

  @Test
  void entryCannotReplaceTheSumOfAllCosts() {
    assertThatThrownBy(() ->
            model("inputs: {monthly_cost: 100 USD/month}", "costs: {fleet: 50 * monthly_cost}"))
        .hasMessageContaining("rename this entry");
  }

  @Test
  void constantCostsReachABudgetMonthByMonth() throws IOException {
    CapacityModel model =
        model(
            "start: 2027-01",
            "costs: {rent: 1000 USD/month}",
            "limits: {cost_of_ownership: 29500 USD}",
            "charts: {Costs: [rent, monthly_cost]}");

    assertThat(model.limits().get(0).date(Percent.of(50))).contains(YearMonth.of(2029, 6));
  }

  @Test
  void rangeWithADashIsNotASubtraction() {
    assertThatThrownBy(() -> model("inputs: {share: 10 - 20 %}", "results: {hot: 100 GB * share}"))
        .hasMessageContaining("10 to 20 %");
  }

  @Test
  void freeAllowanceCannotBeUsedTwice() {
    assertThatThrownBy(() ->
            model(
                "results: {video: 'bill(traffic, 100 GB/month)'}",
                "costs: {media: video, pages: 'bill(traffic, 100 GB/month)'}"))
        .hasMessageContaining("already billed in pages");
  }

  @Test
  void threeYearsCostThreeYearlyPrices() throws IOException {
    assertThat(model("costs: {software: 'bill(license, 1)'}").value("cost_of_ownership").text())
        .isEqualTo("360,000 USD");
  }

  @Test
  void displayUnitCannotChangeAGrowth() {
    assertThatThrownBy(() ->
            model(
                "inputs: {visitors: {value: 100, growth: 100 %/year in %/month}}",
                "results: {twice: 2 * visitors}"))
        .hasMessageContaining("remove the `in`");
  }

  @Test
  void pageHitsAreNotTheHitRatioOfACache() throws IOException {
    CapacityModel model =
        model(
            "inputs: {visitors: 1 M users, hits_per_user: 50 requests/user/day, cache_memory: 64 GB, reads_per_replica: 500/s}",
            "results: {peak_reads: visitors * hits_per_user * 3, cache_total: cache_memory * 2, db_replicas: ceil(peak_reads / reads_per_replica)}");

    assertThat(model.lint()).anyMatch(finding -> finding.rule() == LintRule.CACHE_IGNORED);
  }

  @Test
  void stallOfTheServerIsNotAPauseBetweenRuns() throws IOException {
    StringBuilder log = new StringBuilder("timeStamp,elapsed,label,allThreads\n");
    IntStream.range(0, 60)
        .filter(second -> second < 35 || second >= 50)
        .forEach(second ->
            log.append(
                "%s,%s,home,1\n"
                    .formatted(1_700_000_000_000L + 1_000 * second, second == 34 ? 16_000 : 50)));

    assertThat(
            LoadTestFile.read(
                    List.of(Files.writeString(folder.resolve("log.csv"), log)), Selection.ALL)
                .points()
                .get(0)
                .throughput())
        .isBetween(0.4, 0.6);
  }

  @Test
  void growthDoesNotShrinkTheStorageOfTheFirstYear() throws IOException {
    assertThat(
            model("results: {kept: 'storage(1 TB/day, 30 days, 3, 100 %)'}").value("kept").text())
        .isEqualTo("90 TB");
  }

  @Test
  void totalAccumulatesEvenIfOnlyOtherEntriesGrow() throws IOException {
    assertThat(
            model("inputs: {users: {value: 1, growth: 5 %/year}}", "costs: {rent: 1000 USD/month}")
                .forecast("cost_of_ownership")
                .get(0))
        .asString()
        .startsWith("1,000");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          inputs: {a: 100 GB +- 20 GB}                             | not a tolerance
          inputs: {cost_of_ownership: 1 USD}                       | rename this entry
          inputs: {a: {value: 1, growth: 2 * 5 %/year in %/month}} | remove the `in`
          limits: {share: 80}                                      | write its limit with %
          """)
  void ambiguousNotationIsRejected(String line, String advice) {
    assertThatThrownBy(() -> model(line, "results: {share: 1 / 2 in %}"))
        .hasMessageContaining(advice);
  }

  @Test
  void bareNumberCannotReplaceAnInputWithTwoUnits() throws IOException {
    CapacityModel model = model("inputs: {data: 1 TB in B}", "results: {copies: data * 3}");
    assertThatThrownBy(() -> model.with("data", "2")).hasMessageContaining("in TB or in B");
  }

  @Test
  void shortPausesAndStoppedWorkersAreNotLoad() throws IOException {
    StringBuilder log = new StringBuilder("timeStamp,elapsed,label,threadName,allThreads\n");
    for (int run = 0; run < 3; run++) {
      for (int second = 0; second < 30; second++) {
        for (int worker = run; worker < 3; worker++) {
          int elapsed = run == 2 && second == 29 ? 25_000 : 900;
          log.append(
              "%s,%s,home,10.0.0.%s-group 1-1,1\n"
                  .formatted(1_700_000_000_000L + run * 38_000 + second * 1_000, elapsed, worker));
        }
      }
    }
    var file =
        LoadTestFile.read(
            List.of(Files.writeString(folder.resolve("runs.csv"), log)), Selection.ALL);
    assertThat(file.points()).hasSize(3).allMatch(point -> point.throughput() == point.load());
    assertThat(file.notes()).anyMatch(note -> note.contains("may indicate a stall"));
  }

  @Test
  void roundingErrorOfADifferenceIsNotAMachine() throws IOException {
    CapacityModel model =
        model(
            "inputs: {needed: 100 servers, present: 110 servers}",
            "results: {missing: ceil(needed * 1.1 - present)}");

    assertThat(model.value("missing").toString()).startsWith("0 ");
  }

  @Test
  void growthHasOnePeriodAndDoesNotGrow() {
    assertThatThrownBy(() ->
            model(
                "inputs: {users: {value: 100, growth: 5 %/month to 100 %/year}}",
                "results: {all: users}"))
        .hasMessageContaining("the same period");
    assertThatThrownBy(() ->
            model(
                "inputs: {users: {value: 100, growth: {value: 1 %/year, growth: 9 %/year}}}",
                "results: {all: users}"))
        .hasMessageContaining("cannot grow itself");
  }

  @ParameterizedTest
  @CsvSource({
    "'0.01 USD/min, free: 2000', needs a unit",
    "'0.005 USD/IOPS/month, free: 3000', needs a unit",
    "120 USD per user-year, period of its own"
  })
  void ambiguousPriceIsRejected(String price, String message) throws IOException {
    Files.writeString(
        folder.resolve("prices.yaml"),
        "month: 744 h\nprices: {item: {on_demand: "
            + price
            + ", date: 2026-12-01, region: r, source: s}}");
    Path model =
        Files.writeString(folder.resolve("model.yaml"), "prices: prices.yaml\nresults: {one: 1}");

    assertThatThrownBy(() -> CapacityModel.load(model)).hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$ taskset -c 3 hey -c 8 http://a",
        "$ hey -z 10s \\\n -c 8 http://a",
        "$ hey --c 8 http://a"
      })
  void loadOfHeyComesFromItsOwnArguments(String command) throws IOException {
    Path report =
        Files.writeString(
            folder.resolve("hey.txt"),
            command + "\nSummary:\n Slowest: 0.1 secs\n Average: 0.01 secs\n Requests/sec: 800\n");

    assertThat(LoadTestFile.read(report)).containsExactly(new LoadPoint(8, 800));
  }

  @ParameterizedTest
  @CsvSource({"2, 0", "1, 20"})
  void loadOfJmeterDependsNeitherOnTheOrderOfRowsNorOnSlowRequests(int workers, int slowestSeconds)
      throws IOException {
    StringBuilder log = new StringBuilder("timeStamp,elapsed,label,threadName,allThreads\n");
    IntUnaryOperator threadsAt = second -> 5 * Math.min(3, second / 30 + 1);
    for (int worker = 1; worker <= workers; worker++) {
      for (int second = 0; second < 90; second++) {
        for (int thread = 0; thread < threadsAt.applyAsInt(second); thread++) {
          int elapsed = thread == 0 ? slowestSeconds : 0;
          log.append(
              "%s,%s,page,10.0.0.%s-group,%s\n"
                  .formatted(
                      (1_700_000_000L + second) * 1_000,
                      elapsed * 1_000,
                      worker,
                      threadsAt.applyAsInt(second + elapsed)));
        }
      }
    }

    assertThat(LoadTestFile.read(Files.writeString(folder.resolve("log.jtl"), log)))
        .hasSize(3)
        .allSatisfy(point -> assertThat(point.throughput()).isEqualTo(point.load()));
  }

  /** Days were once converted with a twelfth of a year, but billed with the model's month. */
  @Test
  void periodInDaysUsesTheMonthOfTheModel() throws IOException {
    CapacityModel model =
        model(
            "ownership: 90 days",
            "inputs: {visitors: {value: 1, growth: 1 %/day}}",
            "costs: {rent: 100 USD/day}");

    assertThat(model.value("cost_of_ownership")).hasToString("9,000.00 USD");
    assertThat(model.forecast("visitors").get(2).median()).isBetween(1.8166, 1.8168); // 1.01^60
  }

  /** With months of 720 hours, three salaries of 120,000 USD once added up to 355,068 USD. */
  @Test
  void yearlyCostMustAddUpToTwelveBills() throws IOException {
    assertThatThrownBy(() -> model("costs: {salary: 120000 USD/year}"))
        .hasMessageContaining("per 12 months");
    assertThat(model("costs: {salary: 120000 USD per 12 months}").value("cost_of_ownership"))
        .hasToString("360,000 USD");
  }

  /** The word once bypassed the checks of the sign. */
  @Test
  void wordPercentIsCheckedLikeItsSign() throws IOException {
    String growing = "inputs: {a: {value: 1, growth: %s}}\nresults: {b: a}";
    CapacityModel model = model(growing.formatted("20 percent/year"));

    assertThatThrownBy(() -> model.with("a_growth", "0.3")).hasMessageContaining("a fraction");
    assertThatThrownBy(() -> model(growing.formatted("5 percent/month to 100 percent/year")))
        .hasMessageContaining("the same period");
  }

  /** Removing the prefix once left the unknown unit Bps. */
  @Test
  void resultInheritsMegabytesPerSecond() throws IOException {
    assertThat(model("inputs: {disk: 200 MBps}", "results: {all: disk * 3}").value("all"))
        .hasToString("600 MBps");
  }

  /** With four threads, wrk reports seven connections but opens four. */
  @Test
  void loadOfWrkIsTheConnectionsThatItOpens() throws IOException {
    assertThat(read("Running 1s test @ x\n 4 threads and 7 connections\nRequests/sec: 190\n"))
        .containsExactly(new LoadPoint(4, 190));
  }

  /** Each of these was once fitted as one series. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "kB,vus,rps~1,1,9~1,2,17~1,4,30~1,8,50~64,1,1~64,2,2~64,4,3 | several systems, with kB",
        "hey http://a~Slowest:~Requests/sec: 9~hey http://b~Requests/sec: 1 | several systems, with url",
        "users\trps~1\t950~2\t1.064 | a decimal mark or a thousands separator"
      })
  void loadTestWithTwoReadingsIsRejected(String text, String problem) {
    assertThatThrownBy(() -> read(text.replace('~', '\n'))).hasMessageContaining(problem);
  }

  /** Threads write their rows one by one, so those of another thread can come between them. */
  @Test
  void interleavedSubResultsAreNotRequests() throws IOException {
    String log =
        jmeterLog(
            1,
            "home,Users 1-1,2",
            "home,Users 1-2,2",
            "home-0,Users 1-1,2",
            "home-0,Users 1-2,2",
            "home-1,Users 1-1,2");

    assertThat(read(log)).containsExactly(new LoadPoint(2, 2));
  }

  /** Sub-results are numbered from zero. */
  @Test
  void numberedSamplerIsNotASubResult() throws IOException {
    assertThat(read(jmeterLog(1, "page,Users 1-1,1", "page-2,Users 1-1,1")))
        .containsExactly(new LoadPoint(1, 2));
  }

  /** The load was once that of one worker. */
  @Test
  void workersWithoutAPortAreRejected() throws IOException {
    assertThatThrownBy(() -> read(jmeterLog(1, "a,west-Users 1-1,1", "a,east-Users 1-1,1")))
        .hasMessageContaining("name each worker with its port");
    assertThat(read(jmeterLog(1, "a,web-users 1-1,2", "a,api-users 2-1,2")))
        .containsExactly(new LoadPoint(2, 2));
  }

  /** One request every 15 seconds was once read as one per second. */
  @Test
  void thinkTimeIsNotAPauseBetweenRuns() throws IOException {
    assertThat(read(jmeterLog(15, "home,Users 1-1,1")).get(0).throughput()).isBetween(0.06, 0.07);
  }

  /** Workers report every three seconds, so 100 requests per second were read as 75 or 150. */
  @Test
  void totalOfDistributedLocustIsSpreadOverItsInterval() throws IOException {
    StringBuilder log =
        new StringBuilder("Timestamp,User Count,Name,Requests/s,Total Request Count\n");
    for (int second = 0; second < 30; second++) {
      log.append("%s,%s,Aggregated,100,%s\n".formatted(second, 1 + second / 10, second / 3 * 300));
    }

    assertThat(read(log.toString())).hasSize(3).allMatch(point -> point.throughput() == 100);
  }

  /** Repeats rows of a label, a thread name and a thread count thirty times. */
  private static String jmeterLog(int intervalSeconds, String... rows) {
    StringBuilder log = new StringBuilder("timeStamp,elapsed,label,threadName,allThreads\n");
    for (int i = 0; i < 30; i++) {
      for (String row : rows) {
        log.append("%s000,9,%s\n".formatted(1_700_000_000 + i * intervalSeconds, row));
      }
    }
    return log.toString();
  }

  private List<LoadPoint> read(String text) throws IOException {
    return LoadTestFile.read(Files.writeString(folder.resolve("test.txt"), text));
  }
}
