package io.ashlar.benchmarks.harness.jmh;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.benchmarks.harness.MeasurementException;
import io.ashlar.benchmarks.harness.Metric;

/**
 * A metric that is the share of one of two events in per cent. The benchmark counts both with JMH's
 * {@code @AuxCounters}.
 *
 * @param metric the metric
 * @param event name of the counter whose share it is
 * @param other name of the counter of all other outcomes
 */
public record Share(Metric metric, String event, String other) {

  /**
   * Returns the share in a JMH result.
   *
   * @throws MeasurementException if an event has no counter, or if neither event happened
   */
  double of(JsonNode result) {
    double counted = count(result, event);
    double all = counted + count(result, other);
    if (!(all > 0)) {
      throw new MeasurementException("JMH counted neither " + event + " nor " + other);
    }
    return 100 * counted / all;
  }

  private static double count(JsonNode result, String name) {
    return JmhCase.score(result.path("secondaryMetrics").path(name));
  }
}
