package io.ashlar.benchmarks.cache;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Compares LRU, LFU and Ashlar's default policy on the same requests, with capacity for 20,000 of
 * 200,000 keys. The counters {@code misses} and {@code requests} give each policy's miss ratio,
 * which matters more than its time when a miss goes to a database.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 400, timeUnit = TimeUnit.MILLISECONDS)
@Fork(
    value = 6,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class EvictionPolicyBenchmark {
  private static final int KEYS = 200_000;

  @Param({"ashlar", "lru", "lfu"})
  public String library;

  private final ZipfRequests keys = new ZipfRequests(KEYS, 0);
  private MeasuredCache cache;
  private long loads;

  /** JMH resets these counters before each iteration, and prints their sums. */
  @State(Scope.Thread)
  @AuxCounters(AuxCounters.Type.EVENTS)
  public static class Counters {
    public long requests;
    public long misses;
  }

  @Setup
  public void createCache() {
    cache =
        MeasuredCache.of(
            library,
            KEYS / 10,
            key -> {
              loads++;
              return key;
            });
  }

  @Benchmark
  public Long request(Counters counters) {
    long loadsBefore = loads;
    Long value = cache.get(keys.next());
    counters.requests++;
    counters.misses += loads - loadsBefore;
    return value;
  }
}
