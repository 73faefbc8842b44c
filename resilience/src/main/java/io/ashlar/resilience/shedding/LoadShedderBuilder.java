package io.ashlar.resilience.shedding;

import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Builds a {@link LoadShedder}. Not thread-safe. */
public final class LoadShedderBuilder {
  private static final Duration LONGEST = Duration.ofDays(1);

  final int limit;
  String name = "shedder";
  int queueCapacity = 1_000;
  Duration maxWait = Duration.ofSeconds(1);
  Duration target = Duration.ofMillis(5);
  Duration interval = Duration.ofMillis(100);
  LongSupplier ticker = System::nanoTime;
  Executor executor = SharedThreads.WORKERS;

  LoadShedderBuilder(int limit) {
    this.limit = limit;
  }

  /**
   * Sets the name, for metrics and messages. Default: {@code "shedder"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public LoadShedderBuilder name(String name) {
    Objects.requireNonNull(name, "name");
    if (name.isBlank()) {
      throw new IllegalArgumentException("name=\"" + name + "\", must not be blank");
    }
    this.name = name;
    return this;
  }

  /**
   * Sets how many requests of all classes may wait. Default: 1,000. This limits memory; the waiting
   * time is limited by the other options.
   *
   * @param capacity at least 1
   * @return this builder
   * @throws IllegalArgumentException if the capacity is below 1
   */
  public LoadShedderBuilder queue(int capacity) {
    if (capacity < 1) {
      throw new IllegalArgumentException("queue=" + capacity + ", must be >= 1");
    }
    this.queueCapacity = capacity;
    return this;
  }

  /**
   * Sets how long a request waits at most, whatever its class. A shorter {@link
   * io.ashlar.resilience.Deadline} shortens the wait. Default: 1 second.
   *
   * @param maxWait not negative
   * @return this builder
   * @throws IllegalArgumentException if the duration is negative
   */
  public LoadShedderBuilder maxWait(Duration maxWait) {
    this.maxWait = Waits.checked(maxWait);
    return this;
  }

  /**
   * Sets the CoDel target, which is how long a request may wait while the service is overloaded.
   * Default: 5 milliseconds.
   *
   * @param target from 1 nanosecond to one day, and not above the interval
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public LoadShedderBuilder target(Duration target) {
    this.target = checked("target", target);
    return this;
  }

  /**
   * Sets the CoDel interval. The service counts as overloaded if the queue has not been empty for
   * this long. Without overload, a request may wait for up to one interval. Default: 100
   * milliseconds. Choose about the length of the longest burst that you want to absorb.
   *
   * @param interval from 1 nanosecond to one day, and not below the target
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public LoadShedderBuilder interval(Duration interval) {
    this.interval = checked("interval", interval);
    return this;
  }

  private static Duration checked(String what, Duration duration) {
    Objects.requireNonNull(duration, what);
    if (duration.isNegative() || duration.isZero() || duration.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          what + "=" + duration + ", must be from 1 ns to " + LONGEST);
    }
    return duration;
  }

  /**
   * Sets the time source for waiting requests. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin
   * @return this builder
   */
  public LoadShedderBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the executor that starts or rejects an asynchronous call after it has waited in the queue.
   * By default that is a shared daemon thread. It is never the thread that released the permit,
   * whose thread-locals and interrupt flag belong to another call.
   *
   * @param executor for example an event loop. Use {@code Runnable::run} only in simulations
   * @return this builder
   */
  public LoadShedderBuilder executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  /**
   * Builds a shedder.
   *
   * @return a new shedder
   * @throws IllegalArgumentException if the target is above the interval
   */
  public LoadShedder build() {
    if (target.compareTo(interval) > 0) {
      throw new IllegalArgumentException("target=" + target + ", must be <= interval=" + interval);
    }
    return new LoadShedder(this);
  }
}
