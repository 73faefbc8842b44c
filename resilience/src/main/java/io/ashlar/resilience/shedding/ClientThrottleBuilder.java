package io.ashlar.resilience.shedding;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** The options of a {@link ClientThrottle}. Not thread-safe. */
public final class ClientThrottleBuilder {
  private static final Duration SHORTEST = Duration.ofMillis(12);
  private static final Duration LONGEST = Duration.ofDays(1);

  String name = "throttle";
  double multiplier = 2;
  int minimumRequests = 100;
  Duration window = Duration.ofMinutes(2);
  Predicate<? super Throwable> failureIf = failure -> true;
  RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
  LongSupplier ticker = System::nanoTime;

  ClientThrottleBuilder() {}

  /**
   * Sets the name, for metrics and messages. Default: {@code "throttle"}.
   *
   * @param name any text that is not blank
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public ClientThrottleBuilder name(String name) {
    Objects.requireNonNull(name, "name");
    if (name.isBlank()) {
      throw new IllegalArgumentException("name=\"" + name + "\", must not be blank");
    }
    this.name = name;
    return this;
  }

  /**
   * Sets K, the number of requests sent for each accepted one. Default: 2. With 1, no request is
   * sent in vain, but a recovery is noticed late; with large numbers, the throttle has little
   * effect.
   *
   * @param multiplier from 1 to 1,000
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public ClientThrottleBuilder multiplier(double multiplier) {
    if (!(multiplier >= 1 && multiplier <= 1_000)) {
      throw new IllegalArgumentException("multiplier=" + multiplier + ", must be from 1 to 1000");
    }
    this.multiplier = multiplier;
    return this;
  }

  /**
   * Sets how many requests the window must hold before any is rejected. Default: 100. There should
   * be at least as many as begin before the first responses arrive.
   *
   * @param requests at least 0
   * @return this builder
   * @throws IllegalArgumentException if the number is negative
   */
  public ClientThrottleBuilder minimumRequests(int requests) {
    if (requests < 0) {
      throw new IllegalArgumentException("minimumRequests=" + requests + ", must be >= 0");
    }
    this.minimumRequests = requests;
    return this;
  }

  /**
   * Sets the length of the window. Default: 2 minutes. It moves in steps of a twelfth.
   *
   * @param window from 12 milliseconds to one day, and longer than the slowest responses
   * @return this builder
   * @throws IllegalArgumentException if the time is out of range
   */
  public ClientThrottleBuilder window(Duration window) {
    Objects.requireNonNull(window, "window");
    if (window.compareTo(SHORTEST) < 0 || window.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "window=" + window + ", must be from " + SHORTEST + " to " + LONGEST);
    }
    this.window = window;
    return this;
  }

  /**
   * Sets which exceptions mean that the service did not accept the request. Default: all. A failure
   * that costs the service as much work as a success ("no such item") is not one.
   *
   * <p>Time-outs always count, and rejected or interrupted calls never do, whatever the predicate
   * returns.
   *
   * @param predicate returns true for such exceptions; its exceptions are logged and count as true
   * @return this builder
   */
  public ClientThrottleBuilder failureIf(Predicate<? super Throwable> predicate) {
    this.failureIf = Objects.requireNonNull(predicate, "predicate");
    return this;
  }

  /**
   * Sets the source of randomness. Default: the generator of the thread.
   *
   * @param random a generator that several threads may use
   * @return this builder
   */
  public ClientThrottleBuilder random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker returns nanoseconds from any origin that do not go back
   * @return this builder
   */
  public ClientThrottleBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Builds a throttle.
   *
   * @return a new throttle without counts
   */
  public ClientThrottle build() {
    return new ClientThrottle(this);
  }
}
