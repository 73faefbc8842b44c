package io.ashlar.coordination;

import java.time.Duration;

/** The options that all back ends share. Immutable. */
public final class CoordinationOptions {
  private static final CoordinationOptions DEFAULTS =
      new CoordinationOptions("default", "ashlar", Duration.ofSeconds(10), Duration.ofSeconds(10));

  private final String name;
  private final String prefix;
  private final Duration timeToLive;
  private final Duration timeout;

  private CoordinationOptions(String name, String prefix, Duration timeToLive, Duration timeout) {
    this.name = name;
    this.prefix = prefix;
    this.timeToLive = timeToLive;
    this.timeout = timeout;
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
    return new CoordinationOptions(name, prefix, timeToLive, timeout);
  }

  /**
   * {@return a copy with another prefix of all keys} It separates applications that share a back
   * end. Default: {@code ashlar}.
   *
   * @param prefix segments of letters, digits and {@code . _ -}, separated by slashes
   */
  public CoordinationOptions withPrefix(String prefix) {
    if (!prefix.matches("\\w[\\w.-]*(/\\w[\\w.-]*)*")) {
      throw new IllegalArgumentException("prefix=" + prefix + ", must be like shop or shop/test");
    }
    return new CoordinationOptions(name, prefix, timeToLive, timeout);
  }

  /**
   * {@return a copy with another duration of leases} Registrations, locks and worker numbers
   * outlive a dead process by this time. Their leases are renewed in the background. Default: 10
   * seconds.
   *
   * @param timeToLive from 1 second to 1 day. By default, Consul's locks need at least 10 seconds
   */
  public CoordinationOptions withTimeToLive(Duration timeToLive) {
    return new CoordinationOptions(
        name, prefix, requireRange("timeToLive", timeToLive, Duration.ofSeconds(1)), timeout);
  }

  /**
   * {@return a copy with another limit on waiting for a back end that does not respond} Requests
   * through a client of raft or Curator have the timeouts of that client. Default: 10 seconds.
   *
   * @param timeout from 1 millisecond to 1 day
   */
  public CoordinationOptions withTimeout(Duration timeout) {
    return new CoordinationOptions(
        name, prefix, timeToLive, requireRange("timeout", timeout, Duration.ofMillis(1)));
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

  /** {@return the duration of leases} */
  public Duration timeToLive() {
    return timeToLive;
  }

  /** {@return the limit on waiting for the back end} */
  public Duration timeout() {
    return timeout;
  }

  @Override
  public String toString() {
    return "CoordinationOptions[name=%s, prefix=%s, timeToLive=%s, timeout=%s]"
        .formatted(name, prefix, timeToLive, timeout);
  }
}
