package io.ashlar.benchmarks.map;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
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
 * Lookups among random {@code Long} keys. A million entries do not fit into the processor's caches,
 * so a lookup mostly waits for memory: a B+tree visits about four nodes, and a {@code TreeMap}
 * about twenty.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 500, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 3, time = 500, timeUnit = TimeUnit.MILLISECONDS)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class BPlusTreeMapBenchmark {
  private static final int RANGE = 100;

  @Param({"ashlar", "treemap", "textbook", "hashmap", "linear"})
  public String library;

  @Param("1000000")
  public int entries;

  private MeasuredIndex index;
  private long[] sortedKeys;

  @Setup
  public void fill() {
    index = MeasuredIndex.of(library);
    long[] keys = new SplittableRandom(1).longs(entries).toArray();
    for (int i = 0; i < entries; i++) {
      index.put(keys[i], (long) i);
    }
    sortedKeys = Arrays.stream(keys).sorted().toArray();
  }

  @Benchmark
  public @Nullable Long get() {
    return index.get(sortedKeys[ThreadLocalRandom.current().nextInt(entries)]);
  }

  /** Adds up the values of 100 adjacent keys. */
  @Benchmark
  public long range() {
    int first = ThreadLocalRandom.current().nextInt(entries - RANGE);
    return index.sum(sortedKeys[first], sortedKeys[first + RANGE]);
  }
}
