package io.ashlar.loadbalancer.health;

import java.time.Duration;

/**
 * The rules for outlier detection: when an endpoint is ejected because of its call results, and how
 * it returns to service.
 *
 * <p>The first ejection lasts the base time, the next one twice as long, the third one three times
 * as long, up to the maximum. Each base time without an ejection reduces this multiplier by one.
 * After an ejection, the endpoint is on trial: it gets one call at a time until {@code trialCalls}
 * calls have succeeded, and a single failure ejects it again. Calls from before the ejection do not
 * count.
 *
 * <p>Immutable: each method returns a copy.
 *
 * @param consecutiveFailures consecutive failures that eject immediately; 0 for no such rule
 * @param failureShare the share of failures in the window that ejects; above 1 for no such rule
 * @param minimumCalls the minimum number of calls in the window before rates are evaluated; at
 *     least 1
 * @param window the period in which calls count; at least a millisecond
 * @param deviations ejects an endpoint whose success rate is this many standard deviations below
 *     the mean, if at least six endpoints have enough calls; 0 for no such rule
 * @param latencyFactor ejects an endpoint whose mean latency is this many times the median of all
 *     endpoints, if at least three have enough calls; 0 for no such rule
 * @param baseEjection the duration of the first ejection; above 0
 * @param maxEjection the maximum duration; from the base time to a year
 * @param maxEjectedShare the largest share of ejected endpoints, from 0 to 1; a single endpoint may
 *     always be ejected, but never the last healthy one. It does not apply if there are several
 *     priorities, a subset, or a zone-aware policy with local and remote endpoints
 * @param trialCalls consecutive successes that end a trial; at least 1
 */
public record OutlierRules(
    int consecutiveFailures,
    double failureShare,
    int minimumCalls,
    Duration window,
    double deviations,
    double latencyFactor,
    Duration baseEjection,
    Duration maxEjection,
    double maxEjectedShare,
    int trialCalls) {
  /**
   * Checks the components.
   *
   * @param consecutiveFailures see the record
   * @param failureShare see the record
   * @param minimumCalls see the record
   * @param window see the record
   * @param deviations see the record
   * @param latencyFactor see the record
   * @param baseEjection see the record
   * @param maxEjection see the record
   * @param maxEjectedShare see the record
   * @param trialCalls see the record
   * @throws IllegalArgumentException if one of them is out of range
   */
  public OutlierRules {
    require(consecutiveFailures >= 0, "consecutiveFailures", consecutiveFailures);
    require(failureShare > 0, "failureShare", failureShare);
    require(minimumCalls >= 1, "minimumCalls", minimumCalls);
    require(window.toMillis() >= 1, "window", window);
    require(deviations >= 0, "deviations", deviations);
    require(latencyFactor == 0 || latencyFactor > 1, "latencyFactor", latencyFactor);
    require(baseEjection.toNanos() > 0, "baseEjection", baseEjection);
    require(maxEjection.compareTo(baseEjection) >= 0, "maxEjection", maxEjection);
    require(maxEjection.toDays() <= 365, "maxEjection", maxEjection);
    require(maxEjectedShare >= 0 && maxEjectedShare <= 1, "maxEjectedShare", maxEjectedShare);
    require(trialCalls >= 1, "trialCalls", trialCalls);
  }

  private static void require(boolean inRange, String name, Object value) {
    if (!inRange) {
      throw new IllegalArgumentException(name + "=" + value + " is out of range");
    }
  }

  /**
   * {@return the default rules} An endpoint is ejected after five consecutive failures, if half of
   * at least 20 calls in 10 seconds fail, or if its success rate is 1.9 standard deviations below
   * the mean. The first ejection lasts 30 seconds, the longest 5 minutes. At most 30 % of the
   * endpoints are ejected, or one if there are fewer than seven. A trial has 3 calls. There is no
   * rule for latencies, because a slow endpoint may simply be a small one.
   */
  public static OutlierRules ofDefaults() {
    return new OutlierRules(
        5,
        0.5,
        20,
        Duration.ofSeconds(10),
        1.9,
        0,
        Duration.ofSeconds(30),
        Duration.ofMinutes(5),
        0.3,
        3);
  }

  /**
   * Returns rules that never eject an endpoint.
   *
   * @return the defaults without any condition
   */
  public static OutlierRules none() {
    return ofDefaults().failures(0, 2, 1).deviations(0);
  }

  /**
   * Sets the thresholds for failures.
   *
   * @param inRow consecutive failures that eject immediately; 0 for no such rule
   * @param share the share of failures in the window that ejects; above 1 for no such rule
   * @param calls the minimum number of calls in the window before rates are evaluated
   * @return a copy
   */
  public OutlierRules failures(int inRow, double share, int calls) {
    return new OutlierRules(
        inRow,
        share,
        calls,
        window,
        deviations,
        latencyFactor,
        baseEjection,
        maxEjection,
        maxEjectedShare,
        trialCalls);
  }

  /**
   * Sets how far an endpoint's success rate may fall below the mean before it is ejected.
   *
   * @param below standard deviations below the mean; 0 for no such rule
   * @return a copy
   */
  public OutlierRules deviations(double below) {
    return new OutlierRules(
        consecutiveFailures,
        failureShare,
        minimumCalls,
        window,
        below,
        latencyFactor,
        baseEjection,
        maxEjection,
        maxEjectedShare,
        trialCalls);
  }

  /**
   * Sets the threshold for the latency in relation to the other endpoints.
   *
   * @param factor multiple of the median; 0 for no such rule
   * @return a copy
   */
  public OutlierRules latency(double factor) {
    return new OutlierRules(
        consecutiveFailures,
        failureShare,
        minimumCalls,
        window,
        deviations,
        factor,
        baseEjection,
        maxEjection,
        maxEjectedShare,
        trialCalls);
  }

  /**
   * Sets how long ejections last, and what fraction of the endpoints may be ejected at once.
   *
   * @param base the duration of the first ejection
   * @param longest the maximum duration
   * @param most the largest share of ejected endpoints
   * @return a copy
   */
  public OutlierRules ejections(Duration base, Duration longest, double most) {
    return new OutlierRules(
        consecutiveFailures,
        failureShare,
        minimumCalls,
        window,
        deviations,
        latencyFactor,
        base,
        longest,
        most,
        trialCalls);
  }
}
