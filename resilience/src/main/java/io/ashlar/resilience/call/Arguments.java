package io.ashlar.resilience.call;

import java.time.Duration;
import java.util.Objects;

/** The checks that the builders of all guards share. */
public final class Arguments {
  private static final Duration MAX_DURATION = Duration.ofDays(366);

  private Arguments() {}

  /** Returns a name if it is not blank. */
  public static String name(String name) {
    Objects.requireNonNull(name, "name");
    if (name.isBlank()) {
      throw new IllegalArgumentException("name=\"" + name + "\", must not be blank");
    }
    return name;
  }

  /** Returns a duration in nanoseconds if it is from 1 nanosecond to 366 days. */
  public static long positive(String option, Duration value) {
    Objects.requireNonNull(value, option);
    if (value.isNegative() || value.isZero() || value.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(
          option + "=" + value + ", must be from 1 ns to " + MAX_DURATION);
    }
    return value.toNanos();
  }
}
