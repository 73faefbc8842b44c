package io.ashlar.capacity.generated;

import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.List;

/** Draws and comparisons that the generated tests share. */
public final class Oracles {
  private Oracles() {}

  /** {@return a number whose order of magnitude is uniformly distributed} */
  public static double magnitude(SeededRandom random, double low, double high) {
    return Math.exp(random.nextDouble(Math.log(low), Math.log(high)));
  }

  /** {@return one of the values} */
  public static <T> T oneOf(SeededRandom random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  /** {@return the time in seconds} */
  public static double seconds(Duration time) {
    return time.toSeconds() + time.toNanosPart() * 1e-9;
  }

  /** Asserts that two numbers agree to eleven digits. */
  public static void assertClose(double actual, double expected) {
    assertClose(actual, expected, 1e-11, 1e-290);
  }

  /** Asserts that a time is the expected one, rounded to nanoseconds. */
  public static void assertClose(Duration actual, double expectedSeconds) {
    assertClose(seconds(actual), expectedSeconds, 1e-9, 0.501e-9);
  }

  /** Asserts that two numbers differ by at most the sum of both tolerances. NaN never passes. */
  public static void assertClose(double actual, double expected, double relative, double absolute) {
    if (!(Math.abs(actual - expected) <= relative * Math.abs(expected) + absolute)) {
      throw new AssertionError("expected " + expected + ", but was " + actual);
    }
  }
}
