package io.ashlar.capacity.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NumberFormatterTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0           | 0",
        "231481.48   | 231,481",
        "4629.63     | 4,629.6",
        "88.695      | 88.695",
        "-5          | -5",
        "0.00010437  | 0.00010437",
        "0.00001     | 1.000e-05",
        "1e18        | 1.000e+18",
        "0.9999999   | 0.9999999",
        "NaN         | undefined",
        "Infinity    | unlimited",
        "-Infinity   | -unlimited"
      })
  void writesFiveDigits(double value, String text) {
    assertThat(NumberFormatter.number(value)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0        | 0 s",
        "5e-10    | 0.5 ns",
        "1.6e-5   | 16 us",
        "0.0167   | 16.7 ms",
        "90       | 90 s",
        "2592     | 43.2 min",
        "31536    | 8.76 h",
        "315360   | 3.65 days",
        "Infinity | unlimited"
      })
  void writesTimesInTheUnitThatFits(double seconds, String text) {
    assertThat(NumberFormatter.seconds(seconds)).isEqualTo(text);
  }

  @Test
  void neverRoundsAShareUpToAHundredPercent() {
    assertThat(NumberFormatter.percent(99.99999)).isEqualTo("99.99999");
    assertThat(NumberFormatter.percent(Math.nextDown(100.0))).isEqualTo("100");
    assertThat(NumberFormatter.rounded(99.96, 3)).isEqualTo("99.96");
    assertThat(NumberFormatter.rounded(0.9996, 3)).isEqualTo("0.9996");
  }

  @Test
  void writesMoneyWithCents() {
    assertThat(NumberFormatter.money(0.023)).isEqualTo("0.0230");
    assertThat(NumberFormatter.money(1_215)).isEqualTo("1,215.00");
    assertThat(NumberFormatter.money(12_150.4)).isEqualTo("12,150");
    assertThat(NumberFormatter.money(0)).isEqualTo("0.00");
    assertThat(NumberFormatter.money(-1_234_567)).isEqualTo("-1,234,567");
    assertThat(NumberFormatter.money(Double.POSITIVE_INFINITY)).isEqualTo("unlimited");
  }

  @Test
  void writesTheSameInEveryLocale() {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.GERMANY);
    try {
      assertThat(NumberFormatter.number(1_234.5)).isEqualTo("1,234.5");
      assertThat(NumberFormatter.bytes(1.5e9, false)).isEqualTo("1.5 GB");
    } finally {
      Locale.setDefault(before);
    }
  }
}
