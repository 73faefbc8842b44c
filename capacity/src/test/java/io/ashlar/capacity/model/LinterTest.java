package io.ashlar.capacity.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.capacity.InputFileException;
import io.ashlar.capacity.LintFinding;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each rule with a model that breaks it and a model that is right. */
class LinterTest {

  @Test
  void findsUnusedInputs() {
    assertThat(lint("inputs: {a: 1, b: 2}\nresults: {c: a}")).containsExactly("unused-input b");
    assertThat(lint("inputs: {a: 1, b: {value: 2, context: true}}\nresults: {c: a}")).isEmpty();
  }

  @Test
  void findsRoundingBeforeMultiplying() {
    assertThat(lint("inputs: {a: 1.5}\nresults: {b: round(a), c: b * 3, d: b + 1}"))
        .containsExactly("early-rounding b");
    assertThat(lint("inputs: {a: 1.5}\nresults: {b: round(a), d: b + 1}")).isEmpty();
    // Whole machines are bought, so their number may be multiplied by a price.
    assertThat(lint("inputs: {a: 1.5}\nresults: {b: ceil(a), c: b * 3 USD}")).isEmpty();
  }

  @Test
  void findsRoundingBeforeAdding() {
    assertThat(lint("inputs: {a: 1.5}\nresults: {b: round(a), c: b + a}"))
        .containsExactly("early-rounding b");
    assertThat(lint("inputs: {a: 1.5}\nresults: {c: round(a) + round(a / 3)}"))
        .containsExactly("early-rounding c");
    // To cents, and whole machines.
    assertThat(lint("inputs: {a: 1.5}\nresults: {c: round(a * 100) / 100}")).isEmpty();
    assertThat(
            lint(
                "inputs: {a: 9 TB, b: 2 TB}\n"
                    + "results: {c: round(a / b), d: round(b / a), e: c + d}"))
        .isEmpty();
  }

  @Test
  void findsPeakFactorsBelowOne() {
    assertThat(lint("inputs: {peak_factor: 0.5}\nresults: {a: peak_factor * 1}"))
        .containsExactly("missing-peak peak_factor");
    assertThat(lint("inputs: {peak_factor: 150 %}\nresults: {a: peak_factor * 1}")).isEmpty();
    assertThat(lint("inputs: {peak_hour_share: 20 %}\nresults: {a: peak_hour_share * 1}"))
        .isEmpty();
  }

  @Test
  void maximumRateIsNotTreatedAsAnAverage() {
    assertThat(lint("inputs: {cost: 10 us}\nresults: {max_rate: 1 / cost in requests/s}"))
        .isEmpty();
  }

  @Test
  void findsLoadsWithoutAPeak() {
    String model = "inputs: {users: 5 M users, posts: 3 posts/user/day, peak: 3}\nresults:\n";

    assertThat(lint(model + "  load: users * posts in posts/s\n  x: peak"))
        .containsExactly("missing-peak load");
    assertThat(lint(model + "  load: users * posts in posts/s\n  top: load * peak")).isEmpty();
    assertThat(lint(model + "  volume: users * posts in posts/day\n  x: peak")).isEmpty();
    assertThat(
            lint(
                "inputs: {users: 5 M users}\nresults:\n  load: average_rate(users, 3)\n"
                    + "  top: load * peak_rate(users, 3, 2) / load"))
        .isEmpty();
  }

  @Test
  void findsRatiosThatContradictTheInputs() {
    String inputs =
        "inputs: {r: 100 reads/user/day, w: 2 writes/user/day, ratio: %s reads/write}\n";
    String results = "results: {a: r / w * ratio}";

    assertThat(lint(inputs.formatted("100") + results))
        .containsExactly("ratio-contradiction ratio");
    assertThat(lint(inputs.formatted("50") + results)).isEmpty();
  }

