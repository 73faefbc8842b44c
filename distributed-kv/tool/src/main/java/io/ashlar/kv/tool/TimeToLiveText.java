package io.ashlar.kv.tool;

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
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the value of {@code --time-to-live}. */
final class TimeToLiveText {
  private static final Pattern DURATION = Pattern.compile("(\\d{1,18}) ?(us|ms|s|m|h|d)");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of("us", MICROS, "ms", MILLIS, "s", SECONDS, "m", MINUTES, "h", HOURS, "d", DAYS);

  private TimeToLiveText() {}

  static Duration parse(String text) {
    if (text.equals("forever")) {
      return ChronoUnit.FOREVER.getDuration();
    }
    Matcher parts = DURATION.matcher(text);
    try {
      Duration time =
          parts.matches()
              ? Duration.of(
                  Long.parseLong(parts.group(1)), requireNonNull(UNITS.get(parts.group(2))))
              : Duration.parse(text);
      if (time.toMillis() > 0) {
        return time;
      }
    } catch (ArithmeticException | DateTimeParseException e) {
      // It is rejected like a time that is too short.
    }
    throw new IllegalArgumentException(
        "--time-to-live=" + text + ", must be a time such as 90s, 30m, 12h or 7d, or forever");
  }
}
