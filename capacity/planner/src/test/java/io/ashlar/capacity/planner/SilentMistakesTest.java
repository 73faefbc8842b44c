package io.ashlar.capacity.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.capacity.Percent;
import java.time.YearMonth;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Inputs that once gave a wrong number without an error. */
class SilentMistakesTest {

  private static CapacityModel model(String... lines) {
    return CapacityModel.parse("model.yaml", "month: 720 h\n" + String.join("\n", lines));
  }

  @Test
  void entryCannotReplaceTheSumOfAllCosts() {
    assertThatThrownBy(() ->
            model("inputs: {monthly_cost: 100 USD/month}", "costs: {fleet: 50 * monthly_cost}"))
        .hasMessageContaining("rename this entry");
  }

  @Test
  void constantCostsReachABudgetMonthByMonth() {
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
  void displayUnitCannotChangeAGrowth() {
    assertThatThrownBy(() ->
            model(
                "inputs: {visitors: {value: 100, growth: 100 %/year in %/month}}",
                "results: {twice: 2 * visitors}"))
        .hasMessageContaining("remove the `in`");
  }

  @Test
  void growthDoesNotShrinkTheStorageOfTheFirstYear() {
    assertThat(
            model("results: {kept: 'storage(1 TB/day, 30 days, 3, 100 %)'}").value("kept").text())
        .isEqualTo("90 TB");
  }

  private static CapacityModel withPercentages(String formula) {
    return model(
        "inputs: {n: 1000, fifty: 50, margin: 20 %, load: 120 GB, room: 100 GB}",
        "results: {r: '" + formula + "'}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1000 + 20 %                          | write * (1 + 20 %)
          n - margin                           | write * (1 + 20 %)
          margin + n                           | write * (1 + 20 %)
          n + 2 * margin                       | write * (1 + 20 %)
          n + max(margin, 5 %)                 | write * (1 + 20 %)
          n + (margin + 5 %)                   | write * (1 + 20 %)
          n * (1 + margin) + 5 %               | write * (1 + 20 %)
          ceil(n / 3) + margin                 | write * (1 + 20 %)
          storage(1 TB/day, 5 years, 3, 50)    | as a percentage, such as 50 %
          storage(1 TB/day, 5 years, 3, fifty) | as a percentage, such as 50 %
          storage(1 TB/day, 5 years, 3, 1)     | as a percentage, such as 50 %
          """)
  void percentageThatWouldBeMisreadIsRejected(String formula, String advice) {
    assertThatThrownBy(() -> withPercentages(formula)).hasMessageContaining(advice);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n * (1 + margin + 5 %)                     | 1250
          n * (margin + 1)                           | 1200
          n + n * margin                             | 1200
          n + 1000 * margin                          | 1200
          n * ((1 + margin) ^ 2 - 4 %)               | 1400
          n * (load / room + margin)                 | 1400
          storage(1 B/s, 2 years, 1, 200 %) / 365 B  | 345600
          storage(1 B/s, 2 years, 1, 0.5) / 365 B    | 216000
          """)
  void sharesAndFactorsCanBeAdded(String formula, double expected) {
    assertThat(withPercentages(formula).value("r").number()).isCloseTo(expected, within(1e-6));
  }

  @Test
  void totalAccumulatesEvenIfOnlyOtherEntriesGrow() {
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
  void bareNumberCannotReplaceAnInputWithTwoUnits() {
    CapacityModel model = model("inputs: {data: 1 TB in B}", "results: {copies: data * 3}");
    assertThatThrownBy(() -> model.with("data", "2")).hasMessageContaining("in TB or in B");
  }

  @Test
  void roundingErrorOfADifferenceIsNotAMachine() {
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

  @Test
  void periodInDaysUsesTheMonthOfTheModel() {
    CapacityModel model =
        model(
            "ownership: 90 days",
            "inputs: {visitors: {value: 1, growth: 1 %/day}}",
            "costs: {rent: 100 USD/day}");

    assertThat(model.value("cost_of_ownership")).hasToString("9,000.00 USD");
    assertThat(model.forecast("visitors").get(2).median()).isBetween(1.8166, 1.8168); // 1.01^60
  }

  /** With months of 720 hours, three salaries of 120,000 USD would add up to 355,068 USD. */
  @Test
  void yearlyCostMustAddUpToTwelveBills() {
    assertThatThrownBy(() -> model("costs: {salary: 120000 USD/year}"))
        .hasMessageContaining("per 12 months");
    assertThat(model("costs: {salary: 120000 USD per 12 months}").value("cost_of_ownership"))
        .hasToString("360,000 USD");
  }

  @Test
  void wordPercentIsCheckedLikeItsSign() {
    String growing = "inputs: {a: {value: 1, growth: %s}}\nresults: {b: a}";
    CapacityModel model = model(growing.formatted("20 percent/year"));

    assertThatThrownBy(() -> model.with("a_growth", "0.3")).hasMessageContaining("a fraction");
    assertThatThrownBy(() -> model(growing.formatted("5 percent/month to 100 percent/year")))
        .hasMessageContaining("the same period");
  }

  /** Removing the prefix would leave the unknown unit Bps. */
  @Test
  void resultInheritsMegabytesPerSecond() {
    assertThat(model("inputs: {disk: 200 MBps}", "results: {all: disk * 3}").value("all"))
        .hasToString("600 MBps");
  }
}
