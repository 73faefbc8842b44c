package io.ashlar.coordination;

import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;

/** The options that all backends share. Immutable. */
public final class CoordinationOptions {
  private static final CoordinationOptions DEFAULTS =
      new CoordinationOptions(
          "default", "ashlar", Duration.ofSeconds(10), Duration.ofSeconds(10), System::nanoTime);

  private final String name;
  private final String prefix;
  private final Duration timeToLive;
  private final Duration timeout;
  private final LongSupplier ticker;

  private CoordinationOptions(
      String name, String prefix, Duration timeToLive, Duration timeout, LongSupplier ticker) {
    this.name = name;
    this.prefix = prefix;
    this.timeToLive = timeToLive;
    this.timeout = timeout;
    this.ticker = ticker;
  }

  /** {@return the default options} */
  public static CoordinationOptions ofDefaults() {
    return DEFAULTS;
  }

  /**
   * {@return a copy with another name for meters, threads and messages} Default: {@code default}.
   *
   * @param name not blank
   */
  public CoordinationOptions withName(String name) {
    if (name.isBlank()) {
      throw new IllegalArgumentException("name must not be blank");
    }
    return new CoordinationOptions(name, prefix, timeToLive, timeout, ticker);
  }

  /**
   * {@return a copy with the given key prefix} It separates applications that share a backend.
   * Default: {@code ashlar}.
   *
   * @param prefix segments of letters, digits and {@code . _ -}, separated by slashes
   */
  public CoordinationOptions withPrefix(String prefix) {
    if (!prefix.matches("\\w[\\w.-]*(/\\w[\\w.-]*)*")) {
      throw new IllegalArgumentException("prefix=" + prefix + ", must be like shop or shop/test");
    }
    return new CoordinationOptions(name, prefix, timeToLive, timeout, ticker);
  }

  /**
   * {@return a copy with the given lease duration} Registrations, locks and worker numbers outlive
   * a dead process by this time. Their leases are renewed in the background. Default: 10 seconds.
   *
   * @param timeToLive from 1 second to 1 day. By default, Consul's locks need at least 10 seconds
   */
  public CoordinationOptions withTimeToLive(Duration timeToLive) {
    return new CoordinationOptions(
        name,
        prefix,
        requireRange("timeToLive", timeToLive, Duration.ofSeconds(1)),
        timeout,
        ticker);
  }

  /**
   * {@return a copy with the given timeout} A call fails if the backend does not respond for this
   * long. On raft, each request has the timeout of the {@code RaftClient} instead. Default: 10
   * seconds.
   *
   * @param timeout from 1 millisecond to 1 day
   */
  public CoordinationOptions withTimeout(Duration timeout) {
    return new CoordinationOptions(
        name, prefix, timeToLive, requireRange("timeout", timeout, Duration.ofMillis(1)), ticker);
  }

  /**
   * {@return a copy with another source of monotonic time} It decides when a lock is renewed, when
   * its holder gives it up, and how long the registry keeps missing instances. Threads still wait
   * in real time, and locks on raft use the ticker of raft's client. Default: {@link
   * System#nanoTime}.
   *
   * @param ticker returns nanoseconds; must be thread-safe
   */
  public CoordinationOptions withTicker(LongSupplier ticker) {
    return new CoordinationOptions(
        name, prefix, timeToLive, timeout, Objects.requireNonNull(ticker, "ticker"));
  }

  static Duration requireRange(String option, Duration value, Duration min) {
    if (value.compareTo(min) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          option + "=" + value + ", must be from " + min + " to 1 day");
    }
    return value;
  }

  /** {@return the name} */
  public String name() {
    return name;
  }

  /** {@return the prefix of all keys} */
  public String prefix() {
    return prefix;
  }

  /** {@return the lease duration} */
  public Duration timeToLive() {
    return timeToLive;
  }

  /** {@return how long a call waits for a backend that does not respond} */
  public Duration timeout() {
    return timeout;
  }

  /** {@return the source of monotonic time, in nanoseconds} */
  public LongSupplier ticker() {
    return ticker;
  }

  @Override
  public String toString() {
    return "CoordinationOptions[name=%s, prefix=%s, timeToLive=%s, timeout=%s]"
        .formatted(name, prefix, timeToLive, timeout);
  }
}
