package io.ashlar.testkit.simulation;

import java.time.Duration;

/**
 * The latency, bandwidth and fault rates of a link. Immutable.
 *
 * <p>Loss, duplication and reordering apply to messages. A connection hides them, as TCP does: a
 * loss shows as a delay, and only {@link #splitting} and the delays remain.
 *
 * @param latency how long a message is in flight; varying latencies can reorder messages
 * @param loss the fraction of messages that are dropped, 0 to 1
 * @param duplication the share of messages that arrive twice, 0 to 1
 * @param reordering the share of messages that are held back, 0 to 1
 * @param holdBack how long a message is held back at most
 * @param bytesPerSecond the bandwidth of the link, 0 for unlimited; messages queue for it
 * @param splitting the share of arrivals on a connection that are handed over in pieces or together
 *     with later ones, 0 to 1
 */
public record LinkConditions(
    Latency latency,
    double loss,
    double duplication,
    double reordering,
    Duration holdBack,
    long bytesPerSecond,
    double splitting) {
  private static final LinkConditions PERFECT =
      new LinkConditions(
          Latency.uniform(Duration.ofNanos(200_000), Duration.ofMillis(1)),
          0,
          0,
          0,
          Duration.ofMillis(100),
          0,
          0.5);

  /** Checks the ranges. */
  public LinkConditions {
    requireShare("loss", loss);
    requireShare("duplication", duplication);
    requireShare("reordering", reordering);
    requireShare("splitting", splitting);
    Durations.nanos("holdBack", holdBack);
    if (bytesPerSecond < 0) {
      throw new IllegalArgumentException("bytesPerSecond=" + bytesPerSecond + ", must be >= 0");
    }
  }

  /**
   * {@return the conditions of a healthy local network} The latency is 0.2 to 1 ms and the
   * bandwidth is unlimited. No messages are lost, duplicated or held back, and {@link #holdBack()}
   * is 100 ms. Half of the deliveries on a connection are split or coalesced.
   */
  public static LinkConditions ofDefaults() {
    return PERFECT;
  }

  /**
   * {@return a copy of these conditions with the given latency}
   *
   * @param latency how long a message is in flight
   */
  public LinkConditions withLatency(Latency latency) {
    return new LinkConditions(
        latency, loss, duplication, reordering, holdBack, bytesPerSecond, splitting);
  }

  /**
   * {@return a copy of these conditions with the given loss rate}
   *
   * @param probability the fraction of messages that are dropped, 0 to 1
   */
  public LinkConditions withLoss(double probability) {
    return new LinkConditions(
        latency, probability, duplication, reordering, holdBack, bytesPerSecond, splitting);
  }

  /**
   * {@return a copy of these conditions with the given duplication rate}
   *
   * @param probability the share of messages that arrive twice, 0 to 1
   */
  public LinkConditions withDuplication(double probability) {
    return new LinkConditions(
        latency, loss, probability, reordering, holdBack, bytesPerSecond, splitting);
  }

  /**
   * {@return a copy of these conditions with the given reordering rate}
   *
   * @param probability the share of messages that are held back, 0 to 1
   * @param maxDelay how long they are held back at most
   */
  public LinkConditions withReordering(double probability, Duration maxDelay) {
    return new LinkConditions(
        latency, loss, duplication, probability, maxDelay, bytesPerSecond, splitting);
  }

  /**
   * {@return a copy of these conditions with the given bandwidth}
   *
   * @param bytesPerSecond bytes per second, 0 for unlimited
   */
  public LinkConditions withBytesPerSecond(long bytesPerSecond) {
    return new LinkConditions(
        latency, loss, duplication, reordering, holdBack, bytesPerSecond, splitting);
  }

  /**
   * {@return a copy of these conditions with the given splitting rate}
   *
   * @param probability the share of arrivals on a connection that are split or joined, 0 to 1
   */
  public LinkConditions withSplitting(double probability) {
    return new LinkConditions(
        latency, loss, duplication, reordering, holdBack, bytesPerSecond, probability);
  }

  private static void requireShare(String name, double share) {
    if (!(share >= 0 && share <= 1)) {
      throw new IllegalArgumentException(name + "=" + share + ", must be in [0, 1]");
    }
  }
}
