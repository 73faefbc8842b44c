package io.ashlar.examples.simulators.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.cache.policy.EvictionPolicy;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.examples.simulators.trace.Trace;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Published traces, against the results of an independent simulator: hit ratios in percent of
 * requests; a result that is missing was not published. Skipped unless {@code -Dashlar.traces}
 * names their folder.
 */
@Tag("long")
class PolicyTracesTest {

  @ParameterizedTest
  @CsvSource({
    "lirs_multi1.trace.gz,           600, 47.04, 49.49, 49.45, 49.03, 61.31",
    "lirs_multi1.trace.gz,          1000, 48.23, 49.75, 49.74, 57.82, 71.40",
    "lirs_multi3.trace.gz,           800, 35.90, 39.04, 37.43, 45.28, 53.64",
    "lirs_loop.trace.gz,             512,  0.00,  0.00,  0.00,  0.00, 50.54",
    "lirs_gli.trace.gz,             1000, 11.21, 21.31, 31.34, 35.05, 53.13",
    "corda_trace_vaultservice.gz,    512, 33.33, 33.30,  0.38, 33.33, 33.33",
    "corda_trace_vaultservice.gz,   4096, 33.33,      ,  3.02,      , 33.33",
    "cache2k_web12.trace.xz,         600, 58.28, 60.77, 61.81, 63.16, 73.47",
    "cache2k_web12.trace.xz,        1200, 66.85, 69.40, 70.18, 70.89, 79.12",
    "address_gcc.trace.gz,           512, 92.07, 92.13, 92.02, 92.00, 93.00",
    "address_gcc.trace.gz,          2048, 92.79, 92.79, 92.84, 92.79, 93.20",
  })
  void agreeWithAnIndependentSimulator(ArgumentsAccessor cell) throws Exception {
    compare(cell);
  }

  @Tag("soak")
  @ParameterizedTest
  @CsvSource({
    "scarab_scarab-recs.trace.xz,   2048, 32.67, 39.08, 39.15, 41.01, 51.22",
    "scarab_scarab-recs.trace.xz,  25000, 60.13, 61.99, 60.56, 62.49, 74.79",
    "scarab_scarab-recs.trace.xz, 100000, 75.91, 76.08, 74.80, 75.63, 79.25",
    "cache2k_orm-busy.trace.xz,      512, 69.58, 70.21, 66.00, 70.04, 79.34",
    "cache2k_orm-busy.trace.xz,     2048, 81.45, 81.61, 80.22, 82.02, 87.36",
  })
  void agreeOnLongTraces(ArgumentsAccessor cell) throws Exception {
    compare(cell);
  }

  /** The trace, the size, and what the policies serve there; empty where the other has none. */
  private static void compare(ArgumentsAccessor cell) throws Exception {
    String name = cell.get(0, String.class);
    int size = cell.get(1, Integer.class);
    String folder = System.getProperty("ashlar.traces");
    assumeTrue(folder != null, "-Dashlar.traces does not name a folder of traces");
    long[] trace = Trace.of(Path.of(folder, name)).toArray(Integer.MAX_VALUE);

    agree(cell.getDouble(2), 0.02, trace, PolicyFactory.LRU.create(size), size);
    agree(cell.getDouble(3), 0.02, trace, PolicyFactory.ARC.create(size), size);
    agree(cell.getDouble(4), 0.02, trace, PolicyFactory.SIEVE.create(size), size);
    // Simulators differ in how many ghosts they keep.
    agree(cell.getDouble(5), 0.05, trace, PolicyFactory.S3_FIFO.create(size), size);
    agree(cell.getDouble(6), 0.02, trace, new Clairvoyant(trace), size);
  }

  private static void agree(
      @Nullable Double expected, double tolerance, long[] trace, EvictionPolicy policy, int size) {
    if (expected != null) {
      assertThat(percent(trace, policy, size))
          .as(policy.name())
          .isCloseTo(expected, within(tolerance));
    }
  }

  private static double percent(long[] trace, EvictionPolicy policy, int size) {
    PolicySimulator simulator = new PolicySimulator(policy, size);
    for (long key : trace) {
      simulator.request(key);
    }
    return 100 * simulator.hitRate();
  }
}
