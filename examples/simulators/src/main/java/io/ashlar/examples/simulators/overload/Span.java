package io.ashlar.examples.simulators.overload;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MICROS;
import static java.time.temporal.ChronoUnit.MILLIS;
import static java.time.temporal.ChronoUnit.MINUTES;
import static java.time.temporal.ChronoUnit.SECONDS;
import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations on a command line: 500ms, 10s, 5m. */
final class Span {
  private static final Pattern DURATION = Pattern.compile("(\\d{1,18}) ?(us|ms|s|m|h|d)");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of("us", MICROS, "ms", MILLIS, "s", SECONDS, "m", MINUTES, "h", HOURS, "d", DAYS);
  private static final Duration MAX = Duration.ofHours(999_999_999);

  private Span() {}

  static Duration parse(String text) {
    Duration time = duration(text);
    if (time.isNegative() || time.compareTo(MAX) > 0) {
      throw new IllegalArgumentException("time=" + text + ", must be from 0s to 999999999h");
    }
    return time;
  }

  private static Duration duration(String text) {
    Matcher parts = DURATION.matcher(text);
    try {
      if (parts.matches()) {
        return Duration.of(
            Long.parseLong(parts.group(1)), requireNonNull(UNITS.get(parts.group(2))));
      } else if (text.startsWith("P")) {
        return Duration.parse(text);
      }
    } catch (ArithmeticException | DateTimeParseException e) {
      // It is rejected like any other text.
    }
    throw new IllegalArgumentException("time=" + text + ", must be as 250us, 10ms, 5s, 2m or 1h");
  }

  /** Formats a duration in seconds, or in milliseconds if it is shorter than a second. */
  static String text(Duration time) {
    boolean inSeconds = time.compareTo(Duration.ofSeconds(1)) >= 0;
    double number = time.toNanos() / (inSeconds ? 1e9 : 1e6);
    String digits = String.format(Locale.ROOT, "%.3f", number);
    return digits.replaceFirst("\\.?0+$", "") + (inSeconds ? " s" : " ms");
  }
}
