package io.ashlar.testkit.clock;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class DurationSyntaxTest {
  private static final Map<String, Long> MICROS_BY_UNIT =
      Map.of(
          "us",
          1L,
          "ms",
          1_000L,
          "s",
          1_000_000L,
          "m",
          60_000_000L,
          "h",
          3_600_000_000L,
          "d",
          86_400_000_000L);

  private static Duration parse(String text) {
    if (text.matches("PT.*|P1D.*")) {
      return Duration.parse(text);
    } else if (!text.matches("\\d{1,10} ?(us|ms|s|m|h|d)")) {
      throw new IllegalArgumentException(text);
    }
    long number = Long.parseLong(text.replaceAll("\\D", ""));
    return Duration.ofNanos(1_000 * number * MICROS_BY_UNIT.get(text.replaceAll("[\\d ]", "")));
  }

  @Test
  void acceptsAParserOfTheSyntax() {
    DurationSyntax.check(DurationSyntaxTest::parse, IllegalArgumentException.class);
  }

  @Test
  void namesEachKindOfDeviation() {
    Function<String, Duration> lenient = text -> parse(text.equals("10") ? "10s" : text);

    assertThatThrownBy(() -> DurationSyntax.check(text -> Duration.ZERO, RuntimeException.class))
        .hasMessageContaining("is read as PT0S");
    assertThatThrownBy(() -> DurationSyntax.check(lenient, RuntimeException.class))
        .hasMessageContaining("10 is not rejected, but read as PT10S");
    assertThatThrownBy(
            () -> DurationSyntax.check(DurationSyntaxTest::parse, IllegalStateException.class))
        .hasMessageContaining("is not rejected with");
  }
}
