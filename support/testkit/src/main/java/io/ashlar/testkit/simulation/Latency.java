package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * A distribution of delays, such as network latency.
 *
 * <p>The built-in distributions are immutable, do not allocate, and use only exact or {@link
 * StrictMath} arithmetic, so that a schedule is the same on every JVM. A custom distribution must
 * be deterministic too, and should override {@code toString}. Avoid lambdas, whose string
 * representation differs between runs.
 */
@FunctionalInterface
public interface Latency {
  /**
   * Samples a delay.
   *
   * @param random the source of randomness, a {@link SeededRandom}
   * @return nanoseconds, at least 0
   */
  long nanos(RandomGenerator random);

  /**
   * {@return a distribution that always yields the same delay}
   *
   * @param delay at least zero
   */
  static Latency constant(Duration delay) {
    return new ConstantLatency(Durations.nanos("delay", delay));
  }

  /**
   * {@return a distribution in which all delays in a range are equally likely}
   *
   * @param shortest the lower end, at least zero
   * @param longest the upper end, inclusive
   */
  static Latency uniform(Duration shortest, Duration longest) {
    long from = Durations.nanos("shortest", shortest);
    long span = Durations.nanos("longest", longest) - from;
    if (span < 0) {
      throw new IllegalArgumentException("shortest=" + shortest + " > longest=" + longest);
    }
    return new UniformLatency(from, span);
  }

  /**
   * {@return a distribution that adds an exponentially distributed queuing delay to a fixed
   * minimum} The queuing delay is capped at twenty times its mean.
   *
   * @param shortest the minimum delay, at least zero
   * @param mean the mean of the additional delay, at least zero
   */
  static Latency exponential(Duration shortest, Duration mean) {
    return new ExponentialLatency(
        Durations.nanos("shortest", shortest), Durations.nanos("mean", mean));
  }
}
