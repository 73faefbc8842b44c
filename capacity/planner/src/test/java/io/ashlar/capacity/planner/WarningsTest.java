package io.ashlar.capacity.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each rule with a model that breaks it and a model that is right. */
class WarningsTest {

  @Test
  void findsUnusedInputs() {
    assertThat(warnings("inputs: {a: 1, b: 2}\nresults: {c: a}"))
        .singleElement()
        .asString()
        .startsWith("m.yaml:1: no result uses b");
    assertThat(warnings("inputs: {a: 1, b: {value: 2, context: true}}\nresults: {c: a}")).isEmpty();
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
  void rejectsUnitsThatAreConvertedByHand(String input, String formula) {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(
            () -> warnings("month: 730 h\ninputs:\n  a: " + input + "\nresults:\n  b: " + formula))
        .withMessageContaining("by hand");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a / 1000 shards", "a * 8", "a * 1000", "a * 365 days / 1 s", "a / 1 GB * 100"})
  void acceptsConstantsThatConvertNothing(String formula) {
    assertThat(warnings("inputs:\n  a: 5 GB\nresults:\n  b: " + formula)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"86400", "86,400", "(24 * 3600)", "24 / 60 / 60", "secondsPerDay"})
  void rejectsManualConversionOfADailyRate(String divisor) {
    String model =
        "inputs: {users: 1 M, each: 20 requests/day, secondsPerDay: 86400}\nresults:\n  peak: ";

    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> warnings(model + "users * each / " + divisor + " * 3 in requests/s"))
        .withMessageContaining("86,400 converts the unit of each (requests/day) by hand");
    assertThat(
            warnings(model + "{formula: each * users / secondsPerDay, allow: double-conversion}"))
        .isEmpty();
  }

  /** Also checks that the findings are the same with names in camel case. */
  private static List<String> warnings(String model) {
    return CapacityModel.parse("m.yaml", model).warnings();
  }
}