  @Test
  void findsDatabasesSizedWithoutTheirCache() {
    String model =
        """
        inputs:
          peak_reads: 9000 reads/s
          hit_ratio: 80 %%
          per_replica: 5000 reads/s/replica
          cache_memory: 64 GB
        results:
          memory: cache_memory * hit_ratio
          replicas: %s
        """;

    assertThat(lint(model.formatted("ceil(peak_reads / per_replica)")))
        .containsExactly("cache-ignored replicas");
    for (String cache : List.of("redis", "valkey", "memcached")) {
      assertThat(lint(model.replace("cache", cache).formatted("ceil(peak_reads / per_replica)")))
          .as(cache)
          .containsExactly("cache-ignored replicas");
    }
    assertThat(lint(model.formatted("ceil(peak_reads * (1 - hit_ratio) / per_replica)"))).isEmpty();
    assertThat(lint(model.formatted("database_replicas(peak_reads, hit_ratio, per_replica)")))
        .isEmpty();
  }

  /** Red when the share of hot data is not looked for. */
  @Test
  void findsCachesSizedForAllData() {
    String model =
        """
        inputs: {storage: 90 TB, hot_share: 20 %%, session: 2 kB, node_memory: 256 GB}
        results:
          used: hot_share * session * node_memory / storage
          %s
        """;

    for (String all :
        List.of(
            "cache_nodes: ceil(storage / node_memory)",
            "redis: servers(storage * 2, node_memory)",
            "cache_memory: storage",
            "nodes: cache_nodes(storage, 100 %, node_memory)")) {
      assertThat(lint(model.formatted(all)))
          .as(all)
          .containsExactly("cache-for-all-data " + all.substring(0, all.indexOf(':')));
    }
    assertThat(lint(model.formatted("cache: storage\n  cache_nodes: ceil(cache / node_memory)")))
        .containsExactly("cache-for-all-data cache");
    for (String hot :
        List.of(
            "cache_nodes: ceil(storage * hot_share / node_memory)",
            "cache_nodes: cache_nodes(storage, hot_share, node_memory)",
            "cache_memory: session * 1 M",
            "storage_nodes: ceil(storage / node_memory)")) {
      assertThat(lint(model.formatted(hot))).as(hot).isEmpty();
    }
  }

  @Test
  void findsMachinesWithoutALimit() {
    assertThat(lint("results: {db: 10 primaries}")).containsExactly("undefined-capacity db");
    assertThat(lint("inputs: {fleet: 10 servers}\nresults: {cost: fleet * 3 USD}"))
        .containsExactly("undefined-capacity fleet");
    assertThat(lint("inputs: {fleet: 10 servers}\nresults: {peak: fleet * 500 requests/s/server}"))
        .isEmpty();
    assertThat(lint("inputs: {disk: 10 TB}\nresults: {disks: ceil(95 TB / disk) in disks}"))
        .isEmpty();
  }

  @Test
  void findsFactorsAppliedTwice() {
    String model = "inputs: {data: 5 TB, hot: 20 %}\nresults:\n  a: data * hot\n";

    assertThat(lint(model + "  b: a * hot\n  c: b * 2")).containsExactly("double-factor b");
    assertThat(lint(model + "  b: cache_size(a, hot)")).containsExactly("double-factor b");
    assertThat(lint(model + "  b: a / hot")).isEmpty();
    assertThat(lint(model + "  b: max(a, data) + a - min(a, data)")).isEmpty();
    assertThat(lint(model + "  b: a * (1 + 5 %) ^ 2")).isEmpty();
  }

  @Test
  void findsDecimalAndBinaryUnitsInOneResult() {
    assertThat(lint("inputs: {a: 5 GB, b: 3 GiB}\nresults: {c: a + b, d: c * 2}"))
        .containsExactly("mixed-units c");
    assertThat(lint("inputs: {a: 5 GB, b: 3 MB}\nresults: {c: a + b, d: -c / 2}")).isEmpty();
    // Costs of machines and of disks have no sizes to mix.
    assertThat(
            lint(
                "inputs: {a: 5 GB, b: 3 GiB, limit: 1 GiB}\nresults:\n"
                    + "  disks: a * 2 USD/GB\n  memory: ceil(b / limit) * 9 USD\n"
                    + "  sum: disks + memory"))
        .isEmpty();
  }

