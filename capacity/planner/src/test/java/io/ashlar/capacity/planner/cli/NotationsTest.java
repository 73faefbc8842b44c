package io.ashlar.capacity.planner.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ashlar.capacity.planner.CapacityModel;
import io.ashlar.capacity.planner.InputFileException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** One table of notations, run through every place that reads a number. */
class NotationsTest {

  private interface Place {
    double read(String number);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "5000 | 5000",
        "5,000 | 5000",
        "5_000 | 5000",
        "5 000 | 5000",
        "5'000 | 5000",
        "5,000.00 | 5000",
        "5e3 | 5000",
        "0.5E+4 | 5000",
        ".5e4 | 5000",
        "1.72k | 1720",
        "5K | 5000",
        "5 thousand | 5000",
        "2,000,000 | 2000000",
        "2M | 2000000",
        "2 Million | 2000000",
        "0.002 bn | 2000000",
        "0.002G | 2000000",
        "0.000002 trillion | 2000000",
        "5千 | 5000",
        "1.5万 | 15000",
        "2百万 | 2000000",
        "0.02亿 | 2000000"
      })
  void everyParserReadsTheSameValue(String number, double expected) {
    for (Map.Entry<String, Place> place : places().entrySet()) {
      assertThat(place.getValue().read(number))
          .as(place.getKey())
          .isCloseTo(expected, withinPercentage(1e-9));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "5kk",
        "5 apples",
        "1.2.3",
        "1,00,000",
        "5..",
        "1e",
        "1e9999",
        "0x10",
        "５",
        "1万5千",
        "5f",
        "NaN",
        "Infinity",
        "5 5",
        "$5",
        "~5"
      })
  void everyParserRejectsPartiallyValidInput(String number) {
    places()
        .forEach((name, place) ->
            assertThat(catchThrowable(() -> place.read(number)))
                .as(name)
                .isInstanceOfAny(
                    InputFileException.class,
                    IllegalArgumentException.class,
                    ParameterException.class,
                    TypeConversionException.class));
  }

  private Map<String, Place> places() {
    Map<String, Place> places = new LinkedHashMap<>();
    places.put(
        "input", n -> model("inputs:\n  a: \"" + n + "\"\nresults: {b: a}").value("b").baseValue());
    places.put("formula", n -> model("results:\n  b: 1 * " + n + " USD").value("b").baseValue());
    places.put("argument", n -> model("results:\n  b: max(0, " + n + ")").value("b").baseValue());
    places.put(
        "range",
        n ->
            model("inputs:\n  a: 1 USD to " + n + " USD\nresults: {b: a}")
                .withTrials(100)
                .range("a")
                .high());
    places.put(
        "--set",
        n -> model("inputs: {a: 1 user}\nresults: {b: a}").with("a", n).value("b").baseValue());
    places.put(
        "limit",
        n ->
            model("results: {b: 1}\nlimits:\n  b: \"" + n + "\"")
                .limits()
                .get(0)
                .limit()
                .baseValue());
    places.put("count option", CapacityApp::parseCount);
    return places;
  }

  private static CapacityModel model(String text) {
    return CapacityModel.parse("m.yaml", text);
  }
}
