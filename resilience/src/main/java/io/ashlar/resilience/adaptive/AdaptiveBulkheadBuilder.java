package io.ashlar.resilience.adaptive;

import java.time.Duration;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds an {@link AdaptiveBulkhead}. Not thread-safe. */
public final class AdaptiveBulkheadBuilder {
  private static final Duration SHORTEST = Duration.ofMillis(1);
  private static final Duration LONGEST = Duration.ofDays(1);

  final ConcurrencyLimit algorithm;
  String name = "bulkhead";
  Duration shortestWindow = Duration.ofMillis(100);
  Duration longestWindow = Duration.ofSeconds(1);
  int minimumSamples = 10;
  LatencyStatistic tracked = LatencyStatistic.MEAN;
  @Nullable Predicate<? super Throwable> failureIf;
  @Nullable IntConsumer onLimitChange;
  LongSupplier ticker = System::nanoTime;

  AdaptiveBulkheadBuilder(ConcurrencyLimit algorithm) {
    this.algorithm = Objects.requireNonNull(algorithm, "algorithm");
  }

  /**
   * Sets the name, for metrics and messages. Default: {@code "bulkhead"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public AdaptiveBulkheadBuilder name(String name) {
    Objects.requireNonNull(name, "name");
    if (name.isBlank()) {
      throw new IllegalArgumentException("name=\"" + name + "\", must not be blank");
    }
    this.name = name;
    return this;
  }

  /**
   * Sets the minimum and maximum duration of a sampling window. Default: from 100 milliseconds to 1
   * second.
   *
   * @param shortest from 1 millisecond to the longest window
   * @param longest from the shortest window to one day
   * @return this builder
   * @throws IllegalArgumentException if an argument is out of range
   */
  public AdaptiveBulkheadBuilder window(Duration shortest, Duration longest) {
    Objects.requireNonNull(shortest, "shortest");
    Objects.requireNonNull(longest, "longest");
    if (shortest.compareTo(SHORTEST) < 0
        || longest.compareTo(shortest) < 0
        || longest.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "window from "
              + shortest
              + " to "
              + longest
              + ", must be in this order and from "
              + SHORTEST
              + " to "
              + LONGEST);
    }
    this.shortestWindow = shortest;
    this.longestWindow = longest;
    return this;
  }

  /**
   * Sets the minimum number of calls in a sampling window. A window is extended until it contains
   * this many. Default: 10.
   *
   * @param calls at least 1
   * @return this builder
   * @throws IllegalArgumentException if the number is below 1
   */
  public AdaptiveBulkheadBuilder minimumSamples(int calls) {
    if (calls < 1) {
      throw new IllegalArgumentException("minimumSamples=" + calls + ", must be >= 1");
    }
    this.minimumSamples = calls;
    return this;
  }

  /**
   * Sets which latency represents a window. Default: the mean.
   *
   * @param tracked the mean or the median
   * @return this builder
   */
  public AdaptiveBulkheadBuilder tracked(LatencyStatistic tracked) {
    this.tracked = Objects.requireNonNull(tracked, "tracked");
    return this;
  }

  /**
   * Sets which exceptions, in addition to timeouts, are signs of overload, for example a "too many
   * requests" response. Default: none.
   *
   * <p>Timeouts always count as overload, and rejected or interrupted calls never do, whatever the
   * predicate returns.
   *
   * @param predicate returns true for signs of overload; its exceptions are logged and count as
   *     false
   * @return this builder
   */
  public AdaptiveBulkheadBuilder failureIf(Predicate<? super Throwable> predicate) {
    this.failureIf = Objects.requireNonNull(predicate, "predicate");
    return this;
  }

  /**
   * Sets a listener that receives the new limit whenever it changes. Default: none.
   *
   * @param listener called by the thread whose call ended the window, perhaps by two threads
   *     concurrently; its exceptions are logged
   * @return this builder
   */
  public AdaptiveBulkheadBuilder onLimitChange(IntConsumer listener) {
    this.onLimitChange = Objects.requireNonNull(listener, "listener");
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin
   * @return this builder
   */
  public AdaptiveBulkheadBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Builds a bulkhead.
   *
   * @return a new bulkhead
   */
  public AdaptiveBulkhead build() {
    return new AdaptiveBulkhead(this);
  }
}
