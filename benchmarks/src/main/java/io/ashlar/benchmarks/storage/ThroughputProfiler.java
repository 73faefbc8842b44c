package io.ashlar.benchmarks.storage;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.ScalarResult;

/**
 * Adds two rates to the results of a fork, from JMH's count of all operations.
 *
 * <ul>
 *   <li>{@code cold} is the rate in the first six seconds of the warm-up. The benchmark's setup has
 *       run by then, so the JVM has already seen the writes that fill a store.
 *   <li>{@code warm} is the rate of the measurement. With {@code -bm sample}, JMH itself reports
 *       only the mean of its samples, which miss most of the rare long pauses.
 * </ul>
 */
public final class ThroughputProfiler implements InternalProfiler {
  private static final double COLD_SECONDS = 6;

  private double coldSeconds;
  private long coldOperations;

  @Override
  public String getDescription() {
    return "Operations per second in a cold and in a warm JVM";
  }

  @Override
  public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {}

  @Override
  public List<ScalarResult> afterIteration(
      BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
    double seconds = iteration.getTime().convertTo(TimeUnit.MILLISECONDS) / 1e3;
    long operations = result.getMetadata().getMeasuredOps();
    if (coldSeconds < COLD_SECONDS) {
      coldSeconds += seconds;
      coldOperations += operations;
    }
    return List.of(rate("cold", coldOperations / coldSeconds), rate("warm", operations / seconds));
  }

  private static ScalarResult rate(String name, double perSecond) {
    return new ScalarResult(name, perSecond, "ops/s", AggregationPolicy.AVG);
  }
}
