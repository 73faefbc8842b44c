package io.ashlar.examples.microblog.platform;

import java.time.Duration;

/**
 * All time limits, as fractions or multiples of {@code TIMEOUT_SECONDS}, so that a slow machine
 * needs one setting.
 *
 * @param total the limit for a request that writes; 10 seconds by default
 */
public record Timeouts(Duration total) {
  /** {@return the wait for a part that has a fallback, such as a timeline or a connection} */
  public Duration step() {
    return total.dividedBy(10);
  }

  /** {@return the wait after which the proxy sends a read to another instance} */
  public Duration read() {
    return total.dividedBy(4);
  }

  /** {@return how long a dead instance keeps its registration and its worker number} */
  public Duration lease() {
    return total.dividedBy(2);
  }

  /** {@return the time in which a post must reach all feeds, or the checker reports it as lost} */
  public Duration delivery() {
    return total.multipliedBy(6);
  }

  /** Rejects limits that no server could meet. */
  public Timeouts {
    if (total.toMillis() < 3_000 || total.toMinutes() >= 10) {
      throw new IllegalArgumentException(
          "EXAMPLE_TIMEOUT_SECONDS="
              + total.toMillis() / 1e3
              + " must be at least 3 and below 600");
    }
  }
}