  @Test
  void findsMachinesSizedForTheAverage() {
    String model =
        """
        inputs: {users: 5 M users, peak: 3, limit: 100 requests/s/server}
        results:
          load: users * 9 requests/day in requests/s
          top: load * peak
          fleet: %s
        """;

    assertThat(lint(model.formatted("ceil(load / limit)"))).containsExactly("mean-for-peak fleet");
    assertThat(lint(model.formatted("servers(load, limit)")))
        .containsExactly("mean-for-peak fleet");
    assertThat(lint(model.formatted("ceil(top / limit / 70 %)"))).isEmpty();
  }

  @Test
  void findsMachinesUsedAboveTheirTarget() {
    String model =
        """
        inputs: {peak: 950 requests/s, limit: 100 requests/s/server, utilization: 60 %%}
        results:
          fleet: %s
          all: utilization * 1
        """;

    assertThat(lint(model.formatted("servers(peak, limit)"))).containsExactly("utilization fleet");
    assertThat(lint(model.formatted("ceil(peak / limit / utilization)"))).isEmpty();
    assertThat(lint(model.formatted("servers(peak, limit, utilization)"))).isEmpty();
    assertThat(lint("inputs: {peak: 950 rps, limit: 100 rps}\nresults: {n: floor(peak / limit)}"))
        .containsExactly("utilization n");
  }

  /** Red when the rule looks for one percentile only, or for no division. */
  @Test
  void findsAveragedPercentiles() {
    String model = "inputs: {p99_a: 10 ms, p99_b: 900 ms, mean_a: 5 ms}\nresults:\n  all: ";

    assertThat(lint(model + "(p99_a + p99_b) / 2 + mean_a"))
        .containsExactly("averaged-percentiles all");
    assertThat(lint(model + "p99_a + p99_b + mean_a")).isEmpty();
    assertThat(lint(model + "(p99_a + mean_a) / 2 + 0 * mean_a"))
        .containsExactly("unused-input p99_b");
  }

  @Test
  void isSilentWhereAnEntryAllowsTheRule() {
    assertThat(
            lint("results: {db: {formula: 10 primaries, allow: undefined-capacity, note: given}}"))
        .isEmpty();
  }

  @Test
  void namesFileAndLine() {
    List<LintFinding> findings =
        CapacityModel.parse("a.yaml", "inputs:\n  a: 1\n  b: 2\nresults:\n  c: a").lint();

    assertThat(findings)
        .first()
        .hasToString(
            "a.yaml:3: unused-input: no result uses b: use it, delete it, or mark it with"
                + " `context: true`");
  }

  @Test
  void findsFleetsWithoutHeadroom() {
    String model = "inputs: {peak: 9990 rps, limit: 100 rps}\nresults:\n  fleet: ";

    assertThat(lint(model + "servers(peak, limit)")).containsExactly("no-headroom fleet");
    assertThat(lint(model + "servers(peak, limit, 70 %)")).isEmpty();
    assertThat(lint(model + "with_spare_zone(servers(peak, limit), 3)")).isEmpty();
    assertThat(lint(model + "servers(peak, limit)\n  bought: fleet + 30")).isEmpty();
  }

  @Test
  void findsFleetsThatDoNotSurviveTheLossOfAZone() {
    String model =
        "inputs: {peak: 9000 rps, limit: 100 rps, zone_count: 3}\nresults:\n  x: zone_count\n  fleet: ";

    assertThat(lint(model + "servers(peak, limit, 80 %)")).containsExactly("no-spare-zone fleet");
    assertThat(lint(model + "with_spare_zone(servers(peak, limit, 80 %), zone_count)")).isEmpty();
  }

