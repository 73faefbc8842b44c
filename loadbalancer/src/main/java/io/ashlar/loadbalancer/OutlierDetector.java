package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.health.OutlierRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds endpoints whose failure rate or latency exceeds a threshold or stands out from the other
 * endpoints.
 *
 * <p>The relative rules compare each endpoint with the typical one. If a service as a whole has a
 * problem, none of its endpoints is an outlier.
 */
final class OutlierDetector {
  /** Of five values, none can be more than 1.8 deviations below the mean. */
  private static final int MIN_FOR_DEVIATION = 6;

  /** The lowest difference to the mean: with nearly equal values, a deviation means nothing. */
  private static final double MIN_GAP = 0.05;

  private static final int MIN_FOR_MEDIAN = 3;

  private final OutlierRules rules;

  /**
   * Creates a detector.
   *
   * @param rules the conditions for an outlier
   */
  public OutlierDetector(OutlierRules rules) {
    this.rules = rules;
  }

  /**
   * Returns the reasons why endpoints are outliers.
   *
   * @param windows the latest calls of each endpoint
   * @return for each endpoint a reason in words, or null if it is no outlier
   */
  public List<@Nullable String> reasons(List<CallTotals> windows) {
    List<CallTotals> enough =
        windows.stream().filter(window -> window.calls() >= rules.minimumCalls()).toList();
    double leastSuccess = leastSuccess(enough);
    double mostLatency = mostLatency(enough);
    List<@Nullable String> reasons = new ArrayList<>();
    for (CallTotals window : windows) {
      reasons.add(
          window.calls() < rules.minimumCalls() ? null : reason(window, leastSuccess, mostLatency));
    }
    return reasons;
  }

  private @Nullable String reason(CallTotals window, double leastSuccess, double mostLatency) {
    if (1 - window.successShare() >= rules.failureShare()) {
      return window.failed() + " of " + window.calls() + " calls failed";
    }
    if (window.successShare() < leastSuccess) {
      return window.failed() + " of " + window.calls() + " calls failed, more than elsewhere";
    }
    if (window.succeeded() > 0 && window.meanLatencyNanos() > mostLatency) {
      return "responses take "
          + Math.round(window.meanLatencyNanos() / 1e6)
          + " ms, more than "
          + rules.latencyFactor()
          + " times the median";
    }
    return null;
  }

  private double leastSuccess(List<CallTotals> windows) {
    if (rules.deviations() == 0 || windows.size() < MIN_FOR_DEVIATION) {
      return 0;
    }
    double[] shares = sorted(windows, CallTotals::successShare);
    double mean = Arrays.stream(shares).average().orElse(0);
    double variance =
        Arrays.stream(shares).map(share -> (share - mean) * (share - mean)).average().orElse(0);
    return mean - Math.max(MIN_GAP, rules.deviations() * Math.sqrt(variance));
  }

  private double mostLatency(List<CallTotals> windows) {
    List<CallTotals> responding =
        windows.stream().filter(window -> window.succeeded() > 0).toList();
    if (rules.latencyFactor() == 0 || responding.size() < MIN_FOR_MEDIAN) {
      return Double.POSITIVE_INFINITY;
    }
    double[] latencies = sorted(responding, CallTotals::meanLatencyNanos);
    return rules.latencyFactor() * latencies[latencies.length / 2];
  }

  private static double[] sorted(List<CallTotals> windows, ToDoubleFunction<CallTotals> value) {
    return windows.stream().mapToDouble(value).sorted().toArray();
  }
}
