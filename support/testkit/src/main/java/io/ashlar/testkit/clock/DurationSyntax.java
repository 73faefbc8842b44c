package io.ashlar.testkit.clock;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The syntax that all parsers of durations share: a whole number, an optional space and one of the
 * units {@code us}, {@code ms}, {@code s}, {@code m}, {@code h} and {@code d}, or ISO 8601 text.
 * Each setting has its own range, so the table has only values from a millisecond to a year.
 */
public final class DurationSyntax {
  private static final Map<String, Duration> VALID =
      Map.of(
          "2000us", Duration.ofMillis(2),
          "1000000000us", Duration.ofSeconds(1_000),
          "500ms", Duration.ofMillis(500),
          "10s", Duration.ofSeconds(10),
          "10 s", Duration.ofSeconds(10),
          "05m", Duration.ofMinutes(5),
          "2h", Duration.ofHours(2),
          "365d", Duration.ofDays(365),
          "PT0.5S", Duration.ofMillis(500),
          "P1DT2H", Duration.ofHours(26));

  private static final List<String> INVALID =
      List.of(
          "10",
          "s",
          "-1s",
          "1.5s",
          "1,5s",
          "1M",
          "1w",
          "1m30s",
          "P",
          "P1Y",
          "999999999999999999d",
          "99999999999999999999s");

  private DurationSyntax() {}

  /**
   * Checks a parser against the table.
   *
   * @param parser returns the duration of a text
   * @param rejection the type of the exception with which it must reject an invalid text
   * @throws AssertionError if it deviates
   */
  public static void check(
      Function<String, Duration> parser, Class<? extends RuntimeException> rejection) {
    VALID.forEach((text, expected) -> {
      Duration parsed = parser.apply(text);
      if (!expected.equals(parsed)) {
        throw new AssertionError(text + " is read as " + parsed + " instead of " + expected);
      }
    });
    for (String text : INVALID) {
      try {
        Duration parsed = parser.apply(text);
        throw new AssertionError(text + " is not rejected, but read as " + parsed);
      } catch (RuntimeException e) {
        if (!rejection.isInstance(e)) {
          throw new AssertionError(text + " is not rejected with " + rejection.getName(), e);
        }
      }
    }
  }
}