  @Test
  void findsStorageThatIsBilledBeforeItIsFilled() {
    String model =
        "month: 730 h\ninputs: {written: 1 TB/day, kept: %s}\nresults:\n  size: %s\ncosts: {disk_cost: size * 0.02 USD/GB/month}";

    assertThat(lint(model.formatted("5 years", "written * kept")))
        .containsExactly("storage-billed-early disk_cost");
    assertThat(lint(model.formatted("5 years", "storage(written, kept, 3)")))
        .containsExactly("storage-billed-early disk_cost");
    assertThat(lint(model.formatted("5 years", "accumulated(written, kept)"))).isEmpty();
    assertThat(lint(model.formatted("7 days", "written * kept"))).isEmpty();
  }

  /** The formulas of textbooks, typed as they are printed. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "20 requests/day | a / 100000",
        "20 requests/h   | a / 3600",
        "20 requests/min | a / 60",
        "5 GB/day        | a * 365 * 5",
        "5 GB/day        | a * 30",
        "5 USD/h         | a * 730",
        "5 USD/h         | a * 24",
        "5 USD/month     | a * 12",
        "200 ms          | a / 1000",
        "5 GB            | a / 1024 / 1024",
        "5 GB            | a / 1024^3",
        "5 GB            | a / 1e9",
        "5 MB/day        | a * 8",
        "20 %            | 500 * a / 100",
        "20 %            | 100 - a",
        "0.2             | a * 100 in %"
      })
  void findsUnitsThatAreConvertedByHand(String input, String formula) {
    assertThat(lint("month: 730 h\ninputs:\n  a: " + input + "\nresults:\n  b: " + formula))
        .contains("double-conversion b");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a / 1000 shards", "a * 8", "a * 1000", "a * 365 days / 1 s", "a / 1 GB * 100"})
  void acceptsConstantsThatConvertNothing(String formula) {
    assertThat(lint("inputs:\n  a: 5 GB\nresults:\n  b: " + formula))
        .doesNotContain("double-conversion b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"86400", "86,400", "(24 * 3600)", "24 / 60 / 60", "secondsPerDay"})
  void rejectsManualConversionOfADailyRate(String divisor) {
    String model =
        "inputs: {users: 1 M, each: 20 requests/day, secondsPerDay: 86400}\nresults:\n  peak: ";

    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> lint(model + "users * each / " + divisor + " * 3 in requests/s"))
        .withMessageContaining("86,400 converts the unit of each (requests/day) by hand");
    assertThat(lint(model + "{formula: each * users / secondsPerDay, allow: double-conversion}"))
        .isEmpty();
  }

  @Test
  void findsMachinesSizedForTheAverageWithNamesInCamelCase() {
    String model =
        """
        inputs: {dailyUsers: 1 M users, perUser: 20 requests/user/day, loadPeakFactor: 3, limit: 100/s}
        results:
          averageQps: dailyUsers * perUser in requests/s
          QPSAtPeak: averageQps * loadPeakFactor
          fleet: servers(averageQps, limit)
        """;

    assertThat(lint(model)).containsExactly("mean-for-peak fleet");
  }

  @ParameterizedTest
  @CsvSource({"speakers, 3", "off_peak_share, 0.5", "busy_timeout, 3 s"})
  void findsNoPeakInPartsOfWordsOrInValuesOfAnotherKind(String name, String value) {
    String model = "inputs: {%1$s: %2$s}\nresults: {load: 5 rps * %1$s / %2$s in requests/s}";

    assertThat(lint(model.formatted(name, value))).containsExactly("missing-peak load");
  }

  /** Also checks that the findings are the same with names in camel case. */
  private static List<String> lint(String model) {
    List<String> findings = findings(model);
    String renamed =
        Pattern.compile("\\b(\\w+)\\b(?!\\()")
            .matcher(model)
            .replaceAll(name -> camelCase(name.group()));
    assertThat(findings(renamed)).isEqualTo(findings.stream().map(LinterTest::camelCase).toList());
    return findings;
  }

  private static String camelCase(String text) {
    return Pattern.compile("_([a-z])")
        .matcher(text)
        .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT));
  }

  private static List<String> findings(String model) {
    return CapacityModel.parse("test.yaml", model).lint().stream()
        .map(finding -> finding.rule().title() + " " + finding.entry())
        .toList();
  }
}
