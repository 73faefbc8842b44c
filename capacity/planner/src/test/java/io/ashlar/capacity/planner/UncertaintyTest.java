package io.ashlar.capacity.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ashlar.capacity.Percent;
import java.time.YearMonth;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UncertaintyTest {
  private static final double Z_95 = 1.6448536269514722;

  /** The logarithm of a product of lognormals is normal: means and variances add up. */
  @Test
  void productOfLognormalInputsAgreesWithItsClosedForm() {
    CapacityModel model =
        parse("inputs: {a: 150 to 300, b: 2 to 10, c: 1 to 9}\nresults: {p: a * b / c}");
    double median = Math.sqrt(150 * 300.0 * 2 * 10 / 9);
    double sigma =
        Math.sqrt(square(Math.log(2)) + square(Math.log(5)) + square(Math.log(9))) / (2 * Z_95);

    ModelRange product = model.withTrials(400_000).range("p");

    assertThat(product.median()).isCloseTo(median, withinPercentage(0.5));
    assertThat(product.low()).isCloseTo(median * Math.exp(-Z_95 * sigma), withinPercentage(1));
    assertThat(product.high()).isCloseTo(median * Math.exp(Z_95 * sigma), withinPercentage(1));
    assertThat(product.mean())
        .isCloseTo(median * Math.exp(square(sigma) / 2), withinPercentage(0.5));
    assertThat(model.value("p").number()).isCloseTo(median, withinPercentage(1e-9));
  }

  @Test
  void samplesAnInputOncePerTrial() {
    CapacityModel model = parse("inputs: {a: 1 to 100}\nresults: {b: 2 * a, c: b - a + -a}");

    assertThat(model.range("c")).isEqualTo(new ModelRange(0, 0, 0, 0, "", "0"));
  }

  @Test
  void sameSeedGivesTheSameResultAndOtherInputsDoNotChangeIt() {
    String text = "inputs: {%sa: 1 to 100}\nresults: {b: a ^ 2}";
    ModelRange first = parse(text.formatted("")).range("b");

    assertThat(parse(text.formatted("other: 1 to 2, ")).range("b")).isEqualTo(first);
    assertThat(parse(text.formatted("")).withSeed(2).range("b")).isNotEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "150 KB to 600 KB                        | 150 | 300  | 600",
        "500 MB to 2 GB                          | 0.5 | 1    | 2",
        "1 to 4 million USD                      | 1e6 | 2e6  | 4e6",
        "500 to 2k                               | 500 | 1000 | 2000",
        "{value: 10 to 30, distribution: normal} | 10  | 20   | 30",
        "{value: 0 to 20, distribution: uniform} | 1   | 10   | 19"
      })
  void samplesHaveTheStatedInterval(String input, double low, double median, double high) {
    CapacityModel model = parse("inputs:\n  a: " + input + "\nresults: {b: a}").withTrials(40_000);
    double scale = model.value("a").number() / model.value("b").number();

    assertThat(model.range("a").median()).isCloseTo(median, withinPercentage(1e-9));
    assertThat(model.range("b").low() * scale).isCloseTo(low, withinPercentage(5));
    assertThat(model.range("b").high() * scale).isCloseTo(high, withinPercentage(2));
  }

  @Test
  void sharesStayAtOrBelowAHundredPercent() {
    CapacityModel model =
        parse(
            "inputs: {hits: 60 to 99 %}\nresults:\n  n: database_replicas(1000 rps, hits, 10 rps)");

    assertThat(model.range("n").low()).isBetween(0.0, 3.0);
  }

  @Test
  void warnsIfExtremeTrialsDominateAMean() {
    assertThat(parse("inputs: {p: 0.0001 to 0.1}\nresults: {r: 1 - (1 - p)^10}").toJson())
        .contains("extreme trials dominate the mean");
  }

  /** Fleets are computed by other code in a simulation than for a single value. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "servers(a, 7 rps)",
        "with_spare_zone(servers(a, 7 rps, 70 %), 3)",
        "database_replicas(a, 80 %, 7 rps, 60 %)",
        "database_primaries(a, 7 rps)",
        "cache_nodes(a * 1 B * 1 s, 20 %, 3 B)"
      })
  void trialsAgreeWithSingleValues(String formula) {
    CapacityModel model = parse("inputs: {a: 1000 to 9000 rps}\nresults:\n  n: " + formula);

    assertThat(model.sensitivity("n"))
        .containsExactly(
            new Sensitivity(
                "a",
                model.with("a", "1000").value("n").number(),
                model.with("a", "9000").value("n").number()));
  }

  @Test
  void overloadedTrialsMakeAnIntervalUnlimited() {
    ModelRange wait =
        parse("inputs: {a: 500 to 1500 rps}\nresults:\n  w: queue_wait(a, 10 ms, 10)").range("w");

    assertThat(wait.high()).isInfinite();
    assertThat(wait.text()).endsWith("to unlimited)");
  }

  @Test
  void namesTheEntryThatIsUndefinedInSomeTrials() {
    for (String formula :
        List.of(
            "servers(a - 2, 1)",
            "(a - 2) ^ 0.5",
            "servers(9, 1, min(a / 4, 1))",
            "servers(9, max(0, a - 2))")) {
      CapacityModel model = parse("inputs: {a: 1 to 9}\nresults:\n  n: " + formula);

      assertThatExceptionOfType(InputFileException.class)
          .isThrownBy(() -> model.range("n"))
          .withMessageStartingWith("m.yaml:3:6: n = ")
          .withMessageContaining("for some values within the ranges of the inputs");
    }
  }

  @Test
  void rejectsTooFewTrialsAndMoreThanFitIntoTheHeap() {
    CapacityModel model = CapacityModel.named("microblog");

    assertThatIllegalArgumentException().isThrownBy(() -> model.withTrials(5));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> model.withTrials(Integer.MAX_VALUE).range("reads"))
        .withMessageContaining("use fewer trials");
  }

  @Test
  void tornadoOrdersInputsByTheirEffect() {
    CapacityModel model =
        parse("inputs: {a: 4 to 9, b: 1 to 100, c: 1 to 2}\nresults: {p: a / b, q: c}");

    assertThat(model.sensitivity("p"))
        .containsExactly(new Sensitivity("b", 6, 0.06), new Sensitivity("a", 0.4, 0.9));
  }

  @Test
  void setsRangesAndRemovesThem() {
    CapacityModel model = parse("inputs: {a: 1 to 4 GB, share: 20 %}\nresults: {b: a * share}");

    assertThat(model.with("a", "2 to 8").range("a")).hasToString("4 GB (2 to 8)");
    assertThat(model.with("a", "3").range("a")).hasToString("3 GB");
    assertThat(model.with("share", "0").value("b").number()).isZero();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> model.with("a", "300M"))
        .withMessageContaining("would be 300M GB");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> model.with("share", "0.95"))
        .withMessageContaining("95 %");
    assertThatIllegalArgumentException().isThrownBy(() -> model.with("share", "0.1 to 0.4"));
  }

  @Test
  void growthCompoundsInThePeriodOfItsUnit() {
    CapacityModel model =
        parse(
            """
            month: 744 h
            inputs:
              rate: 100 %/year
              a: {value: 100, growth: rate}
              b: {value: 100, growth: 10 %/month}
            results: {sum: a + b}
            """);

    assertThat(model.forecast("a")).hasSize(36);
    assertThat(model.forecast("a").get(24).median()).isCloseTo(400, within(1e-9));
    assertThat(model.forecast("b").get(2).median()).isCloseTo(121, within(1e-9));
    assertThat(model.warnings()).isEmpty();
  }

  @Test
  void accumulatedDataExpiresAndTheCostOfOwnershipAddsUpAllMonths() {
    CapacityModel model =
        parse(
            """
            month: 730 h
            ownership: 4 months
            inputs: {written: {value: 1 TB/month, growth: 100 %/month}}
            results:
              stored: accumulated(written, 2.5 months) in TB
            costs: {disk: stored * 10 USD/TB/month, setup: 5 USD}
            """);

    assertThat(model.forecast("stored"))
        .extracting(ModelRange::text)
        .containsExactly("1 TB", "3 TB", "6.5 TB", "13 TB");
    assertThat(model.value("monthly_cost")).hasToString("10.00 USD/month");
    assertThat(model.value("cost_of_ownership")).hasToString("240.00 USD");
    assertThat(model.toHtml()).contains("10.00", "240.00");
  }

  /** After a year the value has doubled, so it reaches 400 if it began at its median of 200. */
  @Test
  void probabilityOfReachingALimitAgreesWithItsClosedForm() {
    CapacityModel model =
        parse(
            "start: 2027-01\ninputs: {a: {value: 100 to 400, growth: 100 %/year}}\nresults: {b: a}\nlimits: {b: 400}");

    LimitForecast limit = model.withTrials(40_000).limits().get(0);

    assertThat(limit.probabilities().get(0).fraction()).isCloseTo(0.05, within(0.005));
    assertThat(limit.probabilities().get(12).fraction()).isCloseTo(0.5, within(0.01));
    assertThat(limit.probabilities().get(24).fraction()).isCloseTo(0.95, within(0.005));
    assertThat(limit.date(Percent.of(48))).contains(YearMonth.of(2028, 1));
    assertThat(limit.month(Percent.of(100))).isEmpty();
    assertThat(limit.probability()).isGreaterThan(Percent.of(99));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{a: 5 to 1}                                 | begins with its lower end",
        "{a: 0 to 1}                                 | add `distribution: uniform`",
        "{a: 1 GB to 2 s}                            | the same kind of unit",
        "{a: 1 GB to 2}                              | the same kind of unit",
        "{a: 1 to 2 to 3}                            | unknown unit",
        "{a: 1-2 %}                                  | write a range as 1 to 2 %",
        "{a: {value: 1, distribution: normal}}       | but no range",
        "{a: {value: 1 to 2, distribution: beta}}    | must be one of [lognormal, normal, uniform]",
        "{a: {value: 1, formula: 2}}                 | both a `value` and a `formula`",
        "{a: {value: 1, growth: 20 %}}               | write it as 20 %/year",
        "{a: {value: 1, growth: 20/year}}            | write it as 20 %/year",
        "{a: {value: 1, growth: r}}                  | must be an input",
        "{a: {value: 1, growth: 1e300 %/day}}        | infinite in month 2",
        "{a: {value: 1, growth: 1 %/day}}, ownership: 10 days | whole months",
        "{a: 1}, start: soon                         | must be a month",
        "{a: 1}, limits: {s: 1}                      | unknown entry 's'",
        "{a: 1}, limits: {r: 1 GB}                   | the limit of r must be a plain number",
        "{a: 1}, costs: {c: {formula: 1, growth: a}} | only an input has a `growth`"
      })
  void rejectsInvalidRangesAndGrowth(String inputs, String problem) {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> parse("{results: {r: a}, inputs: " + inputs + "}"))
        .withMessageContaining(problem);
  }

  private static double square(double value) {
    return value * value;
  }

  private static CapacityModel parse(String text) {
    return CapacityModel.parse("m.yaml", text);
  }
}
